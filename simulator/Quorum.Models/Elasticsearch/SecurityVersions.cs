using System.Globalization;

namespace Quorum.Models.Elasticsearch;

/// <summary>
/// The sequence numbers and primary terms of the security index. They are kept beside its documents, so that a snapshot saves them, and a
/// restore brings them back.
/// </summary>
internal static class SecurityVersions
{
    private const string SequenceNumber = "#seq_no", Term = "#primary_term";

    /// <summary>Returns the documents without their sources.</summary>
    public static IEnumerable<Document> Documents(ClusterState state) => state.Security.Keys
        .Where(id => !id.StartsWith('#'))
        .Select(id => new Document(id, "{}", Version: 1, Read(state, $"{SequenceNumber} {id}"), Read(state, $"{Term} {id}") + 1));

    /// <summary>Numbers a write. Elasticsearch skips an update that leaves a user as it is, but writes a role in any case.</summary>
    public static void Count(ClusterState state, string id, string? document)
    {
        if (document == state.Security.GetValueOrDefault(id) && !id.StartsWith("role-", StringComparison.Ordinal)) return;

        Write(state, SequenceNumber, Read(state, SequenceNumber) + 1);
        foreach (var counter in (string[])[SequenceNumber, Term])
        {
            if (document is null) state.Security.Remove($"{counter} {id}");
            else Write(state, $"{counter} {id}", Read(state, counter));
        }
    }

    /// <summary>A restored index continues with the term after the snapshot's.</summary>
    public static void BeginTerm(ClusterState state) => Write(state, Term, Read(state, Term) + 1);

    private static long Read(ClusterState state, string key) =>
        long.Parse(state.Security.GetValueOrDefault(key, "0"), CultureInfo.InvariantCulture);

    private static void Write(ClusterState state, string key, long value) =>
        state.Security[key] = value.ToString(CultureInfo.InvariantCulture);
}
