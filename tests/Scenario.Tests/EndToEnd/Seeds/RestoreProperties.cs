using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Seeds;

/// <summary>Checks a generated cluster after the suggested recovery commands have run, and collects every violated property.</summary>
/// <param name="lostShards">The shards that had no primary after the volume was lost, in the form <c>books[0]</c>.</param>
internal sealed class RestoreProperties(Lab lab, PlainClient client, SeededHistory history, List<string> lostShards)
{
    private const string CopyPrefix = "restored-";

    private readonly HashSet<string> _restoredCopies = [];
    private (string Command, string Fingerprint)? _lastUnconfirmedRun;

    public List<string> Violations { get; } = [];

    /// <summary>A short label for the outcome of each lost shard.</summary>
    public List<string> Outcomes { get; } = [];

    /// <summary>Checks property 2: only a confirmed command may discard a shard or replace an index, and only after a warning.</summary>
    public async Task CheckBeforeCommandAsync(string command)
    {
        var fingerprint = await FingerprintAsync();
        if (_lastUnconfirmedRun is var (last, earlier) && earlier != fingerprint)
            Violations.Add($"property 2: {last} did what cannot be taken back. Before: {earlier}. After: {fingerprint}");

        var isConfirmed = command.Contains("--confirm", StringComparison.Ordinal);
        _lastUnconfirmedRun = isConfirmed ? null : (command, fingerprint);
        if (isConfirmed && !lab.Transcript.Contains("detached", StringComparison.Ordinal))
            Violations.Add($"property 2: nothing said to look for a detached volume before {command}");
    }

    public async Task CheckFinalStateAsync(BusyClient writer)
    {
        var indexStates = await client.IndexStatesAsync(history.NameMarker);
        foreach (var (name, before) in history.ContentsBeforeLoss)
        {
            if (!indexStates.TryGetValue(name, out var state))
            {
                Violations.Add($"property 1: {name} is gone");
                continue;
            }

            if (history.ClosedIndices.Contains(name) != (state == "close"))
                Violations.Add($"property 1: {name} is now in the state {state}");
            if (state == "close") await client.SendAsync("POST", $"/{name}/_open");

            var after = await IndexContents.ReadAsync(client, name);
            Compare($"laws 1 and 4: of {name},", before.Definition, after.Definition);
            for (var shard = 0; shard < before.Shards.Count; shard++) await CheckShardAsync(name, shard, after);

            var missing = writer.Acknowledged.FindAll(
                each => each.Index == name && !after.Shards.Any(s => s.ContainsKey(each.Id)));
            if (missing.Count > 0)
                Violations.Add($"property 3: {name} lacks {missing.Count} writes that it took during the restore");
        }

        var snapshots = (await client.GetAsync("/_snapshot/quorum/_all"))["snapshots"]!.AsArray();
        var refillSnapshots = snapshots.Select(each => $"{each!["snapshot"]}")
            .Where(name => name.Contains("refill", StringComparison.Ordinal));
        foreach (var name in indexStates.Keys.Except(history.ContentsBeforeLoss.Keys)
            .Except(_restoredCopies)
            .Where(IsUnexpectedIndex)
            .Concat(refillSnapshots))
            Violations.Add($"{name} is left behind");
    }

    /// <summary>
    /// Checks properties 4 and 5: a deleted index is restored from its best snapshot, and does not take an alias away from another index.
    /// </summary>
    public async Task CheckRestoredAsync(string deletedIndex)
    {
        var restored = await IndexContents.ReadAsync(client, deletedIndex);
        for (var shard = 0; shard < restored.Shards.Count; shard++)
            Compare(
                $"property 5: in {deletedIndex}[{shard}],",
                history.RecoverableContents[deletedIndex].Content(shard),
                restored.Content(shard));

        foreach (var (name, before) in history.ContentsBeforeLoss.Where(index => index.Key != deletedIndex))
        {
            var aliases = before.Definition["aliases"]!.AsObject();
            Compare($"property 4: of {name},", aliases, (await IndexContents.DefinitionAsync(client, name))["aliases"]);

            // A rolled-over index may share the alias for reads, but the alias's write index must stay the same.
            var sharedAliases = aliases.Where(alias => restored.Definition["aliases"]![alias.Key] is not null);
            foreach (var (alias, current) in sharedAliases)
            {
                if ($"{current!["is_write_index"]}" != "true")
                    Violations.Add($"property 4: {deletedIndex} has {name}'s alias {alias} again");
            }
        }
    }

    /// <summary>
    /// Returns true unless the index comes from an expected rollover. A data stream may roll over once, and only if its write index lost a
    /// shard.
    /// </summary>
    private bool IsUnexpectedIndex(string index)
    {
        if (!index.StartsWith(".ds-", StringComparison.Ordinal)) return true;

        var earlier = history.ContentsBeforeLoss.Keys.Where(name => history.OwnerOf(name) == history.OwnerOf(index)).ToList();
        var writeIndex = earlier.Max(StringComparer.Ordinal);
        var wasDamaged = lostShards.Exists(shard => shard.StartsWith($"{writeIndex}[", StringComparison.Ordinal));
        return !wasDamaged || !index.EndsWith($"-{earlier.Count + 1:D6}", StringComparison.Ordinal);
    }

    private async Task CheckShardAsync(string name, int shard, IndexContents after)
    {
        var label = $"{name}[{shard}]";
        if (!lostShards.Contains(label))
        {
            Compare($"property 1: in the surviving {label},", history.ContentsBeforeLoss[name].Content(shard), after.Content(shard));
            return;
        }

        if (!history.RecoverableContents.TryGetValue(name, out var saved))
        {
            Outcomes.Add("unsaved");
            Compare($"property 6: in the unsaved {label},", new JsonObject(), after.Content(shard));
            return;
        }

        var owner = history.OwnerOf(name);
        var hasSurvivors = Enumerable.Range(0, after.Shards.Count).Any(other => !lostShards.Contains($"{name}[{other}]"));
        if (!owner.ExcludesFields || !hasSurvivors)
        {
            Outcomes.Add(owner.HasStaleReplica ? "from an outdated copy" : "in place");
            var messagePrefix = $"laws 5 and 6: in the lost {label},";
            Compare(messagePrefix, saved.Content(shard), after.Content(shard), allowsRounding: true);
            return;
        }

        Outcomes.Add("beside");
        Compare($"property 3: in {label}, which cannot be refilled faithfully,", new JsonObject(), after.Content(shard));
        var copy = (await client.IndexStatesAsync(name)).Keys.FirstOrDefault(each => each == CopyPrefix + name);
        if (copy is null)
        {
            Violations.Add($"property 6: {label} was in a snapshot, and is neither back nor in {CopyPrefix}{name}");
            return;
        }

        _restoredCopies.Add(copy);
        var copyContents = await IndexContents.ReadAsync(client, copy);
        Compare($"property 6: in {copy}[{shard}],", saved.Content(shard), copyContents.Content(shard));
    }

    private void Compare(string messagePrefix, JsonNode? wanted, JsonNode? found, bool allowsRounding = false)
    {
        var difference = IndexContents.Difference(wanted, found, allowsRounding);
        if (difference is not null) Violations.Add($"{messagePrefix} {difference}");
    }

    /// <summary>Returns a fingerprint that changes when a lost shard is discarded, or when an index is deleted or replaced.</summary>
    private async Task<string> FingerprintAsync()
    {
        const string uuidFilter = "filter_path=*.settings.index.uuid,*.settings.index.history";
        var settings = await client.GetAsync($"/*{history.NameMarker}*/_settings?expand_wildcards=all&{uuidFilter}");
        var identities = history.ContentsBeforeLoss.Keys.Select(name => settings[name]?["settings"]?["index"])
            .Select(index => $"{index?["uuid"]}/{index?["history"]?["uuid"]}");
        return string.Join(' ', (await client.LostShardsAsync()).Intersect(lostShards).Concat(identities));
    }
}
