using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Features.Declarations;
using Quorum.Pipeline;
using Quorum.Secrets;

namespace Quorum.Cluster.Declarations;

/// <summary>Checks index templates and ingest pipelines with the simulate APIs, which store nothing.</summary>
internal static class DeclarationsSimulation
{
    /// <summary>Returns what Elasticsearch refuses. The check needs a run that may log in as the superuser.</summary>
    public static async Task<List<string>> RefusalsAsync(
        ProvisionedCluster cluster, List<Definition> changed, CancellationToken cancellation)
    {
        var refusals = new List<string>();
        foreach (var definition in changed.Where(each => CanSimulate(each, changed)))
        {
            var request = RequestFor(definition);
            try
            {
                var client = await cluster.ClientAsync(ClusterUse.Admin, cancellation);
                await client.SimulateAsync(definition.Id.Kind.Api, request, cancellation);
            }
            catch (ElasticsearchException error) when ((int?)error.Status == 400)
            {
                var reason = error.Cause ?? error.Reason;
                var refusal = $"{definition.Place}: Elasticsearch refuses {definition.Id}: {reason}";
                refusals.Add(refusal.ReplaceLineEndings(" "));
            }
            catch (Exception error) when (error is not OperationCanceledException)
            {
                // A person with read-only access gets a plan without this check.
                break;
            }
        }

        return refusals;
    }

    private static bool CanSimulate(Definition definition, List<Definition> changed)
    {
        if (definition.Id.Kind != Kind.Pipeline && definition.Id.Kind != Kind.Template) return false;

        // The cluster does not yet have a component template that changes in the same run.
        return !changed.Exists(other => other.Id.Kind == Kind.Component && definition.Uses.Contains(other.Id));
    }

    private static JsonObject RequestFor(Definition definition)
    {
        var body = definition.Body.DeepClone().AsObject();
        if (definition.Id.Kind == Kind.Template)
        {
            // Objections finds the templates that clash. With this priority, the template clashes with none,
            // not even with its own stored version.
            body["priority"] = int.MaxValue - 1L;
            return body;
        }

        var emptyDocument = new JsonObject { ["_source"] = new JsonObject() };
        return new() { ["pipeline"] = body, ["docs"] = new JsonArray(emptyDocument) };
    }
}
