using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>Names the failures that a caller may tolerate. A bug and a cancellation are never among them.</summary>
internal static class ExpectedFailures
{
    extension(Exception failure)
    {
        /// <summary>Whether a request to the cluster failed, or a step stopped with an error of its own.</summary>
        public bool IsClusterFailure => failure is StageException or ElasticsearchException;

        /// <summary>Whether the failure is one of the cluster or of AWS. An optional step tolerates both.</summary>
        public bool IsRemoteFailure => failure.IsClusterFailure || failure.IsPortFailure;
    }
}
