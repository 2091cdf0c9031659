using System.Diagnostics;
using System.Text;
using Quorum.Rehearsal.Scenarios;

namespace Quorum.Rehearsal.Running;

/// <summary>What many rehearsals came to, in numbers.</summary>
internal sealed class RehearsalReport(RehearsalOptions options)
{
    /// <summary>Exit codes that tell the three kinds of failure apart.</summary>
    private const int ExitCrash = 127, ExitStuck = 128, ExitInvariant = 129;

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Dictionary<string, int> _ends = [], _runEnds = [];
    private readonly int[] _hits = new int[Enum.GetValues<FaultKind>().Length];
    private TimeSpan _virtual;
    private int _runs;

    public int Rehearsals { get; private set; }

    /// <summary>Stops of running nodes by the roll.</summary>
    public int Stops { get; private set; }

    /// <summary>Writes of the client.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>One line each, with how to play it again.</summary>
    public List<string> Failures { get; } = [];

    /// <summary>Of a replay.</summary>
    public IReadOnlyList<string> Timeline { get; internal set; } = [];

    public bool Passed => ExitCode == 0;

    /// <summary>0, or the code of the gravest failure.</summary>
    public int ExitCode =>
        Count(RehearsalEnd.Crashed) > 0 ? ExitCrash
        : Count(RehearsalEnd.Violated) > 0 ? ExitInvariant
        : Count(RehearsalEnd.Stuck) > 0 ? ExitStuck
        : 0;

    /// <summary>Kinds of fault that struck at all.</summary>
    public int KindsHit => _hits.Count(hits => hits > 0);

    internal void Add(RehearsalResult result)
    {
        Rehearsals++;
        Stops += result.Stops;
        Acknowledged += result.Acknowledged;
        _runs += result.Runs;
        _virtual += result.Virtual;
        CountUp(_ends, result.End.ToString());
        foreach (var end in result.Ends) CountUp(_runEnds, end);
        for (var kind = 0; kind < _hits.Length; kind++) _hits[kind] += result.Hits[kind];
        if (Rehearsals == options.Seeds) _watch.Stop();
    }

    public override string ToString()
    {
        var (text, seconds) = (new StringBuilder(), _watch.Elapsed.TotalSeconds);
        if (options.Live is { } live)
        {
            text.Append($"from the live cluster: {live.Slots.Length} slots, {live.Indices.Length} indices, ")
                .Append($"{live.Indices.Sum(index => index.Shards * (1 + index.Replicas))} copies of an assumed ")
                .Append($"{LiveScenario.AssumedBytesPerShard >> 30} GiB each\n");
        }
        text.Append(
            $"seeds {options.FirstSeed} to {options.FirstSeed + (ulong)options.Seeds - 1}: {Rehearsals:N0} rehearsals, {_runs:N0} runs ")
            .Append($"of the driver, {Stops:N0} {(options.Reshape ? "stops" : "restarts")}, {Acknowledged:N0} writes acknowledged\n")
            .Append($"speed: {Rehearsals / seconds:N0} rehearsals/s, {_virtual.TotalHours:N0} h in {seconds:0.0} s\n")
            .Append(
                $"violations: {Count(RehearsalEnd.Violated)}, stuck: {Count(RehearsalEnd.Stuck)}, crashed: {Count(RehearsalEnd.Crashed)}\n")
            .Append($"outcomes of rehearsals: {Most(_ends)}\n")
            .Append($"outcomes of single runs: {Most(_runEnds)}\n")
            .Append($"faults injected ({KindsHit} of {_hits.Length} kinds): ")
            .Append(Most(Enum.GetValues<FaultKind>().Select(kind => KeyValuePair.Create($"{kind}", _hits[(int)kind]))))
            .Append('\n');
        foreach (var failure in Failures) text.Append(failure).Append('\n');
        return text.ToString();
    }

    private int Count(RehearsalEnd end) => _ends.GetValueOrDefault(end.ToString());

    private static void CountUp(Dictionary<string, int> counts, string name) => counts[name] = counts.GetValueOrDefault(name) + 1;

    private static string Most(IEnumerable<KeyValuePair<string, int>> counts) =>
        string.Join(
            ", ", counts.OrderByDescending(each => each.Value).ThenBy(each => each.Key).Select(each => $"{each.Key} {each.Value:N0}"));
}
