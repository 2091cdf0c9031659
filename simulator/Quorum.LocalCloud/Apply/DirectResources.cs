using System.Text.Json;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Apply;

/// <summary>Stores the buckets, keys and aliases that were created through S3's and KMS's own APIs, and not by a stack.</summary>
internal sealed class DirectResources(World world) : IStatePart
{
    public static readonly string[] BlockSettings = ["BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets"];

    private Contents _all = new([], [], []);

    public string Name => "direct-resources";

    public List<DirectBucket> Buckets => _all.Buckets;

    public List<DirectKey> Keys => _all.Keys;

    /// <summary>The id of each alias's key.</summary>
    public Dictionary<string, string> Aliases => _all.Aliases;

    /// <summary>How long KMS takes to find a new key. Tests raise it, because KMS is eventually consistent.</summary>
    public TimeSpan KeyDelay { get; set; }

    /// <summary>Returns the settings of any bucket's public access block that are on. A new bucket has all of them.</summary>
    /// <returns>Null if the block was deleted.</returns>
    public string[]? PublicAccessBlockOf(string bucket) => _all.ChangedBlocks.GetValueOrDefault(bucket, BlockSettings);

    /// <param name="enabled">Null deletes the block.</param>
    public void SetPublicAccessBlock(string bucket, string[]? enabled)
    {
        if (enabled?.Length == BlockSettings.Length) _all.ChangedBlocks.Remove(bucket);
        else _all.ChangedBlocks[bucket] = enabled;
        Changed();
    }

    public void Changed() => world.State.Changed(Name);

    public void Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, _all);

    public void Read(JsonElement json) => _all = json.Deserialize<Contents>() ?? throw new JsonException("it is empty");

    private sealed record Contents(List<DirectBucket> Buckets, List<DirectKey> Keys, Dictionary<string, string> Aliases)
    {
        public Dictionary<string, string[]?> ChangedBlocks { get; init; } = [];
    }
}

/// <param name="Owner">Only tests add a bucket of another account.</param>
internal sealed record DirectBucket(string Name, string Region, Dictionary<string, string> Tags, string Owner = World.Account)
{
    public string? Versioning { get; set; }

    public string? Policy { get; set; }
}

internal sealed record DirectKey(string Id, string Description, Dictionary<string, string> Tags, DateTimeOffset Created)
{
    public string State { get; set; } = "Enabled";
}
