using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Foundation;

/// <summary>
/// Updates the stored state after a checkout is moved or copied. The state contains its own folder path, the nodes' addresses and the
/// registry's port, and all three depend on the checkout's location.
/// </summary>
internal sealed partial class StateRelocation
{
    private const string Ecs = "ecs", Inventory = "inventory";
    private readonly HostOptions _options;
    private readonly bool _hasPortChanged;

    public StateRelocation(KeptEntries entries, HostOptions options)
    {
        _options = options;
        var specs = entries.Of(Ecs).Select(entry => Member(entry.Value, "Spec")).ToList();
        var paths = specs.Select(spec => $"{Member(spec, "VolumePath")}").Where(path => path.Length > 0).ToList();

        // A destroyed cluster has no instances with volume paths, but its task definitions still contain the snapshot folder's path.
        if (paths.Count == 0) paths = [.. specs.SelectMany(SnapshotFoldersOf)];
        var matches = paths.Select(path => StatePathPattern.Match(path)).Where(match => match.Success);
        FormerFolders = [.. matches.Select(match => match.Groups["folder"].Value).Except([options.Folder])];
        _hasPortChanged = specs.Select(spec => $"{Member(spec, "Containers")}").Any(containers => RelocatePort(containers) != containers);
    }

    public IReadOnlyList<string> FormerFolders { get; }

    public bool IsNeeded => FormerFolders.Count > 0 || _hasPortChanged;

    /// <summary>
    /// Returns the address prefix <c>127.A.B.</c> for a state folder. Each folder has its own loopback addresses, so that several embedded
    /// AWS processes can run at the same time.
    /// </summary>
    public static string AddressPrefixOf(string folder)
    {
        const int firstOctet = 64, octetCount = 63;
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(folder));
        return $"127.{firstOctet + hash[0] % octetCount}.{hash[1]}.";
    }

    public void Apply(KeptEntries entries)
    {
        foreach (var part in (string[])[Ecs, Inventory])
            entries.Rewrite(part, value => JsonSerializer.SerializeToElement(Relocate(JsonSerializer.SerializeToNode(value))));
    }

    /// <summary>Returns the text with the previous folders' loopback addresses replaced by the current folder's addresses.</summary>
    public string WithAddresses(string text) =>
        FormerFolders.Aggregate(text, (result, former) =>
            result.Replace(AddressPrefixOf(former), AddressPrefixOf(_options.Folder), StringComparison.Ordinal));

    private JsonNode? Relocate(JsonNode? node) => node switch
    {
        JsonObject members => new JsonObject(members.Select(member => KeyValuePair.Create(member.Key, Relocate(member.Value)))),
        JsonArray items => new JsonArray([.. items.Select(Relocate)]),
        // The request that registered a task definition is stored as JSON inside a string.
        JsonValue value when value.TryGetValue(out string? text) => value.GetPath() == "$.Spec.Document"
            ? Relocate(JsonNode.Parse(text))?.ToJsonString()
            : RelocateBackups(RelocateFolder(WithAddresses(RelocatePort(text)))),
        _ => node?.DeepClone(),
    };

    private string RelocateFolder(string text) =>
        FormerFolders.FirstOrDefault(former => text.StartsWith(former + Path.DirectorySeparatorChar, StringComparison.Ordinal)) is { } found
            ? _options.Folder + text[found.Length..]
            : text;

    private string RelocateBackups(string text) =>
        FormerFolders.Select(LaunchMount.BackupsBeside).Contains(text) ? LaunchMount.BackupsBeside(_options.Folder) : text;

    // Port 0 means that the port is not known yet.
    private string RelocatePort(string text) => _options.Port == 0 ? text : RegistryPortPattern.Replace(text, $"{_options.Port}");

    private static IEnumerable<string> SnapshotFoldersOf(JsonElement spec) =>
        from container in Items(spec, "Containers")
        from mount in Items(container, "Mounts")
        where $"{Member(mount, "ContainerPath")}" == "/usr/share/elasticsearch/snapshots"
        select $"{Member(mount, "SourcePath")}";

    private static JsonElement[] Items(JsonElement value, string name) =>
        Member(value, name) is { ValueKind: JsonValueKind.Array } list ? [.. list.EnumerateArray()] : [];

    private static JsonElement Member(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var member) ? member : default;

    [GeneratedRegex(@"^(?<folder>.+)[/\\](volumes[/\\][^/\\]+|snapshots)\z")]
    private static partial Regex StatePathPattern { get; }

    [GeneratedRegex(@"(?<=127\.0\.0\.1:)\d+(?=/[\w./-]+@sha256:)")]
    private static partial Regex RegistryPortPattern { get; }
}
