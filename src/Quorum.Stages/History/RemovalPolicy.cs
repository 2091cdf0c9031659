using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.History;

/// <summary>Decides whether a deployment may undo changes that were deployed from another checkout. Performs no I/O.</summary>
/// <param name="confirm">The cluster's name, if the user has confirmed the removals.</param>
/// <param name="command">The command that an error message tells the user to run again.</param>
internal sealed class RemovalPolicy(QuorumSettings settings, string? confirm, Advice command)
{
    /// <summary>The value of <c>--allow</c> that confirms only the removals from the stack.</summary>
    private const string OnlyTheStack = "stack-removals";

    private Remedy ConfirmRemedy => $"to make the listed changes anyway: {command.With("--confirm", settings.ClusterName)}";

    public static List<Removal> AllOf(IEnumerable<ForeignChanges> parts) =>
        [.. parts.SelectMany(part => part.Removals).DistinctBy(removal => removal.Key)];

    /// <returns>Null when the deployment may begin.</returns>
    public HeldBackException? Refusal(IReadOnlyList<ForeignChanges> parts)
    {
        var unconfirmed = parts.Where(part => part.Removals.Count > 0 && !IsConsented(part)).ToList();
        if (unconfirmed is not [{ Divergence: var divergence }, ..]) return null;

        // List every removal, even if it is already confirmed, so that the user sees everything that --confirm would allow.
        var lines = Removal.Lines(AllOf(parts));
        var consenting = ConfirmRemedy;
        if (parts.Any(part => part.IsClusterUnreadable))
        {
            lines.Add("possibly also remove users, templates or policies (Elasticsearch cannot be queried to check this)");
            if (unconfirmed is [{ IsOfStack: true }])
                consenting = $"to accept the infrastructure changes, but no removals inside Elasticsearch: "
                    + $"{settings.Consent.CommandWithAllow([OnlyTheStack], command)}";
        }

        return new(Message("This checkout was not deployed", divergence, lines), RemedyOf(divergence, consenting));
    }

    /// <summary>Checks <c>cluster/</c> for unconfirmed removals just before it is applied.</summary>
    /// <param name="listed">The keys of the removals listed at the start of the run. A confirmation covers only these.</param>
    public StageException? LateRefusal(IReadOnlyList<ForeignChanges> parts, IReadOnlySet<string> listed)
    {
        if (parts.FirstOrDefault(part => part.IsClusterUnreadable) is { } unreadablePart)
            return NotApplied(
                unreadablePart.Divergence,
                ["possibly remove users, templates or policies (Elasticsearch cannot be queried to check this)"],
                $"to repeat the check once Elasticsearch responds, and deploy this checkout if it removes nothing: {command}");

        var unlisted = parts.FirstOrDefault(part => part.Removals.Exists(removal => !listed.Contains(removal.Key)));
        return unlisted is null ? null : NotApplied(unlisted.Divergence, Removal.Lines(AllOf(parts)), ConfirmRemedy);
    }

    private bool IsConsented(ForeignChanges part)
    {
        var consent = settings.Consent;
        var takesAFile = part.Divergence.NeededConfirmInOlderReleases
            && !part.Removals.Exists(removal => removal.IsOfAccess || removal.IsUndoing);
        var isConfirmed = takesAFile ? consent.Confirms(confirm) : consent.ConfirmsThisRun(confirm);
        return isConfirmed || (part.IsOfStack && consent.AllowsThisRun(OnlyTheStack));
    }

    private static StageException NotApplied(Divergence divergence, List<string> lines, Remedy consenting) =>
        new(Message("cluster/ was not applied", divergence, lines), RemedyOf(divergence, consenting));

    private static string Message(string what, Divergence divergence, List<string> lines) =>
        $"{what}, because {divergence.What}. A deployment from this checkout would:{string.Concat(lines.Select(line => $"\n  {line}"))}";

    private static Remedy RemedyOf(Divergence divergence, Remedy consenting) =>
        divergence.Remedy.Then(consenting).Then($"if you only wanted to start slots that are stopped: {Advice.StartSlots}");
}
