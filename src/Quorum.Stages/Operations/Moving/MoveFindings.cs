using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>The problems and warnings that MoveIn finds before it restores any index. A dry run finds the same ones.</summary>
/// <param name="Obstacles">The problems that block every MoveIn run, not only the final run.</param>
internal sealed record MoveFindings(List<Obstacle> Obstacles)
{
    /// <summary>The problems that block the final MoveIn run and make a dry run fail. Other runs report them as warnings.</summary>
    public List<Obstacle> LastRoundProblems { get; private init; } = [];

    /// <summary>Warnings about what will be missing or different for clients on this cluster.</summary>
    public List<string> Limitations { get; private init; } = [];

    public HashSet<string> UnknownSettings { get; private init; } = [];

    public static async Task<MoveFindings> ReadAsync(
        MovePlan plan, ElasticsearchClient client, OldCluster? oldCluster, ArtifactStore artifacts, CancellationToken cancellation)
    {
        var obstacles = new RoundObstacles(plan).Find();
        if (plan.OldCluster is not { } old) return new(obstacles);

        var originals = plan.Originals;
        var definitions = new MissingDefinitions(client, artifacts, cancellation);
        await definitions.CompareAsync(oldCluster!);
        await definitions.CheckAsync(originals.Select(index => index.Settings));

        var compatibility = new NodeCompatibility(client, cancellation);
        var unknownSettings = await compatibility.UnknownSettingsAsync(originals);
        var changed = originals.Where(index => !HasSameDefinitionHere(index.Name));
        obstacles.AddRange((await Concurrently.SelectAsync(changed, compatibility.CheckImageAsync, cancellation)).OfType<Obstacle>());

        var aliasFilterObstacles = (await compatibility.CheckAliasFiltersAsync(originals))
            .Where(obstacle => !plan.Request.ExcludesAlias(obstacle.Index));
        return new([.. obstacles, .. definitions.Obstacles])
        {
            LastRoundProblems = [.. new LastRoundObstacles(plan, old).Find(), .. aliasFilterObstacles, .. definitions.LastRoundObstacles],
            Limitations = [.. PlanText.Limitations(plan, old, unknownSettings), .. definitions.Warnings],
            UnknownSettings = unknownSettings,
        };

        bool HasSameDefinitionHere(string index) =>
            plan.DiffOf(index) is { MappingsDiffer: false } diff && diff.Settings.All(setting => unknownSettings.Contains(setting.Key));
    }
}
