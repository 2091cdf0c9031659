using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Balancer;
using Quorum.Base.Stack.Costs;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Features.History;
using Quorum.Features.Snapshots;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Pipeline.Plan;

/// <summary>
/// Gathers the data for a plan by comparing the checkout with an earlier plan, which is assumed to be deployed. AWS is not queried, even by
/// the safety checks.
/// </summary>
internal sealed class PlanComparison(QuorumSettings settings, PlannedCheckout checkout, EarlierCluster before)
{
    private readonly KeptPlan _earlier = before.Plan;
    private readonly Manifest? _earlierManifest = before.Plan.Manifest is { } stored ? Manifest.FromStored(stored) : null;

    public async Task<PlanFacts> ReadAsync(CancellationToken cancellation)
    {
        var finalSettings = FinalSettings();
        var infra = await InfraPlan.MakeAsync(finalSettings, cancellation, _earlier.Graph.GetRawText());
        infra = await checkout.WithPricesAsync(infra, "--since does not query AWS", cancellation);
        var steps = StackPlan.Between(UnmanagedBlock.RemoveFrom(before.Graph, settings.Infra), infra.Graph);
        var stack = BalancerGuard.WithReplacement(steps, before.Graph, finalSettings.Infra);

        var tag = await checkout.Image.TagAsync(cancellation);
        var currentPlan = await checkout.ToSavedPlanAsync(tag, infra, cancellation);
        var image = tag == _earlier.Tag ? "the image does not change" : $"the image changes, and gets the tag {checkout.Image.Name(tag)}";
        var restarts = Restarts(new(settings, infra.Graph, tag), tag).ToList();
        var roll = restarts switch
        {
            [] => "no slot restarts\n",
            [var only] => $"{only.Slot} restarts\n",
            _ => $"{Words.List(restarts.Select(note => note.Slot))} restart, in an order that depends on the cluster's state\n",
        };

        var declared = checkout.Declarations.ChangesSince(_earlier.Declared, _earlier.Values);
        var governing = checkout.Declarations.GoverningSince(_earlier.Values).ToList();
        var ownPolicies = before.Outputs is null ? [] : OwnPolicies.Between(before.Outputs.SnapshotPlan, settings.Infra.Snapshots);
        var ofSnapshots = ownPolicies.SelectMany(policies => policies.Governing().Values);
        var problems = AllGuards.Problems(new(settings, before, currentPlan, stack, finalSettings)
        {
            MissingPinError = checkout.Image.MissingPinError,
            ImageRetentions = checkout.Image.Source.Retentions,
        });
        return new(infra, image, infra.RenderComparison(), roll, declared.Text)
        {
            Slots = before.PresentSlots,
            Versions = _earlier.Version is null ? [] : [_earlier.Version],
            Restarts = restarts,
            AreRestartsKnown = true,
            RollOutline = restarts.Count > 1 ? ["order: it depends on the cluster's state, and so does the time"] : [],
            ResourceChanges = infra.RenderDiff(),
            Stack = stack,
            ChangesOutputs = infra.ChangesOutputs,
            ChangesDefinitions = declared.HasChanges,
            Kibana = KibanaChange(currentPlan.KibanaTag),
            Removals =
            [
                .. governing.Select(change => Removal.ForRetention(change.Summary, change.Id)),
                .. before.Outputs is null ? [] : Removals.FindInStack(before.Graph, settings.Infra),
                .. DefinitionRemovals(currentPlan)
            ],
            OtherEffects =
            [
                .. PlanEffect.If(_earlier.Release != QuorumRelease.Current, $"be the first deployment with Quorum {QuorumRelease.Current}"),
            ],
            Problems = [.. RetentionGuard.Announce([.. governing, .. ofSnapshots], settings.Consent), .. problems],
            Notes = [.. declared.Notes, .. checkout.RestartNote(restarts is [] ? null : _earlierManifest)],
            ComparisonNote = ComparisonNote(),
            Differences = DifferencesTo(currentPlan),
        };
    }

    private IReadOnlyList<string> DifferencesTo(KeptPlan currentPlan)
    {
        if (_earlierManifest is not { } earlier) return [];

        var next = Manifest.FromStored(currentPlan.Manifest!);
        var cause = currentPlan.Tag == _earlier.Tag ? [] : RestartCause.ExplainNewImage(earlier, next, _earlier.Release);
        return StageException.Few([.. earlier.Describe(next, new ChangeText(settings, _earlier.Commit).Describe), .. cause]);
    }

    private IEnumerable<Removal> DefinitionRemovals(KeptPlan currentPlan)
    {
        var removedIds = (_earlier.Declared ?? []).Keys.Except((currentPlan.Declared ?? []).Keys);
        return removedIds.Select(id => new Removal(id.StartsWith("user ", StringComparison.Ordinal) ? "disable" : "remove", id));
    }

    /// <summary>Returns the cluster's settings as they will be at the end of the deployment, without the slots that it removes.</summary>
    private QuorumSettings FinalSettings()
    {
        if (before.Outputs is null) return settings;

        var released = new Released { Slots = before.LeavingSlots, Allow = settings.Provision.Allow, Settled = true };
        return settings with
        {
            Infra = SlotKeeping.Keep(settings.Infra, before.Outputs, released),
            Provision = settings.Provision with { Allow = [.. released.Allow, .. before.LeavingSlots.Select(DriftGuard.GroupOf)] },
        };
    }

    private IEnumerable<SlotNote> Restarts(SlotRevisions wanted, string tag)
    {
        var hashes = _earlier.Revisions ?? (before.Outputs is null ? [] : new SlotRevisions(settings, before.Graph, _earlier.Tag).Hashes);
        foreach (var (current, next) in before.PresentSlots.Join(wanted.Slots, slot => slot.Name, slot => slot.Name, ValueTuple.Create))
        {
            if (tag != _earlier.Tag)
                yield return new(current.Name, SlotNote.NewImage);
            else if (current.InstanceType != next.InstanceType)
                yield return new(current.Name, SlotNote.NewInstance);
            else if (wanted.HashOf(next) != hashes.GetValueOrDefault(current.Name))
                yield return new(current.Name, SlotNote.NewDefinition);
        }
    }

    private string? KibanaChange(string? tag)
    {
        var changesAddress = before.Outputs?.Kibana?.HasAddressOf(settings.Infra) == false;
        var resizes = before.Outputs?.Kibana is { } kibana && (kibana.MemoryGiB ?? KibanaSize.MinGiB) != settings.Infra.KibanaMemory;
        if (tag is not null && tag == _earlier.KibanaTag && resizes) return $"restarts with {settings.Infra.KibanaMemory} GiB of memory";
        if (tag == _earlier.KibanaTag) return changesAddress ? "restarts, because the address changes" : null;
        if (tag is null) return "removed";

        return _earlier.KibanaTag is null ? "added" : "restarts, because the image changes";
    }

    private string ComparisonNote()
    {
        var plan = _earlier.Commit is null ? "the earlier plan" : $"the plan of commit {Checkout.ShortId(_earlier.Commit)}";
        var basis = $"Compared with {plan}, which is assumed to be deployed. AWS was not queried.";
        return _earlier.Release is not null
            ? basis
            : $"{basis} An older Quorum release created that plan and saved fewer details in it. "
                + "This comparison therefore cannot detect a change of Elasticsearch's version, and may miss some restarts.";
    }
}
