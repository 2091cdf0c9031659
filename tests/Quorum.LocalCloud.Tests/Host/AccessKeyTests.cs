using System.Net;
using Quorum.Base.Clients.Aws;

namespace Quorum.LocalCloud.Tests.Host;

/// <summary>Another user of this machine reaches the port too, but cannot read the key.</summary>
public sealed class AccessKeyTests
{
    private const string Ecs = "AmazonEC2ContainerServiceV20141113.ListClusters";

    [Theory]
    [InlineData("/", Ecs, null, "Missing Authentication Token")]
    [InlineData("/", Ecs, "local", "does not match the signature")]
    [InlineData("/_quorum/health", "", null, "Missing Authentication Token")]
    [InlineData("/_quorum/shutdown?forget=true", "", "local", "does not match the signature")]
    public async Task Call_WithoutTheKey_IsRefused(string path, string target, string? guessedSecret, string reason)
    {
        await using var cloud = await TestCloud.StartAsync();
        var guessed = Path.Combine(cloud.Folder, "guessed");
        await File.WriteAllTextAsync(guessed, $"aws_access_key_id = local\naws_secret_access_key = {guessedSecret}\n");
        using var http = guessedSecret is null ? new HttpClient() : new LocalAccessKey(guessed).Client(Graphs.Region);
        using var request = new HttpRequestMessage(
            HttpMethod.Post, new Uri(cloud.Host.Address, path))
        { Content = new StringContent("{}") };
        if (target.Length > 0) request.Headers.Add("X-Amz-Target", target);

        using var answer = await http.SendAsync(request);

        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
        Assert.Contains(reason, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.False(cloud.Host.Ended.IsCompleted);
    }

    [Fact]
    public async Task Key_OfAWorld_IsItsOwnAndForThisUserOnly()
    {
        await using var cloud = await TestCloud.StartAsync();
        await using var another = await TestCloud.StartAsync();
        Assert.NotEqual(await File.ReadAllTextAsync(cloud.KeyFile), await File.ReadAllTextAsync(another.KeyFile));
        if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(cloud.KeyFile));
    }
}
