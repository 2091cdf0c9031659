using System.Text.Json;
using Infra.Tests.Automation;

namespace Infra.Tests.Company;

public sealed class ForeignTagTests : PulumiTest
{
    [Fact]
    public async Task Tag_IgnoredDuringAFailedUpdate_StaysIgnored()
    {
        const string ignored = """{"keys":["Backup"],"keyPrefixes":["robot:"]}""";
        var input = $"\"ignoreTags\":{JsonSerializer.Serialize(ignored)}";
        pulumi.State = pulumi.State.Replace("\"allowedAccountIds\":", $"{input},\"allowedAccountIds\":");

        await RunAsync();

        Assert.Contains($"aws:ignoreTags={ignored}", pulumi.Calls.Last(call => call.StartsWith("config")));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Tag_ThatARefreshFindsOnARole_IsIgnoredInAnUpdateThatDoesNotRefresh()
    {
        const string type = "aws:iam/role:Role";
        var old = new { inputs = new { }, outputs = new { tags = new { Name = "ours", CreatedBy = "a robot" } } };
        var step = new { resourcePreEvent = new { metadata = new { op = "update", urn = FakePulumi.Urn(type, "role-task"), type, old } } };
        var replayOutputChange = FakePulumi.Replay(20);
        pulumi.Answer("preview", call =>
        {
            if (call.Arguments.Contains("--refresh")) FakePulumi.Log(JsonSerializer.Serialize(step))(call);
            replayOutputChange(call);
        });

        await RunAsync(Settings with { Provision = new() { AsDeployRole = true } });

        Assert.Contains("""aws:ignoreTags={"keys":["CreatedBy"],""", pulumi.Calls.Last(call => call.StartsWith("config")));
        Assert.DoesNotContain("--refresh", pulumi.Calls.Single(call => call.StartsWith("up")));
    }
}
