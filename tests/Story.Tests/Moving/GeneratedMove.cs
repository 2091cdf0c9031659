using Quorum.Stories.Real.Seeds;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Stories.Moving;

/// <summary>
/// Runs a migration that is generated from a seed, and checks the four properties in <c>docs/guides/move-in.md</c>.
/// The indices move all at once, or in two parts.
/// </summary>
internal sealed class GeneratedMove
{
    private const int MostRefusals = 6;

    private readonly Lab _lab;
    private readonly OldSide _old;
    private readonly PlainClient _here;
    private readonly string _stem;
    private readonly Random _random;
    private readonly OldClusterActivity _life;
    private readonly SameResponses _answers;
    private int _snapshots;

    public GeneratedMove(Lab lab, OldSide old, PlainClient here, int seed)
    {
        _lab = lab;
        _old = old;
        _here = here;
        _stem = $"m{seed}-";
        _random = new(seed);
        _life = new(old.Client, _random, _stem);
        _answers = new(old.Client, here, _stem);
    }

    /// <summary>Plants a bug by altering a moved index right after each last round.</summary>
    public Func<string, Task>? Spoil { get; init; }

    private string Repository => $"{_stem}backups";

    /// <summary>Runs all seeds, even after a failure.</summary>
    /// <returns>How often each kind of event occurred.</returns>
    public static async Task<string> CheckAsync(Lab lab, OldSide old, PlainClient here, IEnumerable<int> seeds)
    {
        var moves = seeds.Select(seed => new GeneratedMove(lab, old, here, seed)).ToList();
        var failures = new List<string>();
        foreach (var move in moves)
        {
            if (await move.WhyBrokenAsync() is { } why) failures.Add(why);
        }

        Require(failures is [], $"{failures.Count} of {moves.Count} moves broke a property:\n{string.Join('\n', failures)}");
        var kinds = moves.SelectMany(move => move._life.Events).CountBy(happened => happened.Split(':')[0]);
        return $"{moves.Count} moves, with {string.Join(", ", kinds.Select(kind => $"{kind.Key} ({kind.Value})"))}";
    }

    /// <returns>A description of the violated property, or null if all properties hold.</returns>
    public async Task<string?> WhyBrokenAsync()
    {
        _lab.Begin(TimeSpan.FromMinutes(30));
        try
        {
            await MoveAllAsync();
            return null;
        }
        catch (GuaranteeViolatedException broken)
        {
            return $"{_stem}*: {broken.Message}\n  after {string.Join("; ", _life.Events)}";
        }
        finally
        {
            await ClearAsync();
        }
    }

    private async Task MoveAllAsync()
    {
        await _life.BeginAsync();
        var from = await _old.AddRepositoryAsync(Repository);
        string[] parts = OneIn(2) ? [.. OldClusterActivity.Parts.Select(part => $"{_stem}{part}-")] : [_stem];
        foreach (var (place, part) in parts.Index())
        {
            var move = $"MoveIn --move-from {from} --move-old-cluster {_old.Address} --move-indices {part}*";
            await SnapshotAsync();
            await RequireNamedAsync(await RunAsync($"{move} --dry-run"), part);
            await RoundsAsync(move, part);
            var last = await SwitchOverAsync(move, part);
            if (_life.Events.Contains(GivenUp(part))) await BlockAsAdvisedAsync(last, part);

            _life.Retire(index => IsOf(part, index));
            var names = await _answers.RequireAsync(index => parts[..(place + 1)].Any(moved => IsOf(moved, index)), IsNamed);
            Require(names > 0, "nothing was compared");
            Require(await GivingUpAsync() is null, "property 4: Status shows a move that has ended");

            var health = await _here.GetAsync("/_cluster/health?wait_for_status=green&timeout=30s");
            Require($"{health["status"]}" == "green", "the cluster stays yellow, so no roll could follow");

            bool IsNamed(string alias, IEnumerable<string> moved) => !moved.Any(index => IsOf(part, index))
                && last.Output.Contains($"{alias} has a different write index", StringComparison.Ordinal);
        }
    }

    private async Task RequireNamedAsync(LabRun plan, string part)
    {
        var indices = (await _answers.IndicesAsync(_old.Client)).Where(index => IsOf(part, index.Key)).ToList();
        var closed = indices.Where(index => SameResponses.IsClosed(index.Value)).Select(index => index.Key);
        List<string> staying = [.. _life.Unmovable, .. closed];
        var open = indices.Where(index => !SameResponses.IsClosed(index.Value)).Select(index => index.Value!["settings"]!).ToList();
        if (open.Exists(settings => settings[OldSide.AmazonsSetting] is not null)) staying.Add(OldSide.AmazonsSetting);
        staying.AddRange(open.Select(settings => settings["index.lifecycle.name"]?.ToString()).OfType<string>());

        foreach (var (index, words) in _life.Differences.Where(each => IsOf(part, each.Index)))
        {
            var isTold = plan.Output.Split('\n').Any(line => line.Contains(index, StringComparison.Ordinal) && line.Contains(words));
            Require(isTold, $"property 1: the first plan does not say \"{words}\" of {index}: {plan.Output}");
        }

        foreach (var name in staying)
            Require(
                plan.Output.Contains(name, StringComparison.Ordinal), $"property 1: the first plan does not name {name}: {plan.Output}");
    }

    private async Task RoundsAsync(string move, string part)
    {
        await RoundAsync(move);
        for (var left = _random.Next(3); left > 0; left--)
        {
            await _life.BetweenRoundsAsync();
            await SnapshotAsync();
            await RoundAsync(move);
        }

        var givingUp = await GivingUpAsync();
        Require(givingUp is not null, "property 4: Status does not show the move");
        if (OneIn(6)) await GiveUpAsync(givingUp!, part);

        var isFree = !(await _here.TrySendAsync("GET", $"/{_life.Series}", null)).IsSuccess;
        var isInUseThere = (await _old.Client.TrySendAsync("GET", $"/{_life.Series}", null)).IsSuccess;
        if (!OneIn(4) || !isFree || !isInUseThere) return;

        _life.Events.Add($"an early write here: {_life.Series}");
        await _here.SendAsync("PUT", $"/{_life.Series}/_doc/early", "{}");
    }

    private async Task RoundAsync(string move)
    {
        var round = await RunAsync(move);
        Require(round.Succeeded, $"a round has stopped: {round.Output}");
        _life.Changed.Clear();
    }

    private async Task GiveUpAsync(string command, string part)
    {
        _life.Events.Add(GivenUp(part));
        var others = (await IdentitiesAsync()).Keys.Where(index => !IsOf(part, index)).ToHashSet();
        Require(!(await RunAsync(command)).Succeeded, "property 4: a move is given up without consent");
        await ConfirmAsync(command);
        Require(others.SetEquals((await IdentitiesAsync()).Keys), "property 4: giving up leaves a copy, or deletes another index");
        Require(await GivingUpAsync() is null, "property 4: Status shows a move that was given up");
    }

    private async Task<LabRun> SwitchOverAsync(string move, string part)
    {
        await UntilTheDryRunPassesAsync(move);
        await _life.BeforeTheLastSnapshotAsync();
        await SnapshotAsync();
        if (OneIn(5)) await WriteLateAsync(move, part);
        await _life.AfterTheLastSnapshotAsync();

        // An alias that was added since the dry run may conflict with an index that an early write created on the new cluster.
        var before = await IdentitiesAsync();
        if (before.ContainsKey(_life.Series)) await UntilTheDryRunPassesAsync($"{move} --move-last");

        var last = await RunAsync($"{move} --move-last");
        Require(last.Succeeded, $"property 2: the dry run has passed, and the last round has not: {last.Output}");
        if (Spoil is not null) await Spoil(_life.Open.First(index => IsOf(part, index)));

        foreach (var (index, identity) in await IdentitiesAsync())
        {
            var isKept = before.GetValueOrDefault(index, identity) == identity;
            Require(isKept || _life.Changed.Contains(index), $"property 3: {index} has not changed, and was restored in the pause");
            if (isKept) continue;

            var count = (await _here.GetAsync($"/{index}/_count"))["count"];
            var isCounted = last.Output.Contains($"{index}: {count} document", StringComparison.Ordinal);
            Require(isCounted, $"{index} has {count} documents: {last.Output}");
        }

        return last;
    }

    /// <summary>
    /// Restores write blocks as the output advises. After an abandoned move, the last round is also the first, so Quorum cannot distinguish
    /// a permanent write block from one that was added for the switch-over.
    /// </summary>
    private async Task BlockAsAdvisedAsync(LabRun last, string part)
    {
        var told = last.Output.Split('\n')
            .Where(line => line.Contains("to block writes, set index.blocks.write=true", StringComparison.Ordinal));
        foreach (var (index, _) in _life.Differences.Where(each => IsOf(part, each.Index)))
        {
            if (told.Any(line => line.Contains(index, StringComparison.Ordinal)))
                await _here.SendAsync("PUT", $"/{index}/_settings", """{"index.blocks.write":true}""");
        }
    }

    private static string GivenUp(string part) => $"a move given up: {part}*";

    private async Task WriteLateAsync(string move, string part)
    {
        var index = _life.Open.First(index => IsOf(part, index));
        await _life.WriteAsync(index);
        _life.Events.Add($"a write after the last snapshot: {index}");
        Require(!(await RunAsync($"{move} --move-last")).Succeeded, "property 1: the last round has passed without a late write");
        Require(!(await RunAsync($"{move} --move-last --dry-run")).Succeeded, "property 2: the last round fails, and its dry run passes");
        await SnapshotAsync();
    }

    private async Task UntilTheDryRunPassesAsync(string move)
    {
        for (var refusals = 0; await RunAsync($"{move} --dry-run") is { Succeeded: false } refused; refusals++)
        {
            var advice = PrintedAdvice.First(refused.Output, "exclude the listed names");
            Require(advice is not null && refusals < MostRefusals, $"property 2: the advice does not lead on: {refused.Output}");
            await ConfirmAsync(advice!.Commands[0]);
        }
    }

    /// <returns>The command that <c>Status</c> prints for abandoning the move, or null if it shows no move.</returns>
    private async Task<string?> GivingUpAsync()
    {
        var commands = PrintedAdvice.AllCommands((await _lab.MustAsync("Status")).Output);
        return commands.Where(words => words[0] == "MoveIn").Select(words => string.Join(' ', words)).FirstOrDefault();
    }

    /// <summary>Returns the UUIDs of each index, which reveal whether the index was restored again.</summary>
    private async Task<Dictionary<string, string>> IdentitiesAsync() => (await _answers.IndicesAsync(_here)).ToDictionary(
        index => index.Key, index => $"{index.Value!["settings"]!["index.uuid"]} {index.Value["settings"]!["index.history.uuid"]}");

    private async Task ClearAsync()
    {
        var folder = Directory.CreateDirectory(Path.Combine(ProcessRun.Repository, "artifacts", "move-in"));
        File.WriteAllText(Path.Combine(folder.FullName, $"{_stem}{_lab.Place}.txt"), _lab.Printed);

        foreach (var cluster in new[] { _here, _old.Client })
        {
            var indices = await cluster.IndicesAsync(_stem);
            if (indices.Count > 0) await cluster.SendAsync("DELETE", $"/{string.Join(',', indices.Keys)}");
        }

        string[] apis = ["_scripts", "_synonyms"];
        foreach (var path in _life.Unmovable.SelectMany(name => apis.Select(api => $"/{api}/{name}")))
            await _old.Client.TrySendAsync("DELETE", path, null);
    }

    private Task SnapshotAsync() => _old.SnapshotAsync(Repository, $"move-{++_snapshots}");

    private Task<LabRun> RunAsync(string command) => _lab.RunAsync(PrintedAdvice.Words(command), _old.Login);

    private Task<LabRun> ConfirmAsync(string command) => _lab.MustAsync($"{command} --confirm {Lab.ClusterName}");

    private bool IsOf(string part, string index) => index.StartsWith(part, StringComparison.Ordinal) && index != _life.Series;

    private bool OneIn(int chances) => _random.Next(chances) == 0;
}
