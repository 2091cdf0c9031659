using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.History;

/// <summary>Decides whether a deployment may make the foreign changes that were read. It reads nothing itself.</summary>
/// <param name="confirm">The cluster's name, if the person means the removals.</param>
/// <param name="command">The command that the advice repeats.</param>
internal sealed class RemovalJudge(QuorumSettings settings, string? confirm, Advice command)
{
    /// <summary>With this name, <c>--allow</c> consents to the removals of the stack, and to no others.</summary>
    private const string OnlyTheStack = "stack-removals";

    private Remedy Confirming => $"if you mean it: {command.With("--confirm", settings.ClusterName)}";

    public static List<Removal> AllOf(IEnumerable<ForeignChanges> parts) =>
        [.. parts.SelectMany(part => part.Removals).DistinctBy(removal => removal.Key)];

    /// <returns>Null when the deployment may begin.</returns>
    public HeldBackException? Refusal(IReadOnlyList<ForeignChanges> parts)
    {
        var asking = parts.Where(part => part.Removals.Count > 0 && !IsConsented(part)).ToList();
        if (asking is not [{ Gap: var gap }, ..]) return null;

        // A consent is for all that the refusal lists, so it lists what has a consent too.
        var lines = Removal.Lines(AllOf(parts));
        var consenting = Confirming;
        if (parts.Any(part => part.IsUnread))
        {
            lines.Add("perhaps remove more: cluster/ cannot be compared now, and is asked about when it can");
            if (asking is [{ IsOfStack: true }]) consenting = $"if you mean the rest: {settings.Consent.Allowing([OnlyTheStack], command)}";
        }

        return new(Message("Nothing was removed", gap, lines), RemedyOf(gap, consenting));
    }

    /// <summary>Judges <c>cluster/</c> right before it is applied.</summary>
    /// <param name="listed">The keys of the removals that the run has listed at its start. A consent covers no others.</param>
    public StageException? LateRefusal(IReadOnlyList<ForeignChanges> parts, IReadOnlySet<string> listed)
    {
        if (parts.FirstOrDefault(part => part.IsUnread) is { } unread)
            return NotApplied(unread.Gap, ["perhaps remove definitions, which cannot be read"], $"when it answers: {command}");

        var unlisted = parts.FirstOrDefault(part => part.Removals.Exists(removal => !listed.Contains(removal.Key)));
        return unlisted is null ? null : NotApplied(unlisted.Gap, Removal.Lines(AllOf(parts)), Confirming);
    }

    private bool IsConsented(ForeignChanges part)
    {
        var consent = settings.Consent;
        var takesAFile = part.Gap.WasAskedBefore && !part.Removals.Exists(removal => removal.IsOfAccess || removal.IsUndoing);
        var isConfirmed = takesAFile ? consent.Confirms(confirm) : consent.ConfirmsThisRun(confirm);
        return isConfirmed || (part.IsOfStack && consent.AllowsThisRun(OnlyTheStack));
    }

    private static StageException NotApplied(Gap gap, List<string> lines, Remedy consenting) =>
        new(Message("cluster/ was not applied", gap, lines), RemedyOf(gap, consenting));

    private static string Message(string what, Gap gap, List<string> lines) =>
        $"{what}, because {gap.What}. From here, a deployment would:{string.Concat(lines.Select(line => $"\n  {line}"))}";

    private static Remedy RemedyOf(Gap gap, Remedy consenting) =>
        gap.Remedy.Then(consenting).Then($"to only start stopped slots: {Advice.StartSlots}");
}
