using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Features.Provisioning;

/// <summary>Says that a profile has no cluster, without hiding what an earlier Destroy has kept of it.</summary>
internal static class KeptResources
{
    /// <summary>Remembers what stays in the embedded AWS. On AWS the stack itself still has it.</summary>
    public static void Note(QuorumSettings settings, DestroyPlan plan) =>
        File.WriteAllLines(FileOf(settings), plan.KeptNames);

    public static StageException NoLocalCluster(QuorumSettings settings)
    {
        var file = FileOf(settings);
        var kept = File.Exists(file) ? File.ReadAllLines(file) : [];
        if (kept.Length == 0)
            return new($"Nothing is provisioned for the profile {settings.Profile} yet.", Advice.ProvisionInfra);

        return new(
            $"The cluster of the profile {settings.Profile} was destroyed. Destroy kept "
                + $"{Words.Count(kept.Length, "resource")}, which on AWS would still cost money: {Words.List(kept)}.",
            WaysOn);
    }

    public static StageException NoClusterInStack(QuorumSettings settings) => new(
        $"The stack {settings.Profile} has no cluster. If Destroy ended it, then the volumes, snapshots and keys "
            + "that it kept still cost money.",
        WaysOn);

    private static Remedy WaysOn =>
        $"{Advice.Deploy} starts the cluster, with the data that was kept\n"
            + $"to delete that data too, see Tear-down in {Advice.Docs("getting-to-aws")}";

    private static string FileOf(QuorumSettings settings) => Path.Combine(settings.LocalFolder, "kept-by-destroy.txt");
}
