using System.Text.Json;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Tests.Base.Clients.Access;
using OperationType = Pulumi.Automation.OperationType;

namespace Infra.Tests.Guards;

public sealed class StackStateGuardTests
{
    private const string Role = "aws:iam/role:Role";

    private static readonly QuorumSettings Settings = Configs.Local("unused");

    [Fact]
    public async Task Resource_OfAnInterruptedReplacement_IsAdoptedOnlyIfItHasAUniqueName()
    {
        var role = Stack.Resource(Role, "role") with { Id = "old", IsPendingReplacement = true };
        var volume = Stack.Resource(AwsTypes.Volume, "data") with { Id = "old", IsPendingReplacement = true };
        var adoption = new Adoption(_ => Task.FromResult(new LookupResult(["new"]) { IsIdDerivedFromInputs = true }), _ => false);

        var adopted = await adoption.DecideAsync(new(Stack.Of(role, volume), []));

        Assert.Equal("role", Assert.Single(adopted).Name);
    }

    [Fact]
    public void Owner_IsTheClusterThatCreatedResources_NotThatOfAnImport()
    {
        var export = JsonElement.Parse("""
            {"deployment":{"resources":[
              {"id":"1","inputs":{"tags":{"quorum:cluster":"other"}}},
              {"id":"2","inputs":{"tags":{"quorum:cluster":"own"}},"created":"2027-01-01T00:00:00Z"}]}}
            """);

        Assert.Equal("own", StackOwner.Of(export)?.Cluster);
    }

    [Fact]
    public void ProtectedResource_IsDestroyedOnlyWithConsent()
    {
        var plan = new StackPlan([], 0, false, BlockedSteps: [new("urn::logs", "any", OperationType.Delete)]);

        Assert.Throws<StageException>(() => UpdateGuards.Require(plan, Stack.Of(), Settings));
        UpdateGuards.Require(plan, Stack.Of(), Settings.WithInfraOptions("allow=logs"));
    }

    [Theory]
    [InlineData(2, 2, true)]
    [InlineData(2, 1, false)]
    [InlineData(3, 3, false)]
    public void Tag_IsOfOthers_IfOnlySomeResourcesHaveItAndAllWouldLoseIt(int taggedCount, int removalCount, bool isForeign)
    {
        var resources = Enumerable.Range(0, 3).Select(TaggedRole).ToArray();
        var plan = new StackPlan([], 0, false, []) { RemovedTags = [.. resources.Take(removalCount).Select(each => (each.Urn, "team"))] };

        Assert.Equal(isForeign, SavedTags.ForeignKeys(Stack.Of(resources), plan, Settings.Infra).Contains("team"));

        GraphResource TaggedRole(int number)
        {
            var team = number < taggedCount ? ",'team':'shop'" : "";
            return Stack.Resource(Role, $"role-{number}", $"'tags':{{'quorum:cluster':'own'{team}}}");
        }
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task DuplicateVolume_BlocksARefreshOnlyIfItsInstanceIsOutdated(int version, bool isRefused)
    {
        var slot = new RollSlot("es-a1", "a", SlotRoles.All, null, "", ElasticsearchVersion.Unknown) { Launch = new("template", 2) };

        var failure = await Record.ExceptionAsync(() => Duplicates().RequireNoneAsync(new("own", [slot]), new OneInstance(version)));

        Assert.Equal(isRefused ? typeof(StageException) : null, failure?.GetType());
    }

    [Theory]
    [InlineData("quorum:cluster", "", false)]
    [InlineData("quorum:cluster", "-2", true)]
    [InlineData("Name", "", true)]
    public async Task GitHubProvider_IsAdoptedOnlyWithTheClustersTag(string key, string suffix, bool isRefused)
    {
        var plan = new StackPlan([], 0, false, []) { Creates = [Stack.Resource(AwsTypes.GitHubProvider, "github-provider")] };
        var iam = IamWithProviderTag(key, Settings.ClusterName + suffix);
        var check = new GitHubProviderCheck(Settings, _ => new(iam) { BaseAddress = new("http://127.0.0.1:1") }, default);

        var failure = await Record.ExceptionAsync(() => check.RequireAsync(plan));

        Assert.Equal(isRefused ? typeof(StageException) : null, failure?.GetType());
    }

    private static StubHandler IamWithProviderTag(string key, string value) => new(_ => StubHandler.Response($"""
        <GetOpenIDConnectProviderResponse><GetOpenIDConnectProviderResult>
          <Tags><member><Key>{key}</Key><Value>{value}</Value></member></Tags>
        </GetOpenIDConnectProviderResult></GetOpenIDConnectProviderResponse>
        """));

    private static DuplicateVolumes Duplicates()
    {
        string[] ids = ["own", "copy"];
        var volumes = ids.Select(id => new Volume { VolumeId = id, Tags = [new("quorum:slot", "es-a1")] }).ToList();
        return new(Scripted.Client<IAmazonEC2>(_ => new DescribeVolumesResponse { Volumes = volumes }), Settings, default);
    }

    private sealed class OneInstance(int version) : IInstancePort
    {
        public ValueTask<InstanceSnapshot> ReadAsync(Goal goal, CancellationToken cancellation) =>
            ValueTask.FromResult(new InstanceSnapshot(default, [[new("i-1", new LaunchVersion("template", version))]]));

        public ValueTask TerminateAsync(string instanceId, CancellationToken cancellation) => throw new NotSupportedException();
    }
}
