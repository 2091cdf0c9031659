using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;

namespace Quorum.Base.Stack.Graph;

/// <summary>
/// The Pulumi resources that were last applied to the embedded AWS, as JSON. The file is stored beside the embedded AWS's state, so that
/// both are deleted together.
/// </summary>
/// <param name="ProgramHash">The hash of the Pulumi program and its configuration, or null if unknown.</param>
internal sealed record AppliedGraph(string Json, string? ProgramHash)
{
    private const string FileName = "applied-graph.json", IdentityFileName = "applied-graph.identity";

    /// <summary>Caches the parsed content of applied-graph.json until the file changes, because a run reads it many times.</summary>
    private static Content? _cachedContent;

    public ResourceGraph Graph => _cachedContent is { } last && last.Json == Json ? last.Graph : ResourceGraph.Parse(Json);

    /// <summary>Reads the resources that were last applied to the embedded AWS. Returns null before the first stack update.</summary>
    public static AppliedGraph? Read(QuorumSettings settings)
    {
        var file = Path.Combine(settings.LocalFolder, FileName);
        if (!File.Exists(file)) return null;
        var content = ContentOf(file);
        var identityFile = Path.Combine(settings.LocalFolder, IdentityFileName);
        // Ignore applied-graph.identity unless its checksum matches applied-graph.json. The JSON file may have been edited manually, or a
        // run may have been killed between writing the two files.
        return new(
            content.Json,
            File.Exists(identityFile)
            && File.ReadAllText(identityFile).Split('\n') is [var identity, var digest, ..]
            && digest == content.Digest
                ? identity
                : null);
    }

    /// <summary>
    /// Returns the local cluster's name from applied-graph.json. Returns null for an AWS profile, or if the file is missing or unreadable.
    /// An unreadable file is not an error, so that LocalDown can still delete it.
    /// </summary>
    public static string? ClusterName(QuorumSettings settings)
    {
        var file = Path.Combine(settings.LocalFolder, FileName);
        if (settings.Cloud != CloudKind.Local || !File.Exists(file)) return null;
        try
        {
            return ContentOf(file).Cluster;
        }
        catch (Exception readError)
            when (readError is JsonException or InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public static void Save(QuorumSettings settings, AppliedGraph graph)
    {
        Directory.CreateDirectory(settings.LocalFolder);
        TextFile.WriteWhole(Path.Combine(settings.LocalFolder, FileName), graph.Json);
        TextFile.WriteWhole(Path.Combine(settings.LocalFolder, IdentityFileName), $"{graph.ProgramHash}\n{DigestOf(graph.Json)}\n");
    }

    private static string DigestOf(string json) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(json)));

    private static Content ContentOf(string file)
    {
        // The file is large and is read often, so a new array is allocated only when its content has changed.
        using var stream = File.OpenRead(file);
        var length = checked((int)stream.Length);
        using var buffer = MemoryPool<byte>.Shared.Rent(length);
        var bytes = buffer.Memory.Span[..length];
        stream.ReadExactly(bytes);
        if (_cachedContent is { } last && last.HasBytes(bytes)) return last;

        return _cachedContent = new(bytes.ToArray());
    }

    private sealed class Content(byte[] bytes)
    {
        public string Json => field ??= TextFile.Decode(new MemoryStream(bytes), int.MaxValue)!;

        public string Digest => field ??= DigestOf(Json);

        public ResourceGraph Graph => field ??= ResourceGraph.Parse(Json);

        public string? Cluster => field ??= NameIn(JsonNode.Parse(bytes));

        // A stack whose first update has failed has no outputs.
        private static string? NameIn(JsonNode? graph) => (string?)(graph?["outputs"]?["clusterName"] ?? graph?["config"]?["clusterName"]);

        public bool HasBytes(ReadOnlySpan<byte> other) => bytes.AsSpan().SequenceEqual(other);
    }
}
