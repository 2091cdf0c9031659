using System.Text.RegularExpressions;
using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Models.Kernel;
using Quorum.Scenarios.Base.Cluster;
using Quorum.Scenarios.Features.History;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>
/// Generates wrong pushes, cancelled pushes and hotfixes, and lets an operator undo them as <c>wrong-deploy.md</c> says. After each
/// command, the output of History and Status is compared with the actual cluster, every heap must fit its task, and no node may have a
/// value or a secure setting that was rolled back.
/// </summary>
internal sealed class IncidentCase(Lab lab, SeededRandom random)
{
    private const string PossiblyApplied = "possibly applied: ", NotApplied = "not applied: ";

    private readonly SimulatedTeam _team = new(lab);
    private readonly TaskHeaps _heaps = new(lab);
    private readonly List<KeyValuePair<Aspect, string>> _rejectedValues = [];
    private readonly HashSet<string> _rejectedSecrets = [];
    private readonly Dictionary<string, Dictionary<Aspect, string>> _declaredByCommit = [];

    /// <summary>The aspects whose last change History has not confirmed.</summary>
    private readonly HashSet<Aspect> _unconfirmedAspects = [];

    private Dictionary<Aspect, string> _actual = [];
    private List<string> _history = [];
    private int _changeCount;

    private Dictionary<Aspect, string> DeclaredValues => _declaredByCommit[_team.Head[..8]];

    /// <param name="firstKind">Chooses the kind of the first incident. The kinds then take turns.</param>
    public async Task RunAsync(int incidents, int firstKind)
    {
        Func<Task>[] kinds = [WrongPushAsync, CancelledPushAsync, WrongPushAsync, HotfixAsync];
        await _heaps.RequireAllFitAsync();
        _actual = await ActualCluster.ReadAsync(lab);
        _history = await HistoryAsync();
        _declaredByCommit[_team.Head[..8]] = _actual;

        for (var incident = 0; incident < incidents; incident++)
        {
            lab.BeginScenario(TimeSpan.FromHours(6));
            await PushAsync(SomeAspects());
            await DeployAsync();
            await kinds[(firstKind + incident) % kinds.Length]();
        }
    }

    private async Task WrongPushAsync()
    {
        var goodValues = DeclaredValues;
        var breaksConfig = OneIn(3);
        if (OneIn(2)) await StoreASecretAsync();
        await PushAsync(SomeAspects(), breaksConfig);
        var deployment = await CheckAsync(await _team.RunInJobAsync("Deploy"));
        Require(deployment.Succeeded != breaksConfig, "the deployment had an unexpected result");

        await RollBackAsync(goodValues);
        await RevertAsync(goodValues);
    }

    private async Task CancelledPushAsync()
    {
        var goodValues = DeclaredValues;
        await PushAsync(Aspect.NodeAspects);
        await _team.CancelDeployAfterAsync(OneIn(2) ? "/manifests/" : "RegisterTaskDefinition");
        await CheckClusterAsync();

        await RollBackAsync(goodValues);
        await RevertAsync(goodValues);
    }

    private async Task HotfixAsync()
    {
        var goodValues = DeclaredValues;
        var hotfixValues = new Dictionary<Aspect, string>(goodValues);
        lab.Git("switch", "--create", "hotfix");
        hotfixValues[Aspect.Queue] = ChangeAspect(Aspect.Queue, goodValues[Aspect.Queue]);
        Action hotfix = () => lab.SetNodeSetting($"{Aspect.Queue}: {hotfixValues[Aspect.Queue]}");
        if (OneIn(2)) hotfix += () => lab.Set("NodeGroups", """{"data":{"Heap":"1g"}}""");
        hotfix();
        _declaredByCommit[lab.Commit("Fix it")[..8]] = hotfixValues;
        Require((await CheckAsync(await lab.RunAsync("Deploy"))).Succeeded, "the hotfix was not deployed");
        await RollBackAsync(goodValues);

        _declaredByCommit[(await _team.PushAsync())[..8]] = goodValues;
        await DeployAsync();

        var isAbandoned = OneIn(2);
        if (!isAbandoned) lab.Git("merge", "--no-commit", OneIn(2) ? "--squash" : "--no-ff", "hotfix");
        if (!isAbandoned) _declaredByCommit[lab.Commit("Merge the hotfix")[..8]] = hotfixValues;
        _team.DeleteBranch("hotfix");
        if (isAbandoned)
        {
            await MergeLateAsync(hotfix, hotfixValues[Aspect.Queue]);
            return;
        }

        Require((await CheckAsync(await _team.RunInJobAsync("Deploy"))).Succeeded, "the merge of the hotfix was refused");
        await RevertAsync(goodValues);
    }

    /// <summary>Merges a hotfix that appeared to be abandoned, after another change of the nodes has ended its rollback.</summary>
    private async Task MergeLateAsync(Action hotfix, string queue)
    {
        await PushAsync([Aspect.Recovery]);
        await DeployAsync();

        var goodValues = DeclaredValues;
        _declaredByCommit[(await _team.PushAsync(hotfix))[..8]] = new(goodValues) { [Aspect.Queue] = queue };
        Require(!(await CheckAsync(await _team.RunInJobAsync("Deploy"))).Succeeded, "the late merge of the hotfix was not refused");
        await RevertAsync(goodValues);
    }

    private Task<LabRun> StoreASecretAsync()
    {
        var setting = $"xpack.notification.slack.account.team{++_changeCount}.secure_url";
        lab.Copy.Write(".nuke/temp/secret.txt", "the-wrong-value");
        return lab.MustAsync($"Keystore --keystore-setting {setting} --keystore-file .nuke/temp/secret.txt");
    }

    private Task<HashSet<string>> SecretsOnTheNodesAsync() => lab.OnClusterAsync(async cluster =>
        (await new RevisionStore(cluster).ReadCurrentAsync(lab.Cancellation)).Values.SelectMany(each => each.Secrets.Keys).ToHashSet());

    private async Task RevertAsync(Dictionary<Aspect, string> goodValues)
    {
        lab.Git("restore", "--source=HEAD^", "--staged", "--worktree", ".");
        _declaredByCommit[lab.Commit("Revert the last push")[..8]] = goodValues;
        await DeployAsync();
    }

    private async Task DeployAsync()
    {
        var deployment = await CheckAsync(await _team.RunInJobAsync("Deploy"));
        Require(deployment.Succeeded, "a good commit was not deployed");
        Require(
            DifferingAspects(DeclaredValues) is [],
            $"a successful deployment did not apply {string.Join(", ", DifferingAspects(DeclaredValues))}");
    }

    private async Task RollBackAsync(Dictionary<Aspect, string> goodValues)
    {
        var dryRun = await lab.RunAsync("Rollback --dry-run");
        if (!dryRun.Succeeded)
        {
            Require(Regex.IsMatch(dryRun.Output, "nothing to roll back|has not finished changing the slots"), "Rollback was refused");
            return;
        }

        var needsConfirmation = dryRun.Output.Contains("cannot undo these later");
        if (needsConfirmation) Require(!(await CheckAsync(await lab.RunAsync("Rollback"))).Succeeded, "Rollback did not ask for --confirm");

        // The runbook skips Rollback if the dry run lists the faulty commit as a later deployment.
        if (Regex.IsMatch(dryRun.Output, $"(?s)cannot undo these later.*{_team.Head[..8]}")) return;

        var before = _actual;
        var secretsBefore = await SecretsOnTheNodesAsync();
        var rollback = await CheckAsync(await lab.RunAsync(needsConfirmation ? $"Rollback {IncidentScenario.Confirm}" : "Rollback"));
        _rejectedSecrets.UnionWith(secretsBefore.Except(await SecretsOnTheNodesAsync()));
        _rejectedValues.AddRange(before.Except(_actual).Where(value => Aspect.NodeAspects.Contains(value.Key)));
        Require(rollback.Succeeded, "Rollback failed");
        var notUndone = Regex.Match(rollback.Output, "did not undo.*").Value;
        foreach (var aspect in DifferingAspects(goodValues))
        {
            Require(
                !Aspect.NodeAspects.Contains(aspect),
                $"Rollback left {aspect} at '{_actual[aspect]}' instead of '{goodValues[aspect]}'");
            Require(aspect.IsNamedIn(notUndone), $"Rollback does not say that it did not undo {aspect}");
        }
    }

    private async Task<LabRun> CheckAsync(LabRun run)
    {
        await CheckClusterAsync();
        return run;
    }

    private async Task CheckClusterAsync()
    {
        var before = _actual;
        _actual = await ActualCluster.ReadAsync(lab);
        await _heaps.RequireAllFitAsync();
        foreach (var (aspect, value) in _rejectedValues)
            Require(!_actual[aspect].Split('+').Contains(value), $"the rejected value '{value}' of {aspect} has returned");
        Require(!_rejectedSecrets.Overlaps(await SecretsOnTheNodesAsync()), "a rejected secure setting has returned");

        await CheckHistoryAsync(changed: DifferingAspects(before));
        await CheckStatusAsync();
    }

    private async Task CheckHistoryAsync(List<Aspect> changed)
    {
        var previousEntries = _history;
        _history = await HistoryAsync();
        var newLines = _history.Except(previousEntries).SelectMany(entry => entry.Split('\n')).ToList();

        foreach (var aspect in _actual.Keys)
        {
            // An entry lists a setting of the stack first, and then its effect on the slots.
            var line = newLines.FindLast(aspect.IsNamedIn);
            if (line is null || line.Contains(NotApplied))
            {
                Require(!changed.Contains(aspect), $"History hides that {aspect} changed");
                if (line is not null) _unconfirmedAspects.Add(aspect);
            }
            else if (line.Contains(PossiblyApplied))
            {
                _unconfirmedAspects.Add(aspect);
            }
            else
            {
                var wasUncertain = _unconfirmedAspects.Remove(aspect);
                Require(changed.Contains(aspect) || wasUncertain, $"History says '{line.Trim()}', but nothing changed");
                Require(!_actual[aspect].Contains('+'), $"History says '{line.Trim()}', but the slots have {_actual[aspect]}");
            }
        }
    }

    private async Task CheckStatusAsync()
    {
        var deployed = Regex.Match((await lab.RunAsync("Status")).Output, @"deployed: (\w{8})(.*)");
        var (commit, notes) = (deployed.Groups[1].Value, deployed.Groups[2].Value);
        if (notes.Contains("only partly deployed")) return;

        foreach (var aspect in DifferingAspects(_declaredByCommit[commit]))
            Require(aspect.IsNamedIn(notes), $"Status names commit {commit}, but {aspect} is '{_actual[aspect]}'");
    }

    private async Task<List<string>> HistoryAsync() =>
        [.. Regex.Matches((await lab.MustAsync("History")).Output, @"(?m)^\d+ .*(\n {7}.*)*").Select(entry => entry.Value)];

    private List<Aspect> DifferingAspects(Dictionary<Aspect, string> other) => [.. other.Except(_actual).Select(each => each.Key)];

    private List<Aspect> SomeAspects() => [.. DeclaredValues.Keys.OrderBy(_ => random.NextUInt64()).Take(OneIn(2) ? 2 : 4)];

    private async Task PushAsync(IReadOnlyList<Aspect> aspects, bool breaksConfig = false)
    {
        var declared = new Dictionary<Aspect, string>(DeclaredValues);
        var commit = await _team.PushAsync(() =>
        {
            foreach (var aspect in aspects) declared[aspect] = ChangeAspect(aspect, declared[aspect]);
            if (breaksConfig) lab.BreakConfiguration();
        });
        _declaredByCommit[commit[..8]] = declared;
    }

    /// <returns>The new value.</returns>
    private string ChangeAspect(Aspect aspect, string value)
    {
        _changeCount++;
        if (aspect == Aspect.Retention)
        {
            _team.SetRetention(days: 10 + _changeCount);
            return $"{10 + _changeCount}d";
        }

        if (aspect == Aspect.InstanceType)
        {
            var type = value == "m6i.large" ? "r6i.xlarge" : "m6i.large";
            lab.Set("SlotInstanceType", type);

            // The large heap does not fit the small type, so a move to that type must lower it.
            // Each size is new, because Deploy rightly refuses a file that was once rolled back.
            if (type == "r6i.xlarge" && !OneIn(3)) _heaps.WriteFile(heapMiB: 14336 - _changeCount);
            else if (_heaps.HasFile) _heaps.WriteFile(heapMiB: 2048 - _changeCount);
            return type;
        }

        if (aspect == Aspect.Slots)
        {
            var perZone = value == "3" ? 2 : 1;
            lab.Set("SlotsPerZone", $"{perZone}");
            return $"{3 * perZone}";
        }

        return Aspect.NodeAspects.Contains(aspect) ? Configure(aspect) : ToggleUser(aspect.Pattern.Split(' ')[1], bool.Parse(value));
    }

    private string Configure(Aspect setting)
    {
        var value = setting == Aspect.Recovery ? $"{50 + _changeCount}mb" : $"{20000 + _changeCount}";
        lab.SetNodeSetting($"{setting.Pattern}: {value}");
        return value;
    }

    private string ToggleUser(string user, bool isEnabled)
    {
        if (isEnabled) _team.RemoveUser(user);
        else _team.AddUser(user);

        return $"{!isEnabled}";
    }

    private bool OneIn(ulong cases) => random.NextUInt64() % cases == 0;
}
