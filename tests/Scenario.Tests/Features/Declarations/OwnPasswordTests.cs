using System.Text;
using Quorum.Foundation;
using Quorum.Scenarios.Features.Logins;

namespace Quorum.Scenarios.Features.Declarations;

/// <summary>A person without AWS permissions gets a login, and Quorum does not reset a password that the person has changed.</summary>
public sealed class OwnPasswordTests : LabScenario
{
    private const string ChosenPassword = "only ada knows this", AdaCommand = "Reader --reader-name ada";

    private static readonly string ChangedAuthHeader = $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"ada-a:{ChosenPassword}"))}";

    private DeclaredCluster Cluster => field ??= new(Lab);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Password_ThatAPersonChanged_OutlivesDeploysAndARestore(bool isDeclared)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await GrantReadAsync("shop-*");
        Assert.Contains($"--name {logins.Names.Login("ada")} ", (await Lab.MustAsync(AdaCommand)).Output);
        var originalAuthHeader = await ChangePasswordAsync(logins);

        Assert.Equal("none", (await Cluster.DriftAsync()).IssueText);
        await GrantReadAsync("logs-*");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Snapshot");
        await Lab.MustAsync("RestoreData --restore-features security");

        Assert.Equal(200, await logins.StatusAsync(ChangedAuthHeader));
        Assert.Equal(401, await logins.StatusAsync(originalAuthHeader));

        async Task GrantReadAsync(string indices)
        {
            if (isDeclared) Cluster.ReplaceFiles(("users.yml", $"ada: {{read: ['{indices}'], own_password: true}}"));
            await Lab.MustAsync(isDeclared ? "Deploy" : $"{AdaCommand} --reader-indices {indices}");
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Password_ThatWasRotatedAway_DoesNotComeBackWithARestore()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        Cluster.ReplaceFiles(("users.yml", "ada: {roles: [viewer], own_password: true}"));
        await Cluster.ApplyAsync();
        await ChangePasswordAsync(logins);
        await Lab.MustAsync("Snapshot");

        // After two rotations, the login uses its original user name again.
        foreach (var action in new[] { "rotate", "retire", "rotate", "retire" })
            await Lab.MustAsync($"{AdaCommand} --login-action {action}");
        await Lab.MustAsync("RestoreData --restore-features security");

        Assert.Equal(401, await logins.StatusAsync(ChangedAuthHeader));
        Assert.True(await Cluster.CanLogInAsync("ada"));
    }

    [Fact]
    public async Task Password_ChangedBeforeTheEntryAllowsIt_IsKeptByFollowingThePlansAdvice()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        Cluster.ReplaceFiles(("users.yml", "ada: {roles: [viewer]}"));
        await Cluster.ApplyAsync();
        await ChangePasswordAsync(logins);
        Assert.Contains("own_password: true", await Cluster.PlanAsync());

        Cluster.ReplaceFiles(("users.yml", "ada: {roles: [viewer], own_password: true}"));
        await Cluster.ApplyAsync();

        Assert.Equal(200, await logins.StatusAsync(ChangedAuthHeader));
        Assert.StartsWith("nothing to change", await Cluster.PlanAsync());
    }

    [Fact]
    public async Task Entry_OfAProgram_CannotOwnItsPassword()
    {
        Cluster.ReplaceFiles(("users.yml", "shop: {application: true, own_password: true}"));

        Assert.Contains("only for a person", (await Assert.ThrowsAsync<StageException>(() => Cluster.PlanAsync())).Message);
    }

    /// <returns>The Authorization header with the original password.</returns>
    private static async Task<string?> ChangePasswordAsync(LabLogins logins)
    {
        var originalAuthHeader = await logins.BasicAuthAsync("ada");
        Assert.Equal(
            200,
            await logins.StatusAsync(originalAuthHeader, "POST /_security/user/ada-a/_password", new { password = ChosenPassword }));
        return originalAuthHeader;
    }
}
