using System.Text.Json;
using Quorum.Clients.Aws;
using Quorum.Clients.Git;
using Quorum.Cluster.Deployments;
using Quorum.Cluster.Slots;
using Quorum.Foundation;
using Quorum.History;
using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Provisioning.Plan;
using Quorum.Rollout;
using Quorum.Rollout.Reshaping;
using Quorum.Settings;
using Quorum.Stack;
using Quorum.Stack.Balancer;
using Quorum.Stack.Engines;
using Quorum.Stack.Graph;
using Quorum.Status;

namespace Quorum.Deploy.Planning;

/// <summary>
/// Gathers the facts of a plan from an earlier plan, which is taken as deployed. It asks no account: the guards of a
/// deployment get what they need from that plan.
/// </summary>
internal sealed class PlanComparison(QuorumSettings settings, PlannedCheckout checkout, KeptPlan earlier)
{
    private readonly ResourceGraph _before = ResourceGraph.Parse(earlier.Graph.GetRawText());
    private readonly StackPlace _place = new(settings);

    /// <summary>The settings name another cluster in another stack, which leaves the earlier one alone.</summary>
    public bool IsOfAnotherCluster => !_place.IsOf(Owner) && !Home.MayBe(_place.Home);

    private InfraOutputs? Present =>
        field ??= _before.Outputs.ValueKind == JsonValueKind.Object ? StackSlots.Of(_before) : null;

    private IReadOnlyList<SlotOutputs> PresentSlots => Present?.Slots ?? [];

    private List<string> Leaving =>
        [.. PresentSlots.Select(slot => slot.Name).Except(settings.Infra.Slots.Select(slot => slot.Name))];

    private StackOwner Owner => new(Setting("clusterName"), Setting("accountId"), Setting("region"), HasEcsCluster: true);

    private StackHome Home => StackHome.Of(_before.Stack, Setting("stateBackend"));

    /// <summary>An account takes no image without a pin, so the version of such a plan has never run.</summary>
    private string[] Running => earlier is { Version: { } version, Unpinned: null } ? [version] : [];

    public async Task<PlanFacts> ReadAsync(CancellationToken cancellation)
    {
        var final = FinalSettings();
        var infra = await InfraPlan.MakeAsync(final, cancellation, earlier.Graph.GetRawText());
        infra = await checkout.PricedAsync(infra, "--since asks no account", cancellation);
        var stack = BalancerGuard.WithReplacement(StackPlan.Between(_before, infra.Graph), _before, final.Infra);

        var tag = await checkout.Image.TagAsync(cancellation);
        var kept = await checkout.KeepAsync(tag, infra, cancellation);
        var image = tag == earlier.Tag ? "the same as before" : $"it changes, and gets the tag {checkout.Image.Name(tag)}";
        var restarts = Restarts(new(settings, infra.Graph, tag), tag).ToList();
        var roll = restarts is []
            ? "no slot restarts\n"
            : $"{Words.List(restarts.Select(note => note.Slot))} restart, in an order that only the cluster can tell\n";

        // A pull request is not to blame for a pin that its base lacks too, as that of a new repository does.
        var lackedThePin = kept.Unpinned is not null && (kept.Unpinned == earlier.Unpinned || tag == earlier.Tag);
        var missingPin = checkout.MissingPin;
        return new(infra, image, infra.RenderComparison(), roll, checkout.Declarations.Since(earlier.Declared, earlier.Values))
        {
            Slots = PresentSlots,
            Versions = earlier.Version is null ? [] : [earlier.Version],
            Restarts = restarts,
            Stack = stack,
            ChangesOutputs = infra.ChangesOutputs,
            ChangesDeclared = checkout.Declarations.DiffersFrom(earlier.Declared),
            Kibana = KibanaChange(kept.KibanaTag),
            Removals = [.. Present is null ? [] : Removals.OfStack(_before, settings.Infra), .. OfDefinitions(kept)],
            Others = [.. PlanEffect.If(earlier.Release != QuorumRelease.Own, $"apply what is new in Quorum {QuorumRelease.Own}")],
            Refusal = Refusal(stack, final, lackedThePin ? null : missingPin),
            Warnings = lackedThePin ? [$"As before this change, Deploy is refused: {missingPin}"] : [],
            Basis = Basis(),
            Differences = earlier.Manifest is null
                ? []
                : StageException.Few([.. Manifest.FromStored(earlier.Manifest).Describe(Manifest.FromStored(kept.Manifest!))]),
        };
    }

    private IEnumerable<Removal> OfDefinitions(KeptPlan now)
    {
        var cuts = checkout.Declarations.CutsSince(earlier.Values).Select(cut => new Removal(cut) { IsCut = true });
        var gone = (earlier.Declared ?? []).Keys.Except((now.Declared ?? []).Keys);
        return cuts.Concat(gone.Select(id => new Removal(id.StartsWith("user ", StringComparison.Ordinal) ? "disable" : "remove", id)));
    }

    /// <summary>Returns the settings of the stack's last update, when the leaving slots are empty.</summary>
    private QuorumSettings FinalSettings()
    {
        if (Present is null) return settings;

        var released = new Released { Slots = Leaving, Allow = settings.Provision.Allow, Settled = true };
        return settings with
        {
            Infra = SlotKeeping.Keep(settings.Infra, Present, released),
            Provision = settings.Provision with { Allow = [.. released.Allow, .. Leaving.Select(DriftGuard.GroupOf)] },
        };
    }

    private IEnumerable<SlotNote> Restarts(SlotRevisions wanted, string tag)
    {
        var before = earlier.Revisions ?? (Present is null ? [] : new SlotRevisions(settings, _before, earlier.Tag).Hashes);
        foreach (var (now, next) in PresentSlots.Join(wanted.Slots, slot => slot.Name, slot => slot.Name, ValueTuple.Create))
        {
            if (tag != earlier.Tag)
                yield return new(now.Name, SlotNote.NewImage);
            else if (now.InstanceType != next.InstanceType)
                yield return new(now.Name, SlotNote.NewInstance);
            else if (wanted.HashOf(next) != before.GetValueOrDefault(now.Name))
                yield return new(now.Name, SlotNote.NewDefinition);
        }
    }

    private StageException? Refusal(StackPlan stack, QuorumSettings final, StageException? missingPin)
    {
        var obstacles = new Obstacles();
        obstacles.Ask(() => _place.RequireSameCluster(Owner));
        if (settings.Cloud == CloudKind.Aws) obstacles.Ask(() => _place.RequireSameHome(Home));

        // In another place every resource differs, and saying so would hide the cause.
        if (obstacles.Refusal is null) obstacles.Ask(() => RequireSafe(stack, final));

        obstacles.Ask(RequireVersionStep);
        obstacles.Add(missingPin);
        obstacles.Add(VersionWithShape());
        if (Present is not null) obstacles.Ask(() => SlotKeeping.Keep(settings.Infra, Present, new()));
        if (earlier.Security == "on") obstacles.Ask(checkout.RequireTlsToStay);
        return obstacles.Refusal is { } refusal ? ForAPullRequest(refusal) : null;
    }

    /// <summary>Asks the guards of ProvisionInfra in its order, so that no flag is advised that would not help.</summary>
    private void RequireSafe(StackPlan stack, QuorumSettings final)
    {
        var change = new SlotChange(settings.Infra, VolumeSizes(), DriftGuard.SlotsLosingData(stack.Steps));
        change.RequireNoSmallerVolume();

        var voters = PresentSlots.Where(slot => slot.MasterEligible).Select(slot => slot.Name).ToList();
        if (voters.Count > 0) change.RequireQuorum(voters, voters.Count);

        UpdateGuards.Require(stack, _before, final);
    }

    private void RequireVersionStep()
    {
        var (known, wanted) = (settings.KnownVersions, settings.ElasticsearchVersion);
        known.Require(Running, wanted, settings.AllowVersions);
        if (Running is not [var running]) return;

        var neverStarts = known.AgainstStep(ElasticsearchVersion.Parse(running), ElasticsearchVersion.Parse(wanted))
            .Where(problem => problem.NeverStarts)
            .Select(problem => new Finding(problem.Name, $"{running} → {wanted}: {problem.Text}", problem.WayOut))
            .ToList();
        if (neverStarts.Count > 0) throw ShapeChange.Refusal(RollPreview.NoRollTakesIt, neverStarts);
    }

    /// <summary>Nobody can add a flag to the check of a pull request.</summary>
    private StageException ForAPullRequest(StageException refusal)
    {
        if (!refusal.WayOut.Contains("--allow", StringComparison.Ordinal)) return refusal;
        if (BalancerGuard.HasStopped(refusal)) return refusal;

        var profile = ParameterFile.NameOf(settings.Profile);
        Remedy inTheProfile = $"a pull request gives such names in {profile}: as allow= in InfraOptions, or as AllowVersions";
        return new(refusal.Message, refusal.Remedy.Then(inTheProfile), refusal);
    }

    private StageException? VersionWithShape()
    {
        var otherRoles =
            from now in PresentSlots
            join next in settings.Infra.Slots on now.Name equals next.Name
            where RoleChanges.Differ(Roles.Parse(now.Roles), Roles.Parse(next.Roles))
            select now.Name;
        var reshaped = Words.List(Leaving.Concat(otherRoles));
        if (reshaped == "" || Running is not [var running] || running == settings.ElasticsearchVersion) return null;

        var finding = Refusals.VersionAndShape(running, settings.ElasticsearchVersion, reshaped);
        return ShapeChange.Refusal(ShapeChange.Unfit, [finding]);
    }

    private Dictionary<string, int> VolumeSizes() => _before.OfType(AwsTypes.Volume)
        .GroupBy(volume => volume.Tag(TaggedInstances.SlotTag) ?? "", volume => volume.Number("size") ?? 0)
        .ToDictionary(slot => slot.Key, slot => slot.Max());

    private string? KibanaChange(string? tag)
    {
        var moves = Present?.Kibana?.HasAddressOf(settings.Infra) == false;
        var resizes = Present?.Kibana is { } kibana && (kibana.MemoryGiB ?? KibanaSize.LeastGiB) != settings.Infra.KibanaMemory;
        if (tag is not null && tag == earlier.KibanaTag && resizes) return $"a new task, with {settings.Infra.KibanaMemory} GiB";
        if (tag == earlier.KibanaTag) return moves ? "a new task, for another address" : null;
        if (tag is null) return "removed";

        return earlier.KibanaTag is null ? "added" : "a new task, for another image";
    }

    private string Basis()
    {
        var plan = earlier.Commit is null ? "the earlier plan" : $"the plan of {Checkout.Short(earlier.Commit)}";
        var basis = $"Compared with {plan}, which is taken as deployed. No account was asked.";
        return earlier.Release is not null
            ? basis
            : $"{basis} An older release made that plan, so Elasticsearch's version and some restarts are not compared.";
    }

    private string Setting(string key) => _before.Config.GetValueOrDefault(key, "");
}
