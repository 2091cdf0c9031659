using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>What deploying this checkout would change, compared with the deployment history.</summary>
/// <param name="ContentHash">A hash of the checkout's image tag and node settings.</param>
/// <param name="Rollback">Whether the checkout would reapply changes that were rolled back. Null if no rolled-back changes are on
/// record.</param>
internal sealed record NextDeployment(
    DeploymentRecord Record, Configuration Wanted, Manifest Nodes, string ContentHash, RollbackVerdict? Rollback)
{
    /// <summary>
    /// True if Deploy must not update the nodes, because the checkout still contains the changes that Rollback reverted. <c>--allow
    /// rolled-back</c> overrides this.
    /// </summary>
    public bool IsHeldBack => Rollback is { BlocksNodeUpdates: true } && !IsAllowed;

    /// <summary>The stored secure settings that stay off the nodes, with their versions.</summary>
    public Dictionary<string, long> WithheldSecrets { get; init; } = [];

    /// <summary>
    /// True if running Rollback now would mark this checkout's node configuration as faulty ("rejected"). False if the configuration
    /// already has that mark.
    /// </summary>
    public bool RollbackWouldReject => Record.Deployed.Rejected?.Content != ContentHash
        && Record.Deployed.LastChange?.Revisions is not null
        && Record.Deployed.NextRejection(removesSecrets: false)?.Bad.Content == ContentHash;

    public Advice OverrideAdvice =>
        Wanted.Settings.Consent.CommandWithAllow([Rejection.ConsentName], Advice.Deploy with { OfThisCheckout = true });

    public HeldBackException? Refusal => IsHeldBack ? Rollback!.Refusal(Record.Deployed, OverrideAdvice) : RefusalForEndedRollbacks();

    public IEnumerable<string> Warnings
    {
        get
        {
            if (Record.History.Damage is { } damage) yield return damage;
            if (IsHeldBack) yield break;

            var previouslyRejected = RecordedFacts.ReappliedChanges(Record.History.Rejections).Select(change => $"{change}");
            var reappliedText = Words.List((Rollback?.ReappliedChanges ?? []).Union(previouslyRejected), RollbackVerdict.MaxChangesNamed);
            if (reappliedText != "") yield return $"this deployment reapplies changes that were rolled back: {reappliedText}";

            foreach (var (name, version) in WithheldSecrets)
            {
                var keystore = Advice.To("Keystore").With("--keystore-setting", name);
                yield return $"the secure setting {name} stays off the nodes, because it was rolled back. "
                    + $"To store the same value again, run {keystore.With("--keystore-version", version)}; "
                    + $"to remove it, run {keystore.With("--keystore-remove")}";
            }
        }
    }

    /// <summary>The facts that the deployment history alone provides, without git or the secure settings.</summary>
    public RollbackFacts RecordedFacts => new(Record.Deployed, ContentHash, Nodes) { ManifestOf = Record.History.ManifestOf };

    private bool IsAllowed => Wanted.Settings.Consent.AllowsThisRun(Rejection.ConsentName);

    /// <summary>Compares the checkout with what is deployed. Uses the declared slots, even if they do not exist in AWS yet.</summary>
    /// <param name="tag">The tag of the checkout's image.</param>
    public static Task<NextDeployment> ReadAsync(StageContext context, string tag, CancellationToken cancellation) =>
        ReadAsync(context, tag, [.. PlannedNode.Of(context.Settings.Infra.Slots)], cancellation);

    public static async Task<NextDeployment> ReadAsync(
        StageContext context, string tag, IReadOnlyList<PlannedNode> slots, CancellationToken cancellation)
    {
        var record = await context.Deployed.ReadRecordAsync(cancellation);
        var next = new NextDeployment(
            record, context.Desired, context.Desired.ManifestForNodes(slots), ConfigurationHash.OfNodes(tag, slots), null)
        {
            WithheldSecrets = await context.WithheldSecretsAsync(cancellation),
        };
        if (record.Deployed.Rejected is null) return next;

        var (deployed, history) = record;
        using var pastConfigurations = new PastConfigurations(context.Settings);
        var facts = next.RecordedFacts with
        {
            ManifestOf = part => pastConfigurations.ManifestOf(part, history, earlier => earlier.Nodes),
            StoredSecrets = deployed.RejectedSecrets is { Count: > 0 } ? await context.SecretVersionsAsync(cancellation) : [],
        };
        var verdict = RollbackVerdict.Of(facts);
        var blocked = verdict.BlocksNodeUpdates ? await BlockedSlotChanges.ReadAsync(context, slots, cancellation) : [];
        return next with { Rollback = verdict with { OtherChanges = [.. verdict.OtherChanges, .. blocked] } };
    }

    /// <summary>
    /// Lists the settings and files that the deployment changes, worded as in the History command and with their values. The stack, the
    /// nodes, <c>cluster/</c> and Kibana are each compared with their last recorded deployment, if they have one.
    /// </summary>
    public IReadOnlyList<string> Changes(bool skipsTheStack = false)
    {
        (bool IsDeployed, StepKind Kind, Manifest Next)[] parts =
        [
            (!skipsTheStack, StepKind.Stack, Wanted.Stack),
            (!IsHeldBack, StepKind.Nodes, Nodes),
            (true, StepKind.Definitions, Wanted.Definitions),
            (Wanted.Settings.Kibana, StepKind.Kibana, Wanted.Kibana),
        ];
        var text = new ChangeText(Wanted.Settings, Record.Deployed.Nodes?.Commit?.Id);
        var changes =
            from part in parts
            where part.IsDeployed
            from change in Record.ChangesTo(part.Kind, part.Next) ?? []
            where !change.Item.IsDerived
            select text.Describe(change);
        return StageException.Few([.. changes]);
    }

    /// <summary>A rollback ends with a revert, or when its hotfix appears to be abandoned. Its changes are no safer for that.</summary>
    private HeldBackException? RefusalForEndedRollbacks()
    {
        var returning = Record.History.Rejections.SelectMany(rejection => RollbackVerdict.UncorrectedChanges(RecordedFacts, rejection));
        var lines = string.Concat(returning.Select(change => $"\n  rolled back: {change}").Distinct());
        if (lines == "" || IsAllowed) return null;

        return new(
            $"This checkout was not deployed, because it would bring back changes that were rolled back earlier:{lines}",
            $"in the repository, revert or correct the change that is faulty, then {Advice.Rerun}\n"
                + $"to deploy these changes after all: {OverrideAdvice}");
    }
}
