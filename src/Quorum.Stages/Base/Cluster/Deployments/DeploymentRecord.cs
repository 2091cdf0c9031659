namespace Quorum.Base.Cluster.Deployments;

/// <summary>What is deployed to a cluster now, and the history from which that was derived.</summary>
internal sealed record DeploymentRecord(Deployed Deployed, DeploymentHistory History)
{
    /// <summary>
    /// Lists what deploying a manifest would change in one part of the cluster. After an unfinished change, the part may have the old or
    /// the new values, so the manifest is compared with both.
    /// </summary>
    /// <returns>Null if the part's present settings and files are unknown.</returns>
    public List<Difference>? ChangesTo(StepKind kind, Manifest wanted)
    {
        var attempts = kind == StepKind.Nodes && Deployed.IsPartlyRolled ? Deployed.LastChange!.Attempts : [];
        string?[] ids =
            [Deployed.Unconfirmed.GetValueOrDefault(kind), Deployed.ManifestOf(kind), .. attempts.Select(attempt => attempt.Manifest)];
        var possibleManifests = ids.Select(History.ManifestById).OfType<Manifest>().ToList();
        if (possibleManifests is []) return null;

        var changes = possibleManifests.SelectMany(present => kind switch
        {
            StepKind.Nodes => NodeItems.ReversibleChanges(present, wanted),
            StepKind.Slots => NodeItems.ShapeChanges(present, wanted),
            _ => present.ChangesTo(wanted),
        });
        return [.. changes.DistinctBy(change => change.Item)];
    }

    /// <summary>Lists the changes to the stack, <c>cluster/</c> and Kibana since they had the given manifests.</summary>
    /// <returns>Null if the history does not have those manifests.</returns>
    public List<Difference>? NonNodeChangesSince(IReadOnlyList<string> baseline)
    {
        if (MergeManifests(baseline) is not { } before || MergeManifests(Deployed.NonNodeManifests) is not { } current) return null;

        return before.ChangesTo(current).FindAll(change => !NodeItems.IsAppliedByTheNodes(change.Item));
    }

    private Manifest? MergeManifests(IReadOnlyList<string> ids)
    {
        var manifests = ids.Select(History.ManifestById).OfType<Manifest>().ToArray();
        return ids.Count > 0 && manifests.Length == ids.Count ? Manifest.Join(manifests) : null;
    }
}
