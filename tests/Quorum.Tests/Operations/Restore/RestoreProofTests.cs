using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Tests.Operations.Restore;

/// <summary>Tests which restored indices are verified with a checksum. This class also acts as the Elasticsearch node.</summary>
public sealed class RestoreProofTests
{
    private static readonly Dictionary<string, int> DocumentCounts = new() { ["a"] = 3, ["b"] = 3, ["c"] = 2, ["d"] = 4, ["e"] = 1 };

    [Fact]
    public async Task Indices_BeyondTheLimitOfOneRestore_AreOnlyCountedUnlessTheSnapshotHasTheirChecksum()
    {
        var client = new ElasticsearchClient(new(new StubHandler(Respond)), [new("http://127.0.0.1:1")], LongTimeouts.Client);
        var checksum = SnapshotChecksums.Text(await client.DigestAsync("d"));
        var notes = new JsonObject { [ElasticsearchClient.NotesKey] = new JsonObject { ["d"] = checksum } };
        var snapshot = RestorePlanTests.NightlySnapshot with { Indices = [.. DocumentCounts.Keys], DataStreams = [], Metadata = notes };
        var plan = new RestorePlan(RestoreRequest.Read(indices: "*"), snapshot, RestorePlanTests.CreateTarget());
        var noProgress = new SynchronousProgress<StageProgress>(_ => { });

        var proofs = await RestoreProof.ReadExistingAsync(client, plan, noProgress, default, maxDocuments: 5);

        Assert.Equal(["a", "d", "e"], proofs.Where(proof => proof.Digest.Sha256 != "").Select(proof => proof.Index));
        Assert.Equal(DocumentCounts.Values, proofs.Select(proof => (int)proof.Digest.Count));
        Assert.DoesNotContain(proofs, proof => proof.Fails);
    }

    private static HttpResponseMessage Respond(HttpRequestMessage request)
    {
        object answer = request.RequestUri!.AbsolutePath.Split('/')[1..] switch
        {
            ["_cat", ..] => Array.Empty<object>(),
            [var index, "_count"] => new { count = DocumentCounts[index] },
            [var index, "_search"] when DocumentCounts.ContainsKey(index) => new { hits = new { hits = Hits(DocumentCounts[index]) } },
            _ => new(),
        };
        return StubHandler.Response(JsonSerializer.Serialize(answer));
    }

    private static IEnumerable<object> Hits(int count) => Enumerable.Range(0, count).Select(id => new { _id = $"{id}", _source = new { } });
}
