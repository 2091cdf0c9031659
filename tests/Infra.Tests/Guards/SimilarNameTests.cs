using Pulumi.Automation;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;

namespace Infra.Tests.Guards;

/// <summary>Checks that ownership and --allow both require an exact name. A similar name is not enough.</summary>
public sealed class SimilarNameTests
{
    private const string Role = "aws:iam/role:Role";

    [Theory]
    [InlineData("'tags':{'quorum:cluster':'books'}", true)]
    [InlineData("'tags':{'quorum:cluster':'books-2'}", false)]
    [InlineData("'tags':{'quorum:cluster':'book'}", false)]
    [InlineData("'dashboardName':'books'", true)]
    [InlineData("'dashboardName':'books-2'", false)]
    [InlineData("'zoneId':'Z1'", true)]
    [InlineData("'zoneId':'Z12'", false)]
    [InlineData("'role':'task'", true)]
    [InlineData("'role':'task-2'", false)]
    [InlineData("'bucket':'snapshots'", true)]
    [InlineData("'bucket':'snapshots-2'", false)]
    [InlineData("'role':'neighbour'", false)]
    [InlineData("'role':'component'", false)]
    [InlineData("'role':'itself'", false)]
    public void Resource_FoundByItsName_IsOursOnlyByAnExactMatch(string foundInputs, bool isOurs)
    {
        const string clusterTags = "'tags':{'quorum:cluster':'books'}";
        var stack = Stack.Of(
            Stack.Resource("aws:route53/zone:Zone", "zone", clusterTags) with { Id = "Z1" },
            Stack.Resource(Role, "task", $"'name':'task',{clusterTags}"),
            Stack.Resource(AwsTypes.Bucket, "snapshots", $"'bucket':'snapshots',{clusterTags}"),
            Stack.Resource(Role, "neighbour", "'name':'neighbour','tags':{'quorum:cluster':'books-2'}"),
            Stack.Resource(Role, "component", $"'name':'component',{clusterTags}") with { Custom = false },
            Stack.Resource(Role, "it", $"'name':'itself',{clusterTags}"));

        Assert.Equal(
            isOurs,
            new Ownership(stack, "books").BelongsToCluster(Stack.Resource(Role, "it"), Stack.Resource(Role, "it", foundInputs)));
    }

    [Theory]
    [InlineData("es-a1-group", false)]
    [InlineData("es-a10-group", true)]
    [InlineData("es-a1-spare", true)]
    [InlineData("es-bastion-a1-group", true)]
    public void Group_DeletedBesideAnAllowedVolume_IsRefusedUnlessItIsThatSlots(string group, bool isRefused)
    {
        PlannedStep[] plan = [Deletion(AwsTypes.Volume, "es-a1-data"), Deletion(AwsTypes.Group, group)];

        Assert.Equal(isRefused, DriftGuard.Check(plan, ["es-a1-data"]).Count > 0);
    }

    [Fact]
    public void Volume_AllowedByAPartOfItsName_StaysProtected() =>
        Assert.Single(DriftGuard.Check([Deletion(AwsTypes.Volume, "es-a1-data")], ["es-a1", "es-a1-data-2"]));

    private static PlannedStep Deletion(string type, string name) => new($"urn::{name}", type, OperationType.Delete);
}
