using System.Text.RegularExpressions;
using Quorum.Scenarios.Interruptions.Ends;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Interruptions;

/// <summary>
/// Every write to Elasticsearch takes effect, but its response is lost. The command must still produce the same final state.
/// </summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed partial class LostWriteResponseTests
{
    private readonly HashSet<string> _callsAwaitingRetry = [];
    private readonly HashSet<string> _kindsWithLostResponse = [];

    /// <summary><c>Curl</c> sends a person's own request, and never repeats it.</summary>
    public static TheoryData<string> SituationNames => [.. Situations.All.Select(situation => situation.Name).Except(["curl"])];

    /// <summary>
    /// Matches writes that are not retried under the same name. Only the first write of each such kind loses its response.
    /// </summary>
    [GeneratedRegex("/_create/|/_restore$|/_rollover$|^PUT /_snapshot/[^/]+/|^POST /_security/api_key$|^POST .*/token/")]
    private static partial Regex NotRetriedWrite { get; }

    /// <summary>
    /// Matches requests that Quorum cannot retry, because a retry would be refused or would create a second secret. The command fails, and
    /// the test runs it again.
    /// </summary>
    [GeneratedRegex(@"POST \S+(/_restore|/_rollover|/api_key|/token/\S+) on \S+ no_answer")]
    private static partial Regex NonRetryableFailure { get; }

    [Theory]
    [MemberData(nameof(SituationNames))]
    public async Task Command_WhoseWritesLoseTheirResponses_EndsAsWithThem(string name)
    {
        var situation = Situations.FindByName(name);
        await using var lab = await Lab.OpenAsync(situation.Shape);
        await situation.SetUp(lab);
        var start = await lab.SaveAsync();
        await lab.RestoreAsync(start);
        var initialState = await InitialState.ReadAsync(lab);
        await lab.MustAsync(situation.Command);
        var expected = await Facts.ReadAsync(lab, initialState);
        await lab.RestoreAsync(start);

        lab.Conditions.LosesResponseToWrite = ShouldLoseResponse;
        var run = await lab.RunAsync(situation.Command);
        while (!run.Succeeded && NonRetryableFailure.IsMatch(run.Output)) run = await lab.RunAsync(situation.Command);
        lab.Conditions.LosesResponseToWrite = null;

        Assert.True(run.Succeeded, run.Output);
        var differences = (await Facts.ReadAsync(lab, initialState)).DifferencesFrom(expected, null);
        Assert.True(differences is [], string.Join('\n', differences));
    }

    private bool ShouldLoseResponse(string call, Write write)
    {
        if (NotRetriedWrite.Match(write.Name) is { Success: true } kind) return _kindsWithLostResponse.Add(kind.Value);

        var isRepeat = _callsAwaitingRetry.Remove(call);
        return !isRepeat && _callsAwaitingRetry.Add(call);
    }
}
