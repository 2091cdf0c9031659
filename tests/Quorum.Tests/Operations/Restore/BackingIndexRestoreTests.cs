using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Tests.Operations.Restore;

public sealed class BackingIndexRestoreTests
{
    private const string First = ".ds-logs-000001", Second = ".ds-logs-000002", Shrunk = $"shrink-ab12-{Second}";

    [Theory]
    [InlineData(Shrunk)]
    [InlineData(Second)]
    public void ShrunkBackingIndex_IsSelectedUnderEitherName(string requested)
    {
        var selected = RestoreSelection.Indices(SnapshotOf(First, Shrunk), RestoreRequest.Read(indices: requested));

        Assert.Equal(new(Shrunk, Shrunk), Assert.Single(selected));
    }

    [Fact]
    public async Task Index_ThatDidNotComeWithItsStream_IsStillExpectedUnlessAnotherFormDid()
    {
        var client = new ElasticsearchClient(new(new StubHandler(Respond)), [new("http://127.0.0.1:1")], LongTimeouts.Client);
        var snapshot = SnapshotOf(First, Second, Shrunk);
        var plan = new RestorePlan(RestoreRequest.Read(indices: "logs"), snapshot, RestorePlanTests.CreateTarget());
        var watch = new RestoreWatch(client, new ManualClock(), new SynchronousProgress<StageProgress>(_ => { }));

        await new IndexRestore(client, "any", watch, _ => { }).RunAsync(plan, default);

        Assert.Equal(First, Assert.Single(plan.DeletedMembers).Name);
    }

    private static SnapshotContent SnapshotOf(params string[] indices) => new("nightly", "SUCCESS", indices) { DataStreams = ["logs"] };

    private static HttpResponseMessage Respond(HttpRequestMessage request) =>
        StubHandler.Response(request.RequestUri!.AbsolutePath.Split('/')[1..] switch
        {
            [_, "_settings"] => $$"""{ "{{Second}}": { "settings": {} } }""",
            ["_cat", ..] => "[]",
            ["_nodes", ..] => """{"_nodes":{"total":0,"successful":0,"failed":0},"nodes":{}}""",
            ["_ilm", "status"] => """{"operation_mode":"RUNNING"}""",
            _ => "{}",
        });
}
