using System.Text.Json;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Engines;

/// <summary>
/// The files that store a stack on the embedded AWS: the last saved list of resources, a journal of the resource operations since then, and
/// a lock.
/// </summary>
internal sealed class EmbeddedBackend(QuorumSettings settings, IClock clock)
{
    private static readonly JsonSerializerOptions Indented =
        new(JsonFormats.Readable) { PropertyNamingPolicy = JsonNamingPolicy.CamelCase };

    private readonly string _journalPath = Path.Combine(settings.LocalFolder, "stack.journal");
    private readonly string _lockPath = Path.Combine(settings.LocalFolder, "stack.lock");

    public async Task<StackState> ReadAsync()
    {
        var saved = AppliedGraph.Read(settings);
        if (saved is null) return StackState.Missing;
        if (!File.Exists(_journalPath)) return StateOf(saved.Graph, []);

        var resources = saved.Graph.Resources.ToList();
        var pending = new List<PendingOperation>();
        foreach (var (operation, succeeded) in File.ReadLines(_journalPath).Select(ParseEntry).OfType<JournalLine>())
        {
            var urn = operation.Resource.Urn;
            if (succeeded is null) pending.Add(operation);
            else if (pending.LastOrDefault()?.Resource.Urn == urn) pending.RemoveAt(pending.Count - 1);

            if (succeeded is true) Replay(operation, resources);
        }
        return StateOf(saved.Graph with { Resources = resources }, pending);
    }

    /// <param name="succeeded">Whether the resource operation succeeded, or null if it has not been sent yet.</param>
    public void AppendToJournal(PendingOperation operation, bool? succeeded) =>
        File.AppendAllText(_journalPath, FormatEntry(new(operation, succeeded)));

    public Task SaveAsync(StackState state) => SaveAsync(new(JsonSerializer.Serialize(state.Graph, Indented), null), state.Pending);

    public async Task SaveAsync(AppliedGraph graph, IReadOnlyList<PendingOperation> pending)
    {
        AppliedGraph.Save(settings, graph);
        if (pending.Count == 0)
        {
            File.Delete(_journalPath);
            return;
        }

        TextFile.WriteWhole(_journalPath, string.Concat(pending.Select(operation => FormatEntry(new(operation, null)))));
    }

    /// <summary>Holds the lock while the command runs. As with Pulumi, a killed run leaves the lock behind.</summary>
    public async Task RunLockedAsync(Func<Task> command)
    {
        if (File.Exists(_lockPath))
            throw new StackLockedException(
                settings.Profile,
                $"locked by 1 lock(s): {File.ReadAllText(_lockPath)}",
                ShellCommand.Of($"rm {Path.GetRelativePath(settings.Root, _lockPath)}").ToString());

        var ownLock = StackLock.OfThisProcess(clock.Now);
        File.WriteAllText(
            $"{_lockPath}.new",
            $"created by {ownLock.User}@{ownLock.Host} (pid {ownLock.Pid}) at {clock.Now.UtcDateTime:s}Z");
        File.Move($"{_lockPath}.new", _lockPath);
        try
        {
            await command();
        }
        finally
        {
            Unlock();
        }
    }

    public void Unlock() => File.Delete(_lockPath);

    private static StackState StateOf(ResourceGraph graph, List<PendingOperation> pending)
    {
        return new(graph, pending) { Outputs = graph.Resources.DistinctBy(each => each.Urn).ToDictionary(each => each.Urn, OutputsOf) };

        // An import has no outputs until it has been read.
        static JsonElement OutputsOf(GraphResource resource) => resource.Outputs ?? (resource.IsAdopted ? default : resource.Inputs);
    }

    private static void Replay(PendingOperation operation, List<GraphResource> resources)
    {
        var resource = operation.Resource;
        if (operation.Kind == PendingOperation.Deleting && !resource.IsPendingReplacement)
        {
            resources.RemoveAll(each => each.Urn == resource.Urn && each.IsSuperseded == resource.IsSuperseded);
            return;
        }

        var position = resources.FindIndex(each => each.Urn == resource.Urn && !each.IsSuperseded);
        if (position < 0)
        {
            resources.Add(resource);
            return;
        }

        var old = resources[position];
        resources[position] = resource;
        var createdFirst = operation.Kind == PendingOperation.Creating && !old.IsPendingReplacement && old.Id != resource.Id;
        if (createdFirst) resources.Add(old with { IsSuperseded = true });
    }

    // Start each journal entry with a line break. If a killed run wrote only half an entry, the next entry still gets its own line.
    private static string FormatEntry(JournalLine line) => $"\n{JsonSerializer.Serialize(line, JsonFormats.Strict)}";

    private static JournalLine? ParseEntry(string text) =>
        text.Length == 0 ? null : RecordStore.Parse<JournalLine>(text, JsonFormats.Strict);

    private sealed record JournalLine(PendingOperation Operation, bool? Succeeded);
}
