using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots.Unfinished;

namespace Quorum.Features.Declarations.Indices;

/// <summary>What Quorum knows of a declared index. docs/reference/records.md describes the fields.</summary>
/// <param name="Index">The index that has the alias. For a plain index, it is the declared name itself.</param>
internal sealed record IndexRecord(string Index)
{
    /// <summary>Identifies the index, because a restore keeps this date but not the UUID. It is 0 until the index exists.</summary>
    public long CreationDate { get; init; }

    /// <summary>A time at which the index had the alias, by the nodes' clock. An earlier snapshot may have only a part of it.</summary>
    public DateTimeOffset Since { get; init; }

    public bool IsCreatedByQuorum { get; init; }

    /// <summary>True while the index is about to be created or replaced, so that its absence is no loss.</summary>
    public bool IsPending { get; init; }

    /// <summary>The highest number that Quorum has given an index of this alias. A snapshot may have any earlier name.</summary>
    public int LastNumber { get; init; }

    /// <summary>Is part of a rebuild's consent, so that a job which resumes a deployment does not repeat a rebuild that failed.</summary>
    public int FailedRebuilds { get; init; }

    /// <summary>The result of <see cref="IndexDiff.MarksOf"/> for the file that was applied last.</summary>
    public Dictionary<string, string> Declared { get; init; } = [];

    public RebuildRecord? Rebuild { get; init; }

    /// <summary>Returns whether the name is the alias with a number, such as <c>books-2</c> or <c>books_v2</c>.</summary>
    public static bool IsVersionOf(string alias, string name) =>
        name.StartsWith(alias, StringComparison.Ordinal) && Regex.IsMatch(name.AsSpan(alias.Length), @"\A[-_.]v?[0-9]+\z");

    public bool IsOf(IndexSettings index) => index.Name == Index && RestoreRecord.CreationOf(index) == CreationDate;

    /// <summary>Returns the record for an index that has the alias now.</summary>
    public IndexRecord HeldBy(IndexSettings index, DateTimeOffset now) => this with
    {
        Index = index.Name,
        CreationDate = RestoreRecord.CreationOf(index),
        Since = IsOf(index) ? Since : now,
        IsCreatedByQuorum = IsCreatedByQuorum && index.Name == Index,
        IsPending = false,
    };
}

/// <summary>An unfinished rebuild.</summary>
/// <param name="SetsBlock">False if the source was blocked for writes before.</param>
/// <param name="TargetUuid">Null until the target exists. Nothing is copied before it is recorded.</param>
internal sealed record RebuildRecord(string Source, string Target, bool SetsBlock = false, string? TargetUuid = null);
