using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>Decides whether a deployment may undo another checkout's changes. Performs no I/O.</summary>
/// <param name="confirm">The cluster's name, if the user has confirmed the removals.</param>
/// <param name="rerunCommand">The command that an error message tells the user to run again.</param>
internal sealed class RemovalPolicy(QuorumSettings settings, string? confirm, Advice rerunCommand)
{
    /// <summary>The value of <c>--allow</c> that confirms only the removals from the stack.</summary>
    private const string AllowStackRemovals = "stack-removals";

    private Remedy ConfirmRemedy => $"to make the listed changes anyway: {rerunCommand.With("--confirm", settings.ClusterName)}";

    public static List<Removal> AllOf(IEnumerable<ForeignChanges> parts) =>
        [.. parts.SelectMany(part => part.Removals).DistinctBy(removal => removal.Key)];

    /// <returns>Null when the deployment may begin.</returns>
    public HeldBackException? Refusal(IReadOnlyList<ForeignChanges> parts)
    {
        var unconfirmed = parts.Where(part => part.Removals.Count > 0 && !IsConsented(part)).ToList();
        if (unconfirmed is not [{ Divergence: var divergence }, ..]) return null;

        // List every removal, even if it is already confirmed, so that the user sees everything that --confirm would allow.
        var lines = Removal.Lines(AllOf(parts));
        var overrideAdvice = ConfirmRemedy;
        if (parts.Any(part => part.IsClusterUnreadable))
        {
            lines.Add("possibly also remove users, templates or policies (Elasticsearch cannot be queried to check this)");
            if (unconfirmed is [{ AffectsStack: true }])
                overrideAdvice = $"to accept the infrastructure changes, but no removals inside Elasticsearch: "
                    + $"{settings.Consent.CommandWithAllow([AllowStackRemovals], rerunCommand)}";
        }

        return new(Message("Deploying is not safe", divergence, lines), RemedyOf(divergence, overrideAdvice));
    }

    /// <summary>Checks <c>cluster/</c> for unconfirmed removals just before it is applied.</summary>
    /// <param name="confirmedKeys">The keys of the removals listed at the start of the run. A confirmation covers only these.</param>
    public StageException? RefusalBeforeApply(IReadOnlyList<ForeignChanges> parts, IReadOnlySet<string> confirmedKeys)
    {
        if (parts.FirstOrDefault(part => part.IsClusterUnreadable) is { } unreadablePart)
            return NotAppliedError(
                unreadablePart.Divergence,
                ["possibly remove users, templates or policies (Elasticsearch cannot be queried to check this)"],
                $"to repeat the check once Elasticsearch responds, and deploy this checkout if it removes nothing: {rerunCommand}");

        var unconfirmedPart = parts.FirstOrDefault(part => part.Removals.Exists(removal => !confirmedKeys.Contains(removal.Key)));
        return unconfirmedPart is null ? null : NotAppliedError(unconfirmedPart.Divergence, Removal.Lines(AllOf(parts)), ConfirmRemedy);
    }

    private bool IsConsented(ForeignChanges part) =>
        settings.Consent.Confirms(confirm) || (part.AffectsStack && settings.Consent.AllowsThisRun(AllowStackRemovals));

    private static StageException NotAppliedError(Divergence divergence, List<string> lines, Remedy overrideAdvice) =>
        new(Message("cluster/ was not applied", divergence, lines), RemedyOf(divergence, overrideAdvice));

    private static string Message(string what, Divergence divergence, List<string> lines) =>
        $"{what}, because {divergence.What}. A deployment from this checkout would:{string.Concat(lines.Select(line => $"\n  {line}"))}";

    private static Remedy RemedyOf(Divergence divergence, Remedy overrideAdvice) =>
        divergence.Remedy.Then(overrideAdvice).Then($"if you only wanted to start slots that are stopped: {Advice.StartSlots}");
}
