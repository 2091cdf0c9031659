using System.Text.Json;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;

namespace Quorum.Pipeline.Plan;

/// <summary>The cluster that an earlier plan describes.</summary>
internal sealed class EarlierCluster(QuorumSettings settings, KeptPlan earlier)
{
    public KeptPlan Plan => earlier;

    public ResourceGraph Graph { get; } = ResourceGraph.Parse(earlier.Graph.GetRawText());

    public StackIdentity Identity { get; } = new(settings);

    /// <summary>Whether the checkout and the earlier plan describe two separate clusters, each with its own Pulumi stack.</summary>
    public bool IsDifferentCluster => !Identity.BelongsTo(Owner) && !StateLocation.MayEqual(Identity.StateLocation);

    public InfraOutputs? Outputs =>
        field ??= Graph.Outputs.ValueKind == JsonValueKind.Object ? StackSlots.Of(Graph) : null;

    public IReadOnlyList<SlotOutputs> PresentSlots => Outputs?.Slots ?? [];

    public List<string> LeavingSlots =>
        [.. PresentSlots.Select(slot => slot.Name).Except(settings.Infra.Slots.Select(slot => slot.Name))];

    public StackOwner Owner => new(Setting("clusterName"), Setting("accountId"), Setting("region"), HasEcsCluster: true);

    public StateLocation StateLocation => StateLocation.Of(Graph.Stack, Setting("stateBackend"));

    /// <summary>
    /// The running Elasticsearch version, according to the saved plan that was passed to <c>--since</c>. Empty if that plan cannot have
    /// been deployed: on AWS, Deploy refuses a base image that is not pinned to a digest.
    /// </summary>
    public string[] RunningVersions => earlier is { Version: { } version, Unpinned: null } ? [version] : [];

    private string Setting(string key) => Graph.Config.GetValueOrDefault(key, "");
}
