using Quorum.Clients.Changes;
using Quorum.Secrets;

namespace Quorum.Cluster.Security;

/// <summary>
/// Records the secure settings that were removed while a service still needs their parameters to start a task. New revisions leave
/// them out. An entry names the parameter's version, so a value that is written later is not removed.
/// </summary>
internal sealed class KeystoreRemovals(SecretStore store, SecretNames names)
{
    private string Record => names.Path + RecordName.KeystoreRemovals;

    /// <summary>Returns the versions of the parameters below a path, without those that are removed.</summary>
    public async Task<Dictionary<string, long>> RemainingAsync(string path, CancellationToken cancellation)
    {
        var stored = await store.VersionsAsync(path, cancellation);
        var entries = await ReadAsync(cancellation);
        return stored.Where(parameter => !entries.Contains(EntryOf(parameter.Key, parameter.Value))).ToDictionary();
    }

    /// <summary>Returns the parameters that have an entry.</summary>
    public async Task<List<string>> ParametersAsync(CancellationToken cancellation) =>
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

    /// <summary>A damaged record must not get any other parameter deleted.</summary>
    private async Task<List<string>> ReadAsync(CancellationToken cancellation)
    {
        var text = await store.ReadAsync(Record, cancellation) ?? "";
        return [.. text.Split(' ').Where(entry => entry.Split('/') is [.., "keystore", var setting] && !SecureSettings.IsQuorums(setting))];
    }

    /// <summary>An empty record is not deleted, because SSM asks for 30 seconds before a deleted name is used again.</summary>
    private async Task WriteAsync(List<string> entries, CancellationToken cancellation) =>
        await store.WriteAsync(Record, string.Join(' ', entries.DefaultIfEmpty("none")), overwrite: true, cancellation);
}
