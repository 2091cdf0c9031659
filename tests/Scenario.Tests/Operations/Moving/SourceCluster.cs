using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>The source cluster of a move. The lab's nodes can read its snapshots.</summary>
internal abstract class SourceCluster
{
    public const string Bucket = "old-backups";

    /// <summary>Amazon's rollover puts this setting on its indices. Elasticsearch does not know it.</summary>
    public const string AmazonOnlySetting = "index.opendistro.index_state_management.rollover_alias";

    public abstract string Address { get; }

    public abstract PlainClient Client { get; }

    /// <summary>The environment variables with the old cluster's credentials.</summary>
    public RunHooks CredentialHooks { get; } = new();

    /// <summary>The path of <see cref="Bucket"/> on the old cluster's nodes.</summary>
    protected abstract string BucketPath { get; }

    /// <returns>The value of <c>--move-from</c> for the repository.</returns>
    public async Task<string> AddRepositoryAsync(string name)
    {
        var location = $"{BucketPath}/prod/{name}";
        await Client.SendAsync("PUT", $"/_snapshot/{name}", $$$"""{"type":"fs","settings":{"location":"{{{location}}}"}}""");
        return $"{Bucket}/prod/{name}/";
    }

    public Task SnapshotAsync(string repository, string name) =>
        Client.SendAsync("PUT", $"/_snapshot/{repository}/{name}?wait_for_completion=true");
}
