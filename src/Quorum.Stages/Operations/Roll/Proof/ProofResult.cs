using System.Globalization;
using System.Text.Json.Serialization;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reporting;

namespace Quorum.Operations.Roll.Proof;

/// <summary>What a proof found.</summary>
internal sealed record ProofResult(DateTimeOffset Started, DateTimeOffset Ended, int Acknowledged, int Failed, int Unknown, int Reads)
{
    /// <summary>Number of copies that were read, over all of the proof's indices.</summary>
    public int Copies { get; init; }

    /// <summary>Acknowledged ids found on no copy.</summary>
    public IReadOnlyList<string> Lost { get; init; } = [];

    /// <summary>Ids that only some copies have, or whose text differs from what was written.</summary>
    public IReadOnlyList<string> Disagreements { get; init; } = [];

    /// <summary>The longest time in which one writer had no acknowledged write; null when there was no writer.</summary>
    public ProofMoment? WorstWrite { get; init; }

    public ProofMoment? WorstRead { get; init; }

    public TimeSpan LongestWriteGap => WorstWrite?.Length ?? TimeSpan.Zero;

    public TimeSpan LongestReadGap => WorstRead?.Length ?? TimeSpan.Zero;

    public IReadOnlyList<HealthSpan> Health { get; init; } = [];

    public IReadOnlyList<HealthSpan> Red => [.. Health.Where(span => span.Status == HealthStatus.Red)];

    [JsonIgnore]
    public double RedSeconds => Red.Sum(span => (span.To - span.From).TotalSeconds);

    /// <summary>Times in which one client had no answer for a second or more.</summary>
    public IReadOnlyList<TimelineGap> Gaps { get; init; } = [];

    /// <summary>Times in which some node saw a primary that had not started.</summary>
    public IReadOnlyList<ProofMoment> RedMoments { get; init; } = [];

    /// <summary>Largest number of zones with a missing node at one moment, as seen by the nodes.</summary>
    public int MostZonesDown { get; init; }

    /// <summary>Number of answers from single nodes.</summary>
    public int Views { get; init; }

    /// <summary>The time in which no node with a master was heard, so that nothing is known of the health.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal double UnwatchedSeconds { get; set; }

    /// <summary>Requests through the load balancer, each with a connection of its own; null without one.</summary>
    public TriedRequests? AtEndpoint { get; init; }

    /// <summary>Nothing is lost, all copies agree, and enough was checked to say so.</summary>
    [JsonIgnore]
    public bool Proved => Acknowledged > 0 && Copies >= 2 && Lost.Count == 0 && Disagreements.Count == 0;

    /// <summary>What clients and nodes saw meanwhile, good or bad, e.g. <c>one zone down at a time, never red, …</c>.</summary>
    [JsonIgnore]
    public string Seen
    {
        get
        {
            var zones = MostZonesDown switch
            {
                0 => "all nodes stayed in the cluster",
                1 => "one zone down at a time",
                _ => $"{MostZonesDown} ZONES DOWN AT ONCE",
            };
            var where = RedMoments.Count == 0 ? "" : $" ({RedMoments[0].Client})";
            var health = RedSeconds > 0 ? $"RED FOR {RedSeconds:0.0} s{where}"
                : RedMoments.Count > 0 ? $"RED FOR A MOMENT{where}"
                : NotRed;
            var unwatched = UnwatchedSeconds > 0 ? $"HEALTH UNKNOWN FOR {UnwatchedSeconds:0} s; otherwise " : "";
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{unwatched}{zones}, {health}, clients waited at most {LongestWait.TotalSeconds:0.0} s{AtEndpoint}");
        }
    }

    /// <summary>The longest time for which a writer or a reader had no answer.</summary>
    internal TimeSpan LongestWait => LongestReadGap > LongestWriteGap ? LongestReadGap : LongestWriteGap;

    private string NotRed => UnwatchedSeconds > 0 ? "not red" : "never red";

    /// <summary>A roll that fails does not wait until everything was read back.</summary>
    [JsonIgnore]
    public bool IsReadBack => Copies > 0;

    public override string ToString() => $"{Acknowledged} acknowledged writes{ReadBack}{Unacknowledged}; {Seen}";

    private string ReadBack
    {
        get
        {
            if (!IsReadBack) return " were not verified, because the run stopped before it could read them back";

            var lost = Lost.Count == 0 ? "none is lost" : $"{Lost.Count} LOST";
            var differing = Disagreements is [] ? "all copies agree" : $"{Disagreements.Count} DIFFER between copies";
            return $" were read back from {Copies} shard copies: {lost}, {differing}";
        }
    }

    private string Unacknowledged
    {
        get
        {
            var unknown = Unknown == 0 ? "" : $"; {Words.Count(Unknown, "other write")} got no clear response (not counted as lost)";
            var failed = Failed == 0 ? "" : $"; the cluster refused {Words.Count(Failed, "other write")}";
            return unknown + failed;
        }
    }
}

/// <param name="Failed">Refused, cut off, or answered with an error.</param>
internal sealed record TriedRequests(int Answered, int Failed, string? FirstFailure = null)
{
    /// <summary>
    /// The failed requests that got 409, because their document was stored already. When a primary stops, Elasticsearch repeats a write on
    /// the replica, which may have it. No load balancer can prevent that.
    /// </summary>
    internal int Conflicts { get; init; }

    public TriedRequests And(TriedRequests other) =>
        new(Answered + other.Answered, Failed + other.Failed, FirstFailure ?? other.FirstFailure)
        {
            Conflicts = Conflicts + other.Conflicts,
        };

    public override string ToString()
    {
        var first = Failed > 0 ? $" (first: {FirstFailure})" : "";
        var stored = Conflicts > 0
            ? $"; {Conflicts} of the failed requests got 409 because Elasticsearch retried a write that was already stored"
            : "";
        return $", {Failed} of {Answered + Failed} requests through the load balancer failed{first}{stored}";
    }
}

/// <param name="Client">Who noticed: <c>writer 1</c>, or the node and the shards.</param>
/// <param name="Step">What was under way when it began; empty when nothing told.</param>
internal sealed record ProofMoment(string Client, DateTimeOffset At, TimeSpan Length, string Step)
{
    /// <summary>The client's failed tries during the gap.</summary>
    public IReadOnlyList<string> Tries { get; init; } = [];

    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"{Length.TotalSeconds:0.0} s at {At:HH:mm:ss} "
            + $"({Client}{(Step.Length > 0 ? "; " : "")}{Step}){(Tries.Count > 0 ? ": " : "")}{string.Join("; ", Tries)}");
}

/// <summary>Remembers what was under way at each moment of a proof, to explain a gap.</summary>
internal sealed class ProofSteps(IClock clock)
{
    private readonly List<(DateTimeOffset At, string Step)> _steps = [];

    /// <summary>Forwards progress and remembers it.</summary>
    public IProgress<StageProgress> Watch(IProgress<StageProgress> progress) => new SynchronousProgress<StageProgress>(step =>
    {
        lock (_steps) _steps.Add((clock.Now, $"{step.Item}: {step.State}"));
        progress.Report(step);
    });

    /// <summary>The step that was under way then; empty before the first.</summary>
    public string At(DateTimeOffset time)
    {
        lock (_steps) return _steps.LastOrDefault(step => step.At <= time).Step ?? "";
    }
}
