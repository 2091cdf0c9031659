using System.Text.RegularExpressions;
using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Features.History;

/// <summary>
/// Property: read-only commands check the cluster against what was deployed. From an undeployed commit, they print the same as from the
/// deployed commit, and also report how far main is ahead. Their advice deploys nothing new. Like every command, they first warn about each
/// confirmation that is set in the checkout's files.
/// </summary>
public sealed partial class ReadOnlyPropertyTests
{
    private const string Property = "read-only commands", NightlySmoke = "Smoke --write-probe false";

    private static readonly string[] ReadOnlyCommands = ["Smoke", NightlySmoke, "Status", "RestoreDrill"];

    /// <summary>
    /// Excludes <c>WriteProbe</c>, which changes how the smoke test runs rather than what it expects. The tested commands cover both of its
    /// values.
    /// </summary>
    private static IEnumerable<History> Histories => CheckoutProperties.Histories.Where(history => !history.Name.Contains("WriteProbe"));

    internal enum Fault
    {
        None,
        StoppedSlot,
        LeftoverSetting,
        ChangedByHand,
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task ReadOnlyCommands_InASampleOfHistories_ExpectWhatWasDeployed() =>
        CheckoutProperties.RunAsync<Fault>(Property, Histories, 1, RunAsync);

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "100")]
    public Task ReadOnlyCommands_InEachHistory_ExpectWhatWasDeployed() =>
        CheckoutProperties.RunAsync<Fault>(Property, Histories, int.MaxValue, RunAsync);

    [Theory]
    [InlineData("allow")]
    [InlineData("""NodeGroups={"data":{},"cold":{"Roles":"data_cold","Count":1}}""")]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task ReadOnlyCommands_FromAProfileThatAPlanWarnsOf_ExpectWhatWasDeployed(string history)
    {
        await using var lab = await Lab.OpenAsync(CheckoutProperties.StartShape);

        Assert.True(await RunAsync(lab, History.FindByName(history), Fault.None));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Advice_WhileMainHasANewerVersion_RepairsAndDoesNotUpgrade()
    {
        await using var lab = await Lab.OpenAsync(CheckoutProperties.StartShape);
        CheckoutProperties.Commit(lab, Edits.FindByName("ElasticsearchVersion"));
        await InjectFaultAsync(lab, Fault.LeftoverSetting);
        await InjectFaultAsync(lab, Fault.ChangedByHand);

        var smoke = await lab.RunInJobAsync(NightlySmoke);
        var reset = PrintedAdvice.First(smoke.Output)!;
        await lab.MustAsync(reset.Commands[0]);
        var warning = smoke.Output.Split('\n').Single(line => line.Contains("warning: ingest pipeline tidy", StringComparison.Ordinal));
        var redeploy = PrintedAdvice.First(warning[warning.IndexOf('→')..])!;
        redeploy.ApplyEdits(lab);
        foreach (var command in redeploy.Commands) await lab.RunAsync(command);

        Assert.False(smoke.Succeeded);
        Assert.All(Lab.Slots(await lab.StatusAsync()), slot => Assert.Equal("8.17.2", slot.Version));
        await lab.GetAsync("/_ingest/pipeline/tidy");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Smoke_DuringARoll_WaitsAndJudgesWhatItLeaves()
    {
        await using var lab = await Lab.OpenAsync(CheckoutProperties.StartShape);
        var commit = CheckoutProperties.Commit(lab, Edits.FindByName("ElasticsearchVersion"));
        Task<LabRun>? readOnlyRun = null;
        await lab.RunAsync(["Deploy"], new() { OnOutput = InspectOnceASlotStops });
        var smoke = await readOnlyRun!;

        Assert.Contains("all nodes run 8.17.3", smoke.Output, StringComparison.Ordinal);
        Assert.Contains($"{Checkout.ShortId(commit)}; main is at that commit", smoke.Output, StringComparison.Ordinal);

        void InspectOnceASlotStops(string text)
        {
            if (text.Contains("waiting for es-a1 to be STOPPED", StringComparison.Ordinal)) readOnlyRun ??= lab.MustAsync(NightlySmoke);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Smoke_WhileTheLockStaysTaken_JudgesNothing()
    {
        await using var lab = await Lab.OpenAsync(CheckoutProperties.StartShape);
        await InjectFaultAsync(lab, Fault.LeftoverSetting);

        var smoke = await lab.OnClusterAsync(async cluster =>
        {
            await using var hold = await cluster.Context.Lock.HoldAsync(lab.Cancellation);
            return await lab.RunAsync(NightlySmoke);
        });

        Assert.False(smoke.Succeeded);
        Assert.Contains("The smoke test has no result, because", smoke.Output, StringComparison.Ordinal);
        Assert.Equal("Status", PrintedAdvice.First(smoke.Output)!.Commands[0]);
    }

    private static async Task<bool> RunAsync(Lab lab, History history, Fault fault)
    {
        var deployed = CheckoutProperties.Commit(lab, history.First);
        if (!(await lab.RunAsync("Deploy")).Succeeded) return false;

        await InjectFaultAsync(lab, fault);
        CheckoutProperties.Commit(lab, history.Second);
        var main = lab.Settings.Infra.GitHubBranch;
        if (main != "main") lab.Git("branch", main);

        var state = await lab.SaveAsync();
        var fromDeployed = await RunReadOnlyAsync(lab, state, deployed);
        var fromMain = await RunReadOnlyAsync(lab, state, "main");
        foreach (var (expected, actual) in fromDeployed.Zip(fromMain))
        {
            var command = actual.Command;
            var differences = StableLines(actual).Except(StableLines(expected))
                .Concat(StableLines(expected).Except(StableLines(actual)))
                .ToList();
            Require(actual.Succeeded == expected.Succeeded, $"{command} has another verdict from main");
            Require(differences is [], $"{command} says something else from main: {string.Join(" | ", differences.Take(2))}");
            Require(
                actual.Output.Contains($"{main} is 1 commit ahead", StringComparison.Ordinal),
                $"{command} does not say how far main is");
            Require(DeployAdvicePattern.Matches(actual.Output).All(SwitchesToDeployed), $"{command} advises to deploy main");
        }
        return true;

        bool SwitchesToDeployed(Match advice) => advice.Groups["commit"].Value == Checkout.ShortId(deployed);
    }

    /// <summary>
    /// Runs the read-only commands from a commit. Restores the saved state first, so that each commit sees the same cluster and time.
    /// </summary>
    private static async Task<List<LabRun>> RunReadOnlyAsync(Lab lab, SavedState state, string commit)
    {
        await lab.RestoreAsync(state);
        lab.SwitchTo(commit);

        var runs = new List<LabRun>();
        var consentWarnings = string.Concat(lab.Settings.Consent.StoredConsentWarnings.Select(warning => $"Warning: {warning}\n"));
        foreach (var command in ReadOnlyCommands)
        {
            var run = await lab.RunAsync(command);
            Require(run.Output.StartsWith(consentWarnings, StringComparison.Ordinal), $"{command} does not warn of the consent in a file");
            runs.Add(run with { Output = run.Output[consentWarnings.Length..] });
        }
        return runs;
    }

    private static Task InjectFaultAsync(Lab lab, Fault fault) => fault switch
    {
        Fault.StoppedSlot => lab.StopAsync("es-b1"),
        Fault.LeftoverSetting =>
            lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.routing.allocation.enable":"primaries"}}"""),
        Fault.ChangedByHand => lab.SendAsync("DELETE", "/_ingest/pipeline/tidy"),
        _ => Task.CompletedTask,
    };

    /// <summary>Returns the output of a read-only command, without commit ids and values that change over time.</summary>
    private static IEnumerable<string> StableLines(LabRun run) =>
        from line in run.Output.Split('\n')
        where !line.Contains("deployed: ", StringComparison.Ordinal) && !ProgressPattern.IsMatch(line)
        select VolatileTextPattern.Replace(line, "");

    [GeneratedRegex(@"(git switch --detach (?<commit>\w+) && )?\./build\.sh (Deploy|ProvisionInfra|RollService|SmokeTestCluster)\b")]
    private static partial Regex DeployAdvicePattern { get; }

    /// <summary>Matches progress lines, which may or may not be printed depending on the polling intervals.</summary>
    [GeneratedRegex(@"checking again|^[\d:]+ waiting for .* of at most ")]
    private static partial Regex ProgressPattern { get; }

    /// <summary>Matches times, ids and column padding, but not version numbers.</summary>
    [GeneratedRegex(@"git switch --detach \w+ && |\d\d:\d\d(:\d\d)?|[\d.]+ ?(ms|s|m|h|%)(?!\w)|[0-9a-f]{8,}|[\s─-]")]
    private static partial Regex VolatileTextPattern { get; }
}
