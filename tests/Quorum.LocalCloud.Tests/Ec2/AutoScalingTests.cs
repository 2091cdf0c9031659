using System.Text.Json.Nodes;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.Ec2;

/// <summary>Tests Auto Scaling activities, using the resource graph of the real Pulumi program.</summary>
public sealed class AutoScalingTests : IAsyncLifetime
{
    private const string Group = "quorum-test-es-a1";

    private static readonly InfraConfig Config = new()
    {
        ClusterName = "quorum-test",
        Region = Graphs.Region,
        AccountId = World.Account,
        GitHubRepository = "octo-org@1234/octo-repo@5678",
    };

    private TestCloud _cloud = null!;

    public async ValueTask InitializeAsync()
    {
        _cloud = await TestCloud.StartAsync();
        await Graphs.ApplyAsync(_cloud, JsonNode.Parse(await GraphExport.ExportAsync(Config, "test"))!.AsObject());
    }

    public ValueTask DisposeAsync() => _cloud.DisposeAsync();

    [Theory]
    [InlineData("deploy", "reports Successful: Launching a new EC2 instance: i-")]
    [InlineData("nightly", "reports Successful: Launching a new EC2 instance: i-")]
    [InlineData("task", "could not be read (AccessDenied")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task LastActivity_RequestedByARole_IsReportedIfItHasThePermission(string role, string expectedText)
    {
        var session = new Session("job", Config.RoleName(role), "job", "AROA1:job", DateTimeOffset.MaxValue, "secret", "token");
        _cloud.World.Do(() => _cloud.World.Get<Sessions>().Add(session));
        using var http = LocalAccessKey.Client(new SessionAWSCredentials("job", "secret", "token"), Config.Region, "autoscaling");
        http.BaseAddress = new(_cloud.Url);

        var missing = await MissingInstance.ReadAsync(http, "es-a1", Group, default);

        Assert.Contains(expectedText, missing.Why);
    }

    [Theory]
    [InlineData("AutoScalingGroupName=another&MaxRecords=1", "name not found")]
    [InlineData($"AutoScalingGroupName={Group}&MaxRecords=101", "between 1 and 100")]
    [InlineData($"AutoScalingGroupName={Group}", "not modelled")]
    [InlineData($"AutoScalingGroupName={Group}&MaxRecords=1&ActivityIds.member.1=a", "not modelled")]
    [InlineData("MaxRecords=1", "not modelled")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Request_WrongOrNotModelled_IsRefused(string fields, string expectedText)
    {
        using var form = new StringContent($"Action=DescribeScalingActivities&Version=2011-01-01&{fields}");

        using var answer = await _cloud.Http.PostAsync("/", form);

        Assert.Equal(400, (int)answer.StatusCode);
        Assert.Matches($"<Code>ValidationError</Code><Message>.*{expectedText}", await answer.Content.ReadAsStringAsync());
    }
}
