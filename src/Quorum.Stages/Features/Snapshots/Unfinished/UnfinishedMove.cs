using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Input.Settings;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots.Unfinished;

/// <summary>
/// An unfinished migration from another cluster. Quorum recognizes it by an index setting that MoveIn keeps on each copied index until the
/// migration ends. Restoring a backup that was taken during the migration brings the setting back, so the migration then appears unfinished
/// again.
/// </summary>
/// <param name="AsOf">The start time of the newest snapshot that any of the indices was restored from.</param>
internal sealed record UnfinishedMove(IReadOnlyList<string> Indices, DateTimeOffset AsOf)
{
    public const string GiveUpOption = "--move-give-up", Delete = "delete", Keep = "keep";

    /// <returns>Null when none of the indices belongs to an unfinished move.</returns>
    public static UnfinishedMove? FindIn(IEnumerable<IndexSettings> indices)
    {
        var copies = indices.Where(index => RestoreSelection.IsUserData(index.Name) && MoveMark.Of(index) is not null).ToList();
        if (copies.Count == 0) return null;

        var newest = copies.Max(index => MoveMark.Of(index)!.SnapshotStartMillis);
        return new([.. copies.Select(index => index.Name)], DateTimeOffset.FromUnixTimeMilliseconds(newest));
    }

    /// <param name="indices">An empty list selects all copied indices.</param>
    public static Advice DeleteAdvice(IReadOnlyList<string> indices) => GiveUpAdvice(Delete, indices);

    /// <inheritdoc cref="DeleteAdvice"/>
    public static Advice KeepAdvice(IReadOnlyList<string> indices) => GiveUpAdvice(Keep, indices);

    public override string ToString() => $"{Words.ShortList(Indices)} (copied from a snapshot taken {Durations.Day(AsOf)})";

    private static Advice GiveUpAdvice(string mode, IReadOnlyList<string> indices)
    {
        var command = Advice.To("MoveIn").With(GiveUpOption, mode);
        return indices.Count == 0 ? command : command.With("--move-indices", JoinedNames.Join(indices));
    }
}
