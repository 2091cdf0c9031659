using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Export;

namespace Quorum.Base.Stack.Engines;

/// <summary>
/// Brings a stack back in line with the resources in the embedded AWS. This is needed if the stack's state file was lost, or after an
/// upgrade from version 4 or earlier of the embedded AWS's state format.
/// </summary>
internal sealed class EmbeddedRecovery(QuorumSettings settings, EmbeddedAccount account)
{
    /// <summary>
    /// The file in which older releases (state format 4 or earlier) listed the resources that Destroy kept. Those releases deleted the
    /// stack's state file on Destroy.
    /// </summary>
    private readonly string _legacyKeptFile = Path.Combine(settings.LocalFolder, "kept-by-destroy.txt");

    /// <summary>
    /// Rebuilds a missing Pulumi state file from the AWS emulator's resources. The emulator stores each resource's Pulumi URN, which shows
    /// whether the resource belongs to this stack.
    /// </summary>
    public async Task<StackState> RebuildStateAsync(bool queriesAccount, CancellationToken cancellation)
    {
        var listing = queriesAccount ? await account.ListAsync(cancellation) : null;
        var resources = listing is { IsOfARelease: false }
            ? [.. listing.Resources.Select(entry => entry.Resource).Where(IsInThisStack).DistinctBy(resource => resource.Urn)]
            : await LegacyKeptResourcesAsync();
        return resources.Count == 0 ? StackState.Missing : new(StackState.Missing.Graph with { Resources = resources }, []);
    }

    /// <summary>
    /// Deletes <c>kept-by-destroy.txt</c>, in which older releases listed the resources that Destroy kept. Call this only after those
    /// resources have been saved in the stack's state.
    /// </summary>
    public void DeleteLegacyKeptFile() => File.Delete(_legacyKeptFile);

    /// <summary>Lists the account's resources. Returns null if the run is read-only and the list is unavailable.</summary>
    public async Task<EmbeddedAccount.Listing?> ListAsync(StackState state, bool canWrite, CancellationToken cancellation)
    {
        try
        {
            var listing = await account.ListAsync(cancellation);
            if (!listing.IsOfARelease) return listing;
            if (!canWrite) return null;

            await account.RegisterResourcesAsync(state.Graph.Resources, cancellation);
            return await account.ListAsync(cancellation);
        }
        catch (StackException) when (!canWrite)
        {
            return null;
        }
    }

    private bool IsInThisStack(GraphResource resource) =>
        resource.Urn.StartsWith($"urn:pulumi:{settings.Profile}::", StringComparison.Ordinal);

    private async Task<List<GraphResource>> LegacyKeptResourcesAsync()
    {
        var volumes = new DirectoryInfo(Path.Combine(settings.LocalFolder, "volumes"));
        var names = (volumes.Exists ? volumes.GetDirectories() : []).Select(slot => DriftGuard.VolumeOf(slot.Name)).ToList();
        if (File.Exists(_legacyKeptFile)) names.AddRange(File.ReadAllLines(_legacyKeptFile));
        if (names.Count == 0) return [];

        var declared = ResourceGraph.Parse(await GraphExport.ExportAsync(settings.StackConfig(), settings.Profile));
        return [.. declared.Resources.Where(resource => names.Contains(resource.Name))];
    }
}
