using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>The cluster and the stack that the settings specify. Each cluster has exactly one stack, and vice versa.</summary>
internal sealed class StackIdentity(QuorumSettings settings)
{
    public StateLocation StateLocation { get; } = StateLocation.Of(settings);

    public string Cluster => Describe(settings.ClusterName, settings.AccountId, settings.Region);

    private string ProfileFile => ParameterFile.NameOf(settings.Profile);

    public bool BelongsTo(StackOwner owner) => Describe(owner) == Cluster;

    /// <param name="owner">The cluster that the stack's resources belong to.</param>
    public WrongStackException? RefusalOfOtherCluster(StackOwner owner)
    {
        if (BelongsTo(owner)) return null;

        return new(
            $"The {StateLocation} belongs to the cluster {Describe(owner)}, not to {Cluster}.",
            $"to deploy a separate cluster, set \"stateBackend\" in {ProfileFile} to a folder that no other repository uses\n"
                + "if you meant the cluster that this stack belongs to, correct ClusterName, DeployAccount and DeployRegion");
    }

    /// <param name="recordedLocation">The location of this cluster's Pulumi state according to SSM, or null if unknown.</param>
    public WrongStackException? RefusalOfOtherLocation(StateLocation? recordedLocation)
    {
        if (recordedLocation?.MayEqual(StateLocation) != false) return null;

        return WrongBackendError(
            $"The cluster {Cluster} has its state in the {recordedLocation}, not in the {StateLocation}, which these settings select.");
    }

    public WrongStackException WrongBackendError(string message) => new(
        message,
        $"correct stateBackend in {ProfileFile}, and use the profile that the cluster was deployed with\n"
            + "if you mean a new cluster, give it another ClusterName\n"
            + $"if the state was lost or moved, see {Advice.Docs("lost-state")}");

    private string Describe(StackOwner owner) =>
        Describe(owner.Cluster, owner.Account ?? settings.AccountId, owner.Region ?? settings.Region);

    private static string Describe(string cluster, string account, string region) => $"{cluster} (account {account}, {region})";
}
