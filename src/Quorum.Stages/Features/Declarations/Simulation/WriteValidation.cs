using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Features.Declarations.Simulation;

/// <summary>
/// Validates settings, lifecycle policies and roles with harmless test writes, because Elasticsearch cannot simulate them. Policies and
/// roles are written under a temporary name that nothing uses. Settings are sent in a request that is designed to fail. Deploy runs this
/// validation before the roll; Plan is read-only and skips it.
/// </summary>
internal sealed class WriteValidation(ElasticsearchClient deployClient, ElasticsearchClient superuser)
{
    /// <summary>The temporary name under which definitions are tested. No index or user refers to it.</summary>
    private const string TemporaryName = "quorum-trial";

    /// <returns>A line for each change that the node refuses.</returns>
    public async Task<List<RefusedDefinition>> RefusalsAsync(ChangeSet set, ClusterContent content, CancellationToken cancellation)
    {
        var puts = set.Changes.Where(change => change.ChangesCluster);
        var wanted = puts.Select(change => change.Wanted).OfType<Definition>().ToList();
        var refusals = new List<RefusedDefinition>();

        var settings = wanted.FindAll(definition => definition.Id.Kind == Kind.Setting);
        if (settings.Count > 0 && await TrySettingsAsync(settings, cancellation) is not null)
        {
            // Elasticsearch reports only the first invalid setting, so test each setting separately.
            foreach (var setting in settings) AddRefusal(setting, await TrySettingsAsync([setting], cancellation));
        }

        foreach (var kind in (Kind[])[Kind.Ilm, Kind.Role])
        {
            var temporaryId = new Id(kind, TemporaryName);
            var needsCleaning = content.Stored.ContainsKey(temporaryId);
            foreach (var definition in wanted)
            {
                if (BodyFor(kind, definition) is not { } body) continue;

                needsCleaning = true;
                AddRefusal(definition, await TryPutAsync(superuser, temporaryId.Path, body, cancellation));
            }

            if (needsCleaning) await superuser.PutOrDeleteDefinitionAsync(temporaryId.Path, body: null, cancellation);
        }

        return refusals;

        void AddRefusal(Definition definition, string? reason)
        {
            if (reason is null) return;

            reason = reason.Replace(TemporaryName, definition.Id.Name).ReplaceLineEndings(" ");
            refusals.Add(new(definition.Id, reason, $"{definition.Location}: Elasticsearch refuses {definition.Id}: {reason}"));
        }
    }

    /// <returns>The body of the role or lifecycle policy to validate, or null if the definition is of a different kind. For a user, returns
    /// the body of the user's own role.</returns>
    private static JsonObject? BodyFor(Kind kind, Definition definition)
    {
        if (kind == Kind.Role && definition.Account?.OwnRole is { } ownRole) return ownRole.ToJson();
        if (kind != definition.Id.Kind) return null;

        // Remove wait_for_snapshot from the test copy of the lifecycle policy. The action refers to a snapshot policy that might not exist
        // until later in the deployment.
        var body = definition.Body.DeepClone().AsObject();
        (body["policy"]?["phases"]?["delete"]?["actions"] as JsonObject)?.Remove("wait_for_snapshot");
        return body;
    }

    /// <summary>
    /// Validates settings without applying them. They are sent as transient settings, together with a deliberately invalid persistent
    /// setting that makes the whole request fail. Elasticsearch checks the transient part first, so an error about the persistent setting
    /// means that the real settings are valid.
    /// </summary>
    private async Task<string?> TrySettingsAsync(List<Definition> settings, CancellationToken cancellation)
    {
        var values = settings.Select(each => KeyValuePair.Create(each.Id.Name, (JsonNode?)each.Body.DeepClone()));
        var request = new JsonObject
        {
            ["transient"] = new JsonObject(values),
            ["persistent"] = new JsonObject { ["search.max_buckets"] = TemporaryName },
        };

        var reason = await TryPutAsync(deployClient, Kind.Setting.Api, request, cancellation);
        var isDeliberateError = reason?.Contains(TemporaryName, StringComparison.Ordinal) == true;
        return isDeliberateError ? null : reason?.Replace("transient setting", "setting");
    }

    private static async Task<string?> TryPutAsync(
        ElasticsearchClient client, string path, JsonObject body, CancellationToken cancellation)
    {
        try
        {
            await client.PutOrDeleteDefinitionAsync(path, body, cancellation);
            return null;
        }
        catch (ElasticsearchException error) when (NodeErrors.IsRefusal(error))
        {
            return error.Cause is null ? error.Reason : $"{error.Reason}: {error.Cause}";
        }
    }
}
