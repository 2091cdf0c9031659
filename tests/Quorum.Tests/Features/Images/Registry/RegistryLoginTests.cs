using Quorum.Base.Clients.Registry;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Images.Registry;

public sealed class RegistryLoginTests
{
    private readonly ManualClock clock = new();

    [Fact]
    public async Task Get_WhileTheTokenLasts_AsksOnceAndHidesThePassword()
    {
        var login = new RegistryLogin(new FakeEcr { Expires = () => clock.Now.UtcDateTime.AddHours(12) }, clock);

        Assert.Equal("secret-1", (await login.GetAsync(default)).Password);
        Assert.Equal("secret-1", (await login.GetAsync(default)).Password);
        clock.Now += TimeSpan.FromHours(12) - RegistryLogin.Margin;
        Assert.Equal("secret-2", (await login.GetAsync(default)).Password);
        login.Refused();
        Assert.Equal("secret-3", (await login.GetAsync(default)).Password);
        Assert.DoesNotContain("secret-3", (await login.GetAsync(default)).ToString());
    }

    [Fact]
    public async Task Get_ExpiredOnArrival_BlamesTheClock()
    {
        var login = new RegistryLogin(new FakeEcr { Expires = () => clock.Now.UtcDateTime.AddHours(-1) }, clock);

        Assert.Contains("clock is wrong", (await Assert.ThrowsAsync<StageException>(() => login.GetAsync(default))).Message);
    }
}
