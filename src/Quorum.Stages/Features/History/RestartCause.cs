using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Infra;

namespace Quorum.Features.History;

/// <summary>Explains a new image for which the manifests show no change, so that no restart is planned without a cause.</summary>
internal static class RestartCause
{
    /// <returns>One line for a list of changes, or none.</returns>
    public static string[] Of(NextDeployment next)
    {
        if (next.IsHeldBack || next.Record.Deployed.Nodes is not { } nodes || nodes.Content == next.ContentHash) return [];

        return next.Record.History.ManifestOf(nodes)?.ChangesTo(next.Nodes) is [] ? [DescribeReleaseChange(nodes.Release)] : [];
    }

    /// <param name="release">The Quorum release that built the earlier image.</param>
    /// <returns>One line for a list of changes, or none.</returns>
    public static string[] ExplainNewImage(Manifest before, Manifest after, string? release) =>
        before.ChangesTo(after).Exists(change => AffectsImage(change.Item)) ? [] : [DescribeReleaseChange(release)];

    private static bool AffectsImage(Item item) => item.Kind switch
    {
        ItemKind.NodeSetting => true,
        ItemKind.File => item.Name.StartsWith($"{SourceFolders.Nodes}/", StringComparison.Ordinal),
        _ => item == Configuration.PlatformItem
            || item == Configuration.BaseImagePinItem("elasticsearch")
            || item.Name is nameof(QuorumSettings.ElasticsearchVersion) or nameof(QuorumSettings.BaseImage),
    };

    private static string DescribeReleaseChange(string? release) => release is not null && release != QuorumRelease.Current
        ? $"Quorum {release} → {QuorumRelease.Current}"
        : $"{SourceFolders.Nodes} (only comments, formatting, file modes, links or empty folders changed)";
}
