using Quorum.Base.Stack.Costs;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Roll.Proof;
using Quorum.Pipeline.SmokeTestCluster;
using Quorum.Rollout.Reporting;

namespace Quorum.Hosting.Reports;

/// <summary>Everything that people read about one run. What the run did not do is null or empty.</summary>
internal sealed record RunReport
{
    public required string ClusterName { get; init; }

    /// <summary>Nuke profile, e.g. <c>local</c>.</summary>
    public required string Profile { get; init; }

    public required DateTimeOffset At { get; init; }

    /// <summary>In the order in which they ran.</summary>
    public required IReadOnlyList<StageOutcome> Stages { get; init; }

    public RollTimeline? Roll { get; init; }

    public ProofResult? Proof { get; init; }

    public SmokeResult? Smoke { get; init; }

    /// <summary>The cluster before the run; null on the first deployment.</summary>
    public ClusterStatus? Before { get; init; }

    public ClusterStatus? After { get; init; }

    public IReadOnlyList<InfraChange> Infra { get; init; } = [];

    /// <summary>Why the run failed, with the way out; empty on success.</summary>
    public string Failure { get; init; } = "";

    public bool Succeeded => Failure.Length == 0 && Stages.All(stage => stage.Result != StageResult.Failed);

    /// <summary>Outcome in one line.</summary>
    public string Headline => new Headline(this).Text;

    internal RunSubject Subject { get; init; } = new();

    /// <summary>The warnings of all stages. They do not fail the run.</summary>
    internal IReadOnlyList<string> Warnings =>
    [
        .. Stages.SelectMany(stage => stage.Facts).Concat(Subject.Facts)
            .Where(fact => fact.Key == StageOutcome.Warning)
            .Select(fact => fact.Value)
            .Distinct(),
    ];

    /// <summary>What goes or is replaced comes first, and then what holds data or runs a node.</summary>
    internal IEnumerable<InfraChange> InfraByWeight =>
        Infra.OrderBy(change => change.Change is not ("replace" or "delete")).ThenBy(change => PlanTree.Rank(change.Type));

    internal string InfraChanges => Words.Count(Infra.Count, Subject.IsDryRun ? "planned change" : "change");

    /// <summary><see cref="Next"/> as data.</summary>
    internal IEnumerable<RemedyStep> NextSteps =>
        Stages.SelectMany(stage => stage.Next.Steps).DistinctBy(step => step.Text).Where(step => !IsTold(step.Text));

    /// <summary>Whether <see cref="Failure"/> has this text, so that nothing is said twice.</summary>
    public bool IsTold(string text) => Failure.ReplaceLineEndings("\n").Contains(text.ReplaceLineEndings("\n"), StringComparison.Ordinal);
}
