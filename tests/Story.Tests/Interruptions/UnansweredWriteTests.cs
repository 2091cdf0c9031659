using System.Text.RegularExpressions;
using Quorum.Stories.Interruptions.Ends;
using Quorum.Testing.Machine;

namespace Quorum.Stories.Interruptions;

/// <summary>Every write to Elasticsearch takes effect but loses its answer. The command must leave the same cluster as always.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed partial class UnansweredWriteTests
{
    private readonly HashSet<string> _awaitingRepeat = [];
    private readonly HashSet<string> _lostOnce = [];

    /// <summary><c>Curl</c> sends a person's own request, and never repeats it.</summary>
    public static TheoryData<string> Names => [.. Situations.All.Select(situation => situation.Name).Except(["curl"])];

    /// <summary>These writes are not repeated under the same name, so only the first of each kind loses its answer.</summary>
    [GeneratedRegex("/_create/|/_restore$|/_rollover$|^PUT /_snapshot/[^/]+/|^POST /_security/api_key$|^POST .*/token/")]
    private static partial Regex SentOnce { get; }

    /// <summary>A second request would be refused, or would make a second secret. So the command fails, and is run again.</summary>
    [GeneratedRegex(@"POST \S+(/_restore|/_rollover|/api_key|/token/\S+) on \S+ no_answer")]
    private static partial Regex NeedsAnotherRun { get; }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Command_WhoseWritesLoseTheirAnswers_EndsAsWithThem(string name)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the situations change volumes as a POSIX machine has them");
        var situation = Situations.Named(name);
        await using var lab = await Lab.OpenAsync(situation.Shape);
        await situation.SetUp(lab);
        var start = await lab.SaveAsync();
        await lab.RestoreAsync(start);
        var origin = await Origin.ReadAsync(lab);
        await lab.MustAsync(situation.Command);
        var expected = await Facts.ReadAsync(lab, origin);
        await lab.RestoreAsync(start);

        lab.Conditions.LosesAnswerToWrite = Loses;
        var run = await lab.RunAsync(situation.Command);
        while (!run.Succeeded && NeedsAnotherRun.IsMatch(run.Output)) run = await lab.RunAsync(situation.Command);
        lab.Conditions.LosesAnswerToWrite = null;

        Assert.True(run.Succeeded, run.Output);
        var differences = (await Facts.ReadAsync(lab, origin)).DifferencesFrom(expected, null);
        Assert.True(differences is [], string.Join('\n', differences));
    }

    private bool Loses(string call, Write write)
    {
        if (SentOnce.Match(write.Name) is { Success: true } kind) return _lostOnce.Add(kind.Value);

        var isRepeat = _awaitingRepeat.Remove(call);
        return !isRepeat && _awaitingRepeat.Add(call);
    }
}
