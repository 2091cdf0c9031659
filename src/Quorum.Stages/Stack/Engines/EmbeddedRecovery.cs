using Quorum.Infra;
using Quorum.Provisioning;
using Quorum.Provisioning.Pinning;
using Quorum.Settings;

namespace Quorum.Stack.Engines;

/// <summary>Brings a stack and the embedded AWS together again, after a release up to format 4 or the loss of the graph's file.</summary>
internal sealed class EmbeddedRecovery(QuorumSettings settings, EmbeddedAccount account)
{
    /// <summary>The Destroy of those releases deleted the graph. The last of them left the names of what it kept in this file.</summary>
    private readonly string _keptNames = Path.Combine(settings.LocalFolder, "kept-by-destroy.txt");

    /// <summary>Returns the stack of a profile that has no graph: those resources of the account that its URNs name.</summary>
    public async Task<StackState> FindAsync(bool asksTheAccount, CancellationToken cancellation)
    {
        var listing = asksTheAccount ? await account.ListAsync(cancellation) : null;
        var resources = listing is { IsOfARelease: false }
            ? [.. listing.Resources.Select(entry => entry.Resource).Where(IsOwn).DistinctBy(resource => resource.Urn)]
            : await KeptByAReleaseAsync();
        return resources.Count == 0 ? StackState.Missing : new(StackState.Missing.Graph with { Resources = resources }, []);
    }

    /// <summary>Call this once the stack that was found is saved.</summary>
    public void Finish() => File.Delete(_keptNames);

    /// <summary>Lists the account's resources. Returns null when a run that only looks cannot know them.</summary>
    public async Task<EmbeddedAccount.Entry[]?> ListAsync(StackState state, bool writes, CancellationToken cancellation)
    {
        try
        {
            var listing = await account.ListAsync(cancellation);
            if (!listing.IsOfARelease) return listing.Resources;
            if (!writes) return null;

            await account.LearnAsync(state.Graph.Resources, cancellation);
            return (await account.ListAsync(cancellation)).Resources;
        }
        catch (StackException) when (!writes)
        {
            return null;
        }
    }

    private bool IsOwn(GraphResource resource) => resource.Urn.StartsWith($"urn:pulumi:{settings.Profile}::", StringComparison.Ordinal);

    private async Task<List<GraphResource>> KeptByAReleaseAsync()
    {
        var volumes = new DirectoryInfo(Path.Combine(settings.LocalFolder, "volumes"));
        var names = (volumes.Exists ? volumes.GetDirectories() : []).Select(slot => DriftGuard.VolumeOf(slot.Name)).ToList();
        if (File.Exists(_keptNames)) names.AddRange(await File.ReadAllLinesAsync(_keptNames));
        if (names.Count == 0) return [];

        var declared = ResourceGraph.Parse(await GraphExport.ExportAsync(AmiLock.Pinned(settings), settings.Profile));
        return [.. declared.Resources.Where(resource => names.Contains(resource.Name))];
    }
}
