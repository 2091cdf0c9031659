using System.Security.Cryptography;

namespace Build.Tests.Desks;

/// <summary>Docker's current context names no engine that Quorum can use.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class DockerContextTests
{
    [Theory]
    [InlineData(null, "context 'remote'")]
    [InlineData("ssh://nobody@127.0.0.1:1", "SSH")]
    public async Task BuildImage_WithAnUnusableContext_NamesTheCauseAndSimulatesTheNodes(string? host, string cause)
    {
        await using var copy = new RepositoryCopy();
        copy.Configure(("LocalPort", $"{copy.Port}"), ("LocalRuntime", "auto"));
        copy.Write("docker/config.json", """{"currentContext":"remote"}""");
        var context = $"docker/contexts/meta/{Convert.ToHexStringLower(SHA256.HashData("remote"u8))}/meta.json";
        if (host is not null) copy.Write(context, $$"""{ "Name": "remote", "Endpoints": { "docker": { "Host": "{{host}}" } } }""");
        var variables = new Dictionary<string, string?>
        {
            ["DOCKER_CONFIG"] = copy.At("docker"),
            ["DOCKER_CONTEXT"] = null,
            ["DOCKER_HOST"] = null,
        };

        var run = await copy.RunWithAsync(variables, ["LocalUp", "BuildImage"]);

        Assert.True(run.ExitCode == 0, run.All);
        Assert.Matches($"simulated nodes: .*{cause}.*docker context use", run.All);
    }
}
