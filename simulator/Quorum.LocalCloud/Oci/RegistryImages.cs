using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Ecs;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Oci;

/// <summary>
/// What a task's agent learns by pulling an image: digest, labels and environment. The text of the image's elasticsearch.yml is added as
/// the label <see cref="ConfigLabel"/>, so that a simulated node can fail on it as a real one does.
/// </summary>
internal sealed partial class RegistryImages(World world, RegistryStore store) : IImageLookup
{
    public const string ConfigLabel = "quorum.config";

    /// <summary>The steps that made the image, which tell a simulated node its plugins: its history, or a packed Dockerfile.</summary>
    public const string StepsLabel = "quorum.steps";

    /// <summary>The files below <c>config/</c>, a line each. Only a packed image has it: a built one may have more in its base.</summary>
    public const string FilesLabel = "quorum.files";

    /// <summary>
    /// On an image that nobody built: its one layer is the build context, as the pipeline packs it without a Docker engine.
    /// </summary>
    public const string PackedLabel = "org.quorum.packed-context";

    private const string PackedConfigFile = "config/elasticsearch.yml";
    private const string BuiltConfigFile = "usr/share/elasticsearch/config/elasticsearch.yml";

    /// <summary>A larger layer of a built image is the base image's. The pipeline's own files are in the small ones on top.</summary>
    private const long MaxSearchedLayerBytes = 16 << 20;

    private const int MaxRemembered = 64;
    private readonly Dictionary<string, ImageConfig> _known = new(StringComparer.Ordinal);

    public ImageLookup Find(string reference)
    {
        var name = Reference.Match(reference);
        if (!name.Success) return CannotPull($"invalid reference format: {reference}");
        if (name.Groups["host"].Value != $"127.0.0.1:{world.Port}") return new ImageLookup(null, null);
        var (named, image) = Resolve(name);
        if (named is null || image is null) return CannotPull($"failed to resolve ref {reference}: {reference}: not found");
        try
        {
            if (_known.TryGetValue(named.Digest, out var known)) return new ImageLookup(known, null);
            // The content of a digest never changes. The bound only keeps a long-running process from growing.
            if (_known.Count >= MaxRemembered) _known.Clear();
            // The agent reports the digest that it was asked to pull: that of the index, not of the image chosen from it.
            return new ImageLookup(_known[named.Digest] = Read(image) with { Digest = named.Digest }, null);
        }
        catch (Exception e) when (e is OciException or IOException or JsonException or InvalidOperationException)
        {
            return CannotPull($"{reference}: {e.Message}");
        }
    }

    /// <summary>The files of an image: its configuration, then its layers. Under the world's lock.</summary>
    /// <returns>Null for an image of another registry.</returns>
    /// <exception cref="OciException">This registry does not have it.</exception>
    public IReadOnlyList<string>? FilesOf(string reference)
    {
        var name = Reference.Match(reference);
        if (name.Groups["host"].Value != $"127.0.0.1:{world.Port}") return null;
        var image = Resolve(name).Runnable ?? throw OciException.BlobUnknown();
        var manifest = Manifest.Parse(store.Blobs.ReadSmall(image.Digest), image.MediaType);
        return [.. manifest.Layers!.Prepend(manifest.Config!).Select(blob => store.Blobs.PathOf(blob.Digest))];
    }

    private (Image? Named, Image? Runnable) Resolve(Match name)
    {
        var repository = store.Repositories.GetValueOrDefault(name.Groups["path"].Value);
        var wanted = name.Groups["digest"].Success ? name.Groups["digest"] : name.Groups["tag"];
        var named = repository?.Resolve(wanted.Success ? wanted.Value : "latest");
        return (named, named is null ? null : Runnable(repository!, named));
    }

    private static ImageLookup CannotPull(string why) => new(null, $"CannotPullContainerError: {why}");

    /// <summary>The image itself, or an index's image for this machine.</summary>
    private Image? Runnable(Repository repository, Image image)
    {
        if (!Manifest.IsIndex(image.MediaType)) return image;
        var parts = Manifest.Parse(store.Blobs.ReadSmall(image.Digest), image.MediaType).Manifests!;
        var architecture = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64";
        var chosen = parts.FirstOrDefault(part => $"{part.Platform?["os"]}/{part.Platform?["architecture"]}" == $"linux/{architecture}")
            ?? parts.FirstOrDefault(part => part.Platform is null);
        return chosen is null ? null : repository.Images.GetValueOrDefault(chosen.Digest);
    }

    private ImageConfig Read(Image image)
    {
        var manifest = Manifest.Parse(store.Blobs.ReadSmall(image.Digest), image.MediaType);
        var description = JsonNode.Parse(store.Blobs.ReadSmall(manifest.Config!.Digest));
        var config = description?["config"];
        var labels = (config?["Labels"] as JsonObject ?? []).ToDictionary(label => label.Key, label => $"{label.Value}");
        var environment = (config?["Env"] as JsonArray ?? []).Select(variable => $"{variable}=".Split('=', 2))
            .ToDictionary(parts => parts[0], parts => parts[1][..^1]);
        var isPacked = labels.ContainsKey(PackedLabel);
        // The file as the topmost layer has it.
        var text = manifest.Layers!.Reverse()
            .Where(layer => (isPacked || layer.Size <= MaxSearchedLayerBytes) && layer.MediaType.Contains("tar", StringComparison.Ordinal))
            .Select(layer => ReadText(layer.Digest, isPacked ? PackedConfigFile : BuiltConfigFile))
            .FirstOrDefault(text => text is not null);
        if (text is not null) labels[ConfigLabel] = text;
        var steps = isPacked
            ? manifest.Layers!.Select(layer => ReadText(layer.Digest, "Dockerfile"))
            : (description?["history"] as JsonArray ?? []).Select(step => (string?)step?["created_by"]);
        if (string.Join('\n', steps) is { Length: > 0 } all) labels[StepsLabel] = all;
        if (isPacked) labels[FilesLabel] = string.Join('\n', manifest.Layers!.SelectMany(layer => ConfigFiles(layer.Digest)));
        return new ImageConfig(image.Digest, labels, environment);
    }

    /// <returns>Null when the layer does not have the file, or its format cannot be read (zstd).</returns>
    private string? ReadText(string layer, string path) => Search(layer, (name, content) =>
    {
        if (name != path || content is null) return null;
        using var text = new StreamReader(content);
        return text.ReadToEnd();
    });

    private List<string> ConfigFiles(string layer)
    {
        const string folder = "config/";
        var files = new List<string>();
        Search(layer, (name, _) =>
        {
            if (name.StartsWith(folder, StringComparison.Ordinal)) files.Add(name[folder.Length..]);
            return null;
        });
        return files;
    }

    /// <returns>The first text that is found in an entry of the layer.</returns>
    private string? Search(string layer, Func<string, Stream?, string?> find)
    {
        try
        {
            using var file = File.OpenRead(store.Blobs.PathOf(layer));
            var isGzip = file.ReadByte() == 0x1f && file.ReadByte() == 0x8b;
            file.Position = 0;
            using var archive = new TarReader(isGzip ? new GZipStream(file, CompressionMode.Decompress) : file);
            while (archive.GetNextEntry() is { } entry)
            {
                if (find(entry.Name.TrimStart('.', '/'), entry.DataStream) is { } found) return found;
            }
            return null;
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException)
        {
            return null;
        }
    }

    /// <summary>An image's name as a task definition has it: <c>[host/]path[:tag][@digest]</c>.</summary>
    [GeneratedRegex(
        @"^((?<host>[^/]*[.:][^/]*|localhost)/)?(?<path>[a-z0-9]+([._/-]+[a-z0-9]+)*)"
            + @"(:(?<tag>[\w.-]+))?(@(?<digest>sha256:[0-9a-f]{64}))?\z")]
    private static partial Regex Reference { get; }
}
