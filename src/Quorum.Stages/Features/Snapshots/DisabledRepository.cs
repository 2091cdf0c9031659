using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots;

/// <summary>
/// Explains how to enable a repository that Elasticsearch has disabled because something else changed its files. Quorum never does that
/// itself, because another cluster may be writing there.
/// </summary>
internal static class DisabledRepository
{
    /// <summary>Checks a repository by listing its snapshots, because even a disabled repository passes its verification.</summary>
    /// <returns>The problem and its remedy, or null if the repository is enabled.</returns>
    public static async Task<string?> ExplainAsync(ElasticsearchClient client, string name, CancellationToken cancellation)
    {
        try
        {
            await client.SnapshotNamesAsync(name, cancellation);
            return null;
        }
        catch (ElasticsearchException failure)
        {
            if (await RemedyAsync(client, name, failure, cancellation) is not { } remedy) throw;

            return $"Elasticsearch has disabled {name}, because something else changed or deleted its files; {string.Join("; ", remedy)}";
        }
    }

    /// <returns>Null if the failure has another cause.</returns>
    public static async Task<Remedy?> RemedyAsync(
        ElasticsearchClient client, string name, ElasticsearchException failure, CancellationToken cancellation)
    {
        if (!failure.Reason.Contains("repository has been disabled", StringComparison.Ordinal)) return null;

        var repository = (await client.RepositoriesAsync(cancellation)).FirstOrDefault(each => each.Name == name);
        if (repository is null) return null;

        var body = JsonSerializer.Serialize(new { type = repository.Type, settings = repository.Settings });
        var register = Superuser.Curl("PUT", $"/_snapshot/{Uri.EscapeDataString(name)}").With("--curl-body", body);
        return $"make sure that no other cluster writes to the files of {name}. "
            + $"If they were deleted by mistake, recover them first: {Advice.Docs("backups")}\n"
            + $"register the repository again with {register}, then run {Advice.Snapshot}";
    }
}
