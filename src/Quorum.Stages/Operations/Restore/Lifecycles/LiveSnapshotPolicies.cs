using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Declarations;
using Quorum.Features.Snapshots;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Lifecycles;

/// <summary>
/// Protects the existing snapshots from the snapshot policies of a restored global state. Their retention ignores ILM's stop, and knows a
/// snapshot only by the name of its policy and its repository.
/// </summary>
internal sealed class LiveSnapshotPolicies(RestoreSession session)
{
    private readonly Dictionary<string, HashSet<string?>> _policiesByRepository = [];

    private ElasticsearchClient Client => session.Client;

    private CancellationToken Cancellation => session.Run.Cancellation;

    /// <summary>Returns the body of each policy, by name.</summary>
    public async Task<Dictionary<string, JsonObject>> ReadAsync() => Kind.Slm
        .Read(await Client.DefinitionsAsync(Kind.Slm.Api, Cancellation) ?? [])
        .ToDictionary(policy => policy.Id.Name, policy => policy.Body.AsObject());

    /// <summary>Puts the former policies back, and removes each other policy that would delete an existing snapshot.</summary>
    /// <param name="former">The policies from before the restore, or null if the record of a resumed restore lacks them.</param>
    public async Task PutBackAsync(Dictionary<string, JsonObject>? former)
    {
        var restored = await ReadAsync();
        foreach (var (name, body) in former ?? [])
        {
            var isBack = JsonNode.DeepEquals(body, restored.GetValueOrDefault(name)) || await TryPutAsync(name, body);
            if (isBack) restored.Remove(name);
        }

        // The caller can derive Quorum's own policies from the cluster's options.
        foreach (var (name, body) in restored.Where(policy => former is not null || !SnapshotPolicies.IsManagedByQuorum(policy.Key)))
        {
            if (await WouldDeleteASnapshotAsync(name, body)) await RemoveAsync(name, body, knowsFormerPolicies: former is not null);
        }

        if (former is null && session.Record?.Undo is { } undo)
            session.Warn($"the interrupted restore did not record the snapshot policies; any newer ones remain only in snapshot {undo}");
    }

    private async Task<bool> TryPutAsync(string name, JsonObject body)
    {
        try
        {
            await Client.PutOrDeleteDefinitionAsync(PathOf(name), body, Cancellation);
            return true;
        }
        catch (ElasticsearchException refusal) when (!refusal.IsTemporary)
        {
            session.Note(new Problem(
                $"The snapshot policy {name} could not be put back after the restore: {refusal.Reason}",
                $"fix the cause, then store it again: {PutCommand(name, body)}"));
            return false;
        }
    }

    private async Task RemoveAsync(string name, JsonObject body, bool knowsFormerPolicies)
    {
        // Print the request first, because a run that is killed later prints no warnings.
        session.Run.Output.Say($"Removing the restored snapshot policy {name}. To recreate it: {PutCommand(name, body)}");
        await Client.PutOrDeleteDefinitionAsync(PathOf(name), body: null, Cancellation);

        // Without the former policies, the removed one may be the older form of a policy that took this cluster's snapshots.
        var what = $"the restored snapshot policy {name} was removed, because its retention would delete existing snapshots";
        Remedy remedy = $"if you need {name}, check its retention and recreate it: {PutCommand(name, body)}";
        session.Note(new Problem(what, remedy) { IsWarning = knowsFormerPolicies });
    }

    /// <summary>Any retention deletes each snapshot of its policy sooner or later, because the policy keeps taking new ones.</summary>
    private async Task<bool> WouldDeleteASnapshotAsync(string name, JsonObject body)
    {
        if (body["retention"] is not JsonObject { Count: > 0 }) return false;

        var repository = $"{body["repository"]}";
        try
        {
            if (!_policiesByRepository.TryGetValue(repository, out var policies))
            {
                var snapshots = Client.SnapshotHeadsAsync(repository, ElasticsearchClient.AllSnapshots, Cancellation);
                policies = await snapshots.Select(snapshot => snapshot.Policy).ToHashSetAsync(cancellationToken: Cancellation);
                _policiesByRepository[repository] = policies;
            }

            return policies.Contains(name);
        }
        catch (ElasticsearchException failure)
        {
            // A repository that is not registered loses nothing. One that cannot be read may hold the policy's snapshots.
            return failure.Status != HttpStatusCode.NotFound;
        }
    }

    private static string PathOf(string name) => new Id(Kind.Slm, name).Path;

    private static Advice PutCommand(string name, JsonObject body) =>
        Superuser.Curl("PUT", PathOf(name)).With("--curl-body", body.ToJsonString());
}
