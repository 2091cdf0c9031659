using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;

namespace Quorum.Tests.Base.Running;

public sealed class ExpectedFailureTests
{
    private static readonly Dictionary<string, Exception> Failures = new()
    {
        ["AWS does not respond"] = new TransientPortException("timeout"),
        ["AWS refuses"] = new RefusedPortException("denied"),
        ["a node refuses"] = new ElasticsearchException("GET /", new("http://127.0.0.1:9200"), null, "security_exception", "denied"),
        ["a step stops"] = new StageException("The cluster has no login.", "run Deploy"),
        ["the user cancels"] = new OperationCanceledException(),
        ["a bug"] = new InvalidOperationException(),
    };

    [Theory]
    [InlineData("AWS does not respond", true, false, true)]
    [InlineData("AWS refuses", true, false, true)]
    [InlineData("a node refuses", false, true, true)]
    [InlineData("a step stops", false, true, true)]
    [InlineData("the user cancels", false, false, false)]
    [InlineData("a bug", false, false, false)]
    public void Failure_OfEachKind_BelongsOnlyToItsCases(string name, bool isOfAPort, bool isOfTheCluster, bool isRemote)
    {
        var failure = Failures[name];

        Assert.Equal((isOfAPort, isOfTheCluster, isRemote), (failure.IsPortFailure, failure.IsClusterFailure, failure.IsRemoteFailure));
    }
}
