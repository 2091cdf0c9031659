using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Graph;

/// <summary>Limits an embedded AWS to one cluster, because a second cluster would get the same instances and volumes.</summary>
internal static class LocalClusterName
{
    /// <summary>Returns a copy of the settings whose ClusterName is that of the existing local cluster, if there is one.</summary>
    public static QuorumSettings Adopt(QuorumSettings settings) =>
        AppliedGraph.ClusterName(settings) is { } existingName ? settings with { ClusterName = existingName } : settings;

    /// <exception cref="StageException">The profile's embedded AWS has a cluster with a different name.</exception>
    public static void Require(QuorumSettings settings)
    {
        var wanted = settings.ClusterName;
        var existingName = AppliedGraph.ClusterName(settings);
        if (existingName is null || existingName == wanted) return;

        var profile = $"local-{wanted}";
        throw new StageException(
            $"The profile \"{settings.Profile}\" already has the cluster {existingName}, not {wanted}. "
                + "Each local cluster needs its own profile.",
            $$"""to run both clusters, create a profile: echo '{ "ClusterName": "{{wanted}}" }' > {{ParameterFile.NameOf(profile)}}"""
                + $"\nthen: {Advice.Deploy.With("--profile", profile)}"
                + $"\nor, if you mean {existingName}: {Advice.Rerun.With("--cluster-name", existingName)}");
    }
}
