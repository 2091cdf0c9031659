using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Sharing;

namespace Quorum.Base.Cluster.Security;

/// <summary>
/// Tracks the secure settings that await deletion from SSM after <c>--keystore-remove</c>. New task definitions omit these settings, but
/// ECS still needs the SSM parameters to start a task from an older definition. Storing a new value for a setting cancels its removal.
/// </summary>
internal sealed class KeystoreRemovals(SecretStore store, SecretNames names)
{
    private string ListParameter => names.Path + RecordName.KeystoreRemovals;

    /// <summary>Returns the versions of the parameters under a path, except parameters that are marked as removed.</summary>
    public async Task<Dictionary<string, long>> RemainingVersionsAsync(string path, CancellationToken cancellation)
    {
        var (stored, entries) = await Concurrently.BothAsync(store.VersionsAsync(path, cancellation), ReadAsync(cancellation));
        return stored.Where(parameter => !entries.Contains(EntryOf(parameter.Key, parameter.Value))).ToDictionary();
    }

    /// <summary>Returns the names of the parameters that are marked as removed.</summary>
    public async Task<List<string>> RemovedParametersAsync(CancellationToken cancellation) =>
        [.. (await ReadAsync(cancellation)).Select(ParameterOf).Distinct()];

    public async Task<bool> IsRemovedAsync(string parameter, CancellationToken cancellation)
    {
        var entries = await ReadAsync(cancellation);
        return entries.Count > 0 && entries.Contains(await EntryAsync(parameter, cancellation));
    }

    public async Task AddAsync(string parameter, CancellationToken cancellation)
    {
        var entries = await ReadAsync(cancellation);
        entries.Add(await EntryAsync(parameter, cancellation));
        await WriteAsync(entries, cancellation);
    }

    public async Task ForgetAsync(string parameter, CancellationToken cancellation)
    {
        var entries = await ReadAsync(cancellation);
        if (entries.RemoveAll(entry => ParameterOf(entry) == parameter) > 0) await WriteAsync(entries, cancellation);
    }

    private async Task<string> EntryAsync(string parameter, CancellationToken cancellation)
    {
        var versions = await store.VersionsAsync(parameter[..parameter.LastIndexOf('/')], cancellation);
        return EntryOf(parameter, versions.GetValueOrDefault(parameter));
    }

    private string EntryOf(string parameter, long version) => $"{parameter[(names.Path.Length + 1)..]}={version}";

    private string ParameterOf(string entry) => $"{names.Path}/{entry.Split('=')[0]}";

    /// <summary>
    /// Reads the list of SSM parameters that await deletion. Entries other than the team's secure settings are ignored, so that a damaged
    /// list cannot cause other parameters to be deleted.
    /// </summary>
    private async Task<List<string>> ReadAsync(CancellationToken cancellation)
    {
        var text = await store.ReadAsync(ListParameter, cancellation) ?? "";
        return [.. text.Split(' ').Where(IsTeamSecureSetting)];

        static bool IsTeamSecureSetting(string entry)
        {
            var parameter = entry.Split('=')[0];
            return parameter.Split('/') is [.., "keystore", var setting] && !SecureSettings.IsQuorums(setting);
        }
    }

    /// <summary>
    /// Writes the list of removed secure settings to an SSM parameter. The parameter is kept even if the list is empty, because a deleted
    /// parameter cannot be created again for 30 seconds.
    /// </summary>
    private async Task WriteAsync(List<string> entries, CancellationToken cancellation) =>
        await store.WriteAsync(ListParameter, string.Join(' ', entries.DefaultIfEmpty("none")), overwrite: true, cancellation);
}
