using Quorum.Scenarios.EndToEnd.Seeds;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>
/// Runs a migration that is generated from a seed, and checks the four properties in <c>docs/guides/move-in.md</c>.
/// The indices move all at once, or in two parts.
/// </summary>
internal sealed class GeneratedMove
{
    private const int MaxRefusals = 6;

    private readonly Lab _lab;
    private readonly SourceCluster _old;
    private readonly PlainClient _newCluster;
    private readonly string _prefix;
    private readonly Random _random;
    private readonly OldClusterActivity _activity;
    private readonly ResponseComparer _comparer;
    private int _snapshotCount;

    public GeneratedMove(Lab lab, SourceCluster old, PlainClient newCluster, int seed)
    {
        _lab = lab;
        _old = old;
        _newCluster = newCluster;
        _prefix = $"m{seed}-";
        _random = new(seed);
        _activity = new(old.Client, _random, _prefix);
        _comparer = new(old.Client, newCluster, _prefix);
    }

    /// <summary>Plants a bug by altering a moved index right after each last round.</summary>
    public Func<string, Task>? PlantBug { get; init; }

    private string Repository => $"{_prefix}backups";

    /// <summary>Runs all seeds, even after a failure.</summary>
    /// <returns>How often each kind of event occurred.</returns>
    public static async Task<string> CheckAsync(Lab lab, SourceCluster old, PlainClient newCluster, IEnumerable<int> seeds)
    {
        var moves = seeds.Select(seed => new GeneratedMove(lab, old, newCluster, seed)).ToList();
        var failures = new List<string>();
        foreach (var move in moves)
        {
            if (await move.FindViolationAsync() is { } why) failures.Add(why);
        }

        Require(failures is [], $"{failures.Count} of {moves.Count} moves broke a property:\n{string.Join('\n', failures)}");
        var kinds = moves.SelectMany(move => move._activity.Events).CountBy(eventText => eventText.Split(':')[0]);
        return $"{moves.Count} moves, with {string.Join(", ", kinds.Select(kind => $"{kind.Key} ({kind.Value})"))}";
    }

    /// <returns>A description of the violated property, or null if all properties hold.</returns>
    public async Task<string?> FindViolationAsync()
    {
        _lab.BeginScenario(TimeSpan.FromMinutes(30));
        try
        {
            await MoveAllAsync();
            return null;
        }
        catch (GuaranteeViolatedException violation)
        {
            return $"{_prefix}*: {violation.Message}\n  after {string.Join("; ", _activity.Events)}";
        }
        finally
        {
            await CleanUpAsync();
        }
    }

    private async Task MoveAllAsync()
    {
        await _activity.BeginAsync();
        var source = await _old.AddRepositoryAsync(Repository);
        string[] parts = OneIn(2) ? [.. OldClusterActivity.Parts.Select(part => $"{_prefix}{part}-")] : [_prefix];
        foreach (var (position, part) in parts.Index())
        {
            var move = $"MoveIn --move-from {source} --move-old-cluster {_old.Address} --move-indices {part}*";
            await SnapshotAsync();
            await RequirePlanListsDifferencesAsync(await RunAsync($"{move} --dry-run"), part);
            await RoundsAsync(move, part);
            var lastRound = await SwitchOverAsync(move, part);
            if (_activity.Events.Contains(GiveUpEvent(part))) await BlockAsAdvisedAsync(lastRound, part);

            _activity.StopEventsFor(index => IsInPart(part, index));
            var comparedCount = await _comparer.RequireAsync(
                index => parts[..(position + 1)].Any(moved => IsInPart(moved, index)), IsAliasReported);
            Require(comparedCount > 0, "nothing was compared");
            Require(await GiveUpCommandAsync() is null, "property 4: Status shows a move that has ended");

            var health = await _newCluster.GetAsync("/_cluster/health?wait_for_status=green&timeout=30s");
            Require($"{health["status"]}" == "green", "the cluster stays yellow, so no roll could follow");

            bool IsAliasReported(string alias, IEnumerable<string> moved) => !moved.Any(index => IsInPart(part, index))
                && lastRound.Output.Contains($"{alias} has a different write index", StringComparison.Ordinal);
        }
    }

    private async Task RequirePlanListsDifferencesAsync(LabRun plan, string part)
    {
        var indices = (await _comparer.IndicesAsync(_old.Client)).Where(index => IsInPart(part, index.Key)).ToList();
        var closed = indices.Where(index => ResponseComparer.IsClosed(index.Value)).Select(index => index.Key);
        List<string> notMovedNames = [.. _activity.UnmovableNames, .. closed];
        var open = indices.Where(index => !ResponseComparer.IsClosed(index.Value)).Select(index => index.Value!["settings"]!).ToList();
        if (open.Exists(settings => settings[SourceCluster.AmazonOnlySetting] is not null))
            notMovedNames.Add(SourceCluster.AmazonOnlySetting);
        notMovedNames.AddRange(open.Select(settings => settings["index.lifecycle.name"]?.ToString()).OfType<string>());

        foreach (var (index, phrase) in _activity.ExpectedPlanPhrases.Where(each => IsInPart(part, each.Index)))
        {
            var isReported = plan.Output.Split('\n').Any(line => line.Contains(index, StringComparison.Ordinal) && line.Contains(phrase));
            Require(isReported, $"property 1: the first plan does not say \"{phrase}\" of {index}: {plan.Output}");
        }

        foreach (var name in notMovedNames)
            Require(
                plan.Output.Contains(name, StringComparison.Ordinal), $"property 1: the first plan does not name {name}: {plan.Output}");
    }

    private async Task RoundsAsync(string move, string part)
    {
        await RoundAsync(move);
        for (var left = _random.Next(3); left > 0; left--)
        {
            await _activity.BetweenRoundsAsync();
            await SnapshotAsync();
            await RoundAsync(move);
        }

        var giveUpCommand = await GiveUpCommandAsync();
        Require(giveUpCommand is not null, "property 4: Status does not show the move");
        if (OneIn(6)) await GiveUpAsync(giveUpCommand!, part);

        var isUnusedOnNew = !(await _newCluster.TrySendAsync("GET", $"/{_activity.SeriesAlias}", null)).IsSuccess;
        var isUsedOnOld = (await _old.Client.TrySendAsync("GET", $"/{_activity.SeriesAlias}", null)).IsSuccess;
        if (!OneIn(4) || !isUnusedOnNew || !isUsedOnOld) return;

        _activity.Events.Add($"an early write here: {_activity.SeriesAlias}");
        await _newCluster.SendAsync("PUT", $"/{_activity.SeriesAlias}/_doc/early", "{}");
    }

    private async Task RoundAsync(string move)
    {
        var round = await RunAsync(move);
        Require(round.Succeeded, $"a round has stopped: {round.Output}");
        _activity.ChangedIndices.Clear();
    }

    private async Task GiveUpAsync(string command, string part)
    {
        _activity.Events.Add(GiveUpEvent(part));
        var others = (await IndexUuidsAsync()).Keys.Where(index => !IsInPart(part, index)).ToHashSet();
        Require(!(await RunAsync(command)).Succeeded, "property 4: a move is given up without consent");
        await ConfirmAsync(command);
        Require(others.SetEquals((await IndexUuidsAsync()).Keys), "property 4: giving up leaves a copy, or deletes another index");
        Require(await GiveUpCommandAsync() is null, "property 4: Status shows a move that was given up");
    }

    private async Task<LabRun> SwitchOverAsync(string move, string part)
    {
        await UntilTheDryRunPassesAsync(move);
        await _activity.BeforeTheLastSnapshotAsync();
        await SnapshotAsync();
        if (OneIn(5)) await WriteLateAsync(move, part);
        await _activity.AfterTheLastSnapshotAsync();

        // An alias that was added since the dry run may conflict with an index that an early write created on the new cluster.
        var before = await IndexUuidsAsync();
        if (before.ContainsKey(_activity.SeriesAlias)) await UntilTheDryRunPassesAsync($"{move} --move-last");

        var lastRound = await RunAsync($"{move} --move-last");
        Require(lastRound.Succeeded, $"property 2: the dry run has passed, and the last round has not: {lastRound.Output}");
        if (PlantBug is not null) await PlantBug(_activity.OpenIndices.First(index => IsInPart(part, index)));

        foreach (var (index, uuid) in await IndexUuidsAsync())
        {
            var isKept = before.GetValueOrDefault(index, uuid) == uuid;
            Require(
                isKept || _activity.ChangedIndices.Contains(index),
                $"property 3: {index} has not changed, and was restored in the pause");
            if (isKept) continue;

            var count = (await _newCluster.GetAsync($"/{index}/_count"))["count"];
            var isCounted = lastRound.Output.Contains($"{index}: {count} document", StringComparison.Ordinal);
            Require(isCounted, $"{index} has {count} documents: {lastRound.Output}");
        }

        return lastRound;
    }

    /// <summary>
    /// Restores write blocks as the output advises. After an abandoned move, the last round is also the first, so Quorum cannot distinguish
    /// a permanent write block from one that was added for the switch-over.
    /// </summary>
    private async Task BlockAsAdvisedAsync(LabRun lastRound, string part)
    {
        var advised = lastRound.Output.Split('\n')
            .Where(line => line.Contains("to block writes, set index.blocks.write=true", StringComparison.Ordinal));
        foreach (var (index, _) in _activity.ExpectedPlanPhrases.Where(each => IsInPart(part, each.Index)))
        {
            if (advised.Any(line => line.Contains(index, StringComparison.Ordinal)))
                await _newCluster.SendAsync("PUT", $"/{index}/_settings", """{"index.blocks.write":true}""");
        }
    }

    private static string GiveUpEvent(string part) => $"a move given up: {part}*";

    private async Task WriteLateAsync(string move, string part)
    {
        var index = _activity.OpenIndices.First(index => IsInPart(part, index));
        await _activity.WriteAsync(index);
        _activity.Events.Add($"a write after the last snapshot: {index}");
        Require(!(await RunAsync($"{move} --move-last")).Succeeded, "property 1: the last round has passed without a late write");
        Require(!(await RunAsync($"{move} --move-last --dry-run")).Succeeded, "property 2: the last round fails, and its dry run passes");
        await SnapshotAsync();
    }

    private async Task UntilTheDryRunPassesAsync(string move)
    {
        for (var refusals = 0; await RunAsync($"{move} --dry-run") is { Succeeded: false } refused; refusals++)
        {
            var advice = PrintedAdvice.First(refused.Output, "exclude the listed names");
            Require(advice is not null && refusals < MaxRefusals, $"property 2: the advice does not lead on: {refused.Output}");
            await ConfirmAsync(advice!.Commands[0]);
        }
    }

    /// <returns>The command that <c>Status</c> prints for abandoning the move, or null if it shows no move.</returns>
    private async Task<string?> GiveUpCommandAsync()
    {
        var commands = PrintedAdvice.AllCommands((await _lab.MustAsync("Status")).Output);
        return commands.Where(words => words[0] == "MoveIn").Select(words => string.Join(' ', words)).FirstOrDefault();
    }

    /// <summary>Returns the UUIDs of each index, which reveal whether the index was restored again.</summary>
    private async Task<Dictionary<string, string>> IndexUuidsAsync() => (await _comparer.IndicesAsync(_newCluster)).ToDictionary(
        index => index.Key, index => $"{index.Value!["settings"]!["index.uuid"]} {index.Value["settings"]!["index.history.uuid"]}");

    private async Task CleanUpAsync()
    {
        var folder = Directory.CreateDirectory(Path.Combine(ProcessRun.Repository, "artifacts", "move-in"));
        File.WriteAllText(Path.Combine(folder.FullName, $"{_prefix}{_lab.Mode}.txt"), _lab.Transcript);

        foreach (var cluster in new[] { _newCluster, _old.Client })
        {
            var indices = await cluster.IndexStatesAsync(_prefix);
            if (indices.Count > 0) await cluster.SendAsync("DELETE", $"/{string.Join(',', indices.Keys)}");
        }

        string[] apis = ["_scripts", "_synonyms"];
        foreach (var path in _activity.UnmovableNames.SelectMany(name => apis.Select(api => $"/{api}/{name}")))
            await _old.Client.TrySendAsync("DELETE", path, null);
    }

    private Task SnapshotAsync() => _old.SnapshotAsync(Repository, $"move-{++_snapshotCount}");

    private Task<LabRun> RunAsync(string command) => _lab.RunAsync(PrintedAdvice.SplitArguments(command), _old.CredentialHooks);

    private Task<LabRun> ConfirmAsync(string command) => _lab.MustAsync($"{command} --confirm {Lab.ClusterName}");

    private bool IsInPart(string part, string index) => index.StartsWith(part, StringComparison.Ordinal) && index != _activity.SeriesAlias;

    private bool OneIn(int odds) => _random.Next(odds) == 0;
}
