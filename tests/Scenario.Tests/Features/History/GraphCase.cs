using System.Text.RegularExpressions;
using Quorum.Base.Clients.Git;
using Quorum.Models.Kernel;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Features.History;

/// <summary>
/// Runs a seeded random sequence of team actions, and tracks which changes exist only in a hotfix. Checks these properties for each run
/// that has no confirmation:
/// <list type="number">
/// <item>No run removes something that its git history never declared, or re-enables a disabled login.</item>
/// <item>A job at the newest commit of main needs no confirmation once main contains every deployed change.</item>
/// <item>A rollback stays in effect until the configuration that failed has changed.</item>
/// <item>The advice of a read-only command refers to no deleted commit, and changes nothing that was deployed.</item>
/// <item>No run reverts a setting or file from a hotfix that is missing from its git history.</item>
/// <item>A rollback restores the previous image, even if the nodes have been restarted since the deployment.</item>
/// <item>A job renews the certificates, even if its deployment is refused.</item>
/// <item>After each action, any single node can be stopped and started again.</item>
/// </list>
/// </summary>
internal sealed partial class GraphCase(Lab lab, SeededRandom random)
{
    private const string Branch = "hotfix", JvmOptionsFile = "images/elasticsearch/config/jvm.options.d/graph.options";

    private readonly SimulatedTeam _team = new(lab);
    private readonly List<string> _commits = [];
    private Hotfix? _hotfix;
    private List<string> _hotfixChanges = [];
    private int _nameCounter;
    private int _retentionDays = 7;
    private int _volumeSize = 100;
    private bool _hasBob = true, _mayHaveRejection;

    /// <summary>The image digests that were rolled back. Set only while main still contains their configuration.</summary>
    private List<string>? _rejectedDigests;

    public List<string> ActionLog { get; } = [];

    /// <param name="plantedBug">Runs before each action.</param>
    public async Task RunAsync(int actionCount, Action? plantedBug = null)
    {
        _commits.Add(_team.Head);
        Func<Task>[] commonActions =
        [
            PushAsync, PushAnyEditAsync, PushAnyEditAsync, RunAgainAsync, DeployFromAWorkstationAsync, RunReadOnlyAsync, RollBackAsync,
            RollBackAsync,
            ProvisionAsync, ChangeASecretAsync, RestartAsync, RenewAsync, InjectOutageAsync,
        ];
        for (var step = 0; step < actionCount; step++)
        {
            plantedBug?.Invoke();
            lab.BeginScenario(TimeSpan.FromHours(2));
            Func<Task> hotfixAction = _hotfix is null ? DeployHotfixAsync : MergeAsync;
            var next = Pick<Func<Task>>([.. commonActions, hotfixAction, hotfixAction, hotfixAction]);
            ActionLog.Add(next.Method.Name[..^"Async".Length]);
            await next();
            await StopANodeAsync();
        }
    }

    private async Task PushAsync()
    {
        // A hotfix changes the users and the retention. Editing them on main too would cause a merge conflict.
        Action[] edits = [EditNothing, AddComment, SwapThePipeline, Reconfigure];
        if (_hotfix is null) edits = [.. edits, ShortenRetentionOrDisableBob];

        var edit = Pick(edits);
        ActionLog[^1] += $" {edit.Method.Name}";
        _commits.Add(await _team.PushAsync(edit));
        await DeployMainAsync();
    }

    private async Task PushAnyEditAsync()
    {
        // Git could not merge two edits of the lab's parameter file, which has one line.
        if (_hotfix is not null) await MergeAsync();
        else await DeployMainAsync();

        var edit = await AnyEditAsync("--allow rolled-back");
        _commits.Add(await _team.PushAsync(() => edit.Apply(lab)));
        var run = await _team.RunInJobAsync("Deploy");
        Require(_rejectedDigests?.Intersect(await DigestsAsync()).Any() != true, "what was rolled back runs again");
        if (run.Succeeded) return;

        Require(
            _rejectedDigests is not null && run.Output.Contains("  rolled back: "),
            $"a team that only merges was stopped: {run.Output}");
        await lab.MustAsync(PrintedAdvice.First(run.Output, "revert or correct")!.Commands[0]);
        (_rejectedDigests, _mayHaveRejection) = (null, false);
    }

    private async Task DeployMainAsync()
    {
        var run = await RunCheckedAsync(() => _team.RunInJobAsync("Deploy"), isNewest: true);
        Require(run.Succeeded || _hotfix is not null, $"main has all that was deployed, and its job was stopped: {run.Output}");
        if (run.Succeeded) _mayHaveRejection = _rejectedDigests is not null;
    }

    private async Task RunAgainAsync() => await RunCheckedAsync(() => _team.RunInJobAsync("Deploy", Pick(_commits)), isNewest: false);

    private async Task DeployFromAWorkstationAsync()
    {
        // Without a new commit, main would be an ancestor of the hotfix, and a person is allowed to deploy an older commit.
        _commits.Add(await _team.PushAsync());
        lab.Copy.Write("shop/notes.md", "Another team's edit.");

        // Use the other workstation, because a workstation is allowed to revert its own uncommitted edits.
        var workstation = _hotfix is { IsCommitted: false }
            ? OtherWorkstation(_hotfix.Workstation)
            : Pick([Workstation.Ann, Workstation.Ben]);
        var run = await RunCheckedAsync(() => _team.RunOnAsync(workstation, "Deploy"), isNewest: true);
        Require(run.Succeeded || _hotfix is not null, $"a desk with the newest commit was stopped: {run.Output}");
    }

    private async Task DeployHotfixAsync()
    {
        await DeployMainAsync();
        var hotfix =
            new Hotfix(
                Pick([Workstation.Ann, Workstation.Ben]),
                Pick([true, true, false]),
                await AnyEditAsync(),
                User: null,
                _retentionDays,
                false);
        if (Pick([true, false]))
            hotfix = hotfix with
            {
                User = $"oncall{++_nameCounter}",
                RetentionDays = _retentionDays + 100,
                DisablesBob = Pick([true, false])
            };

        var before = await FingerprintAsync();
        ActionLog[^1] += $" {hotfix}";
        _team.SwitchTo("main");
        if (hotfix.IsCommitted) lab.Git("switch", "--create", Branch);
        Apply(hotfix);
        if (hotfix.IsCommitted) lab.Commit("Fix it at night");

        var run = await _team.RunOnAsync(hotfix.Workstation, "Deploy");
        Require(run.Succeeded, $"the hotfix was stopped: {run.Output}");
        _hotfix = hotfix;
        _hotfixChanges = [.. (await FingerprintAsync()).Except(before)];
    }

    private async Task MergeAsync()
    {
        var hotfix = _hotfix!;
        var mergeMethod = hotfix.IsCommitted ? Pick(["merge", "squash", "rebase"]) : "commit";
        ActionLog[^1] += $" by {mergeMethod}";
        await lab.Clock.Delay(TimeSpan.FromSeconds(2), lab.Cancellation);
        _team.SwitchTo("main");
        switch (mergeMethod)
        {
            case "commit": Apply(hotfix); break;
            case "rebase": lab.Git("cherry-pick", "--no-commit", Branch); break;
            case "squash": lab.Git("merge", "--squash", Branch); break;
            default: lab.Git("merge", "--no-ff", "--no-commit", Branch); break;
        }

        _commits.Add(lab.Commit("Take the hotfix in"));
        if (hotfix.IsCommitted) _team.DeleteBranch(Branch);
        if (Pick([true, false])) await RunReadOnlyAsync();

        (_hotfix, _retentionDays, _hasBob) = (null, hotfix.RetentionDays, _hasBob && !hotfix.DisablesBob);
        await DeployMainAsync();
    }

    private async Task RollBackAsync()
    {
        if (_hotfix is not null || _mayHaveRejection) return;

        await DeployMainAsync();
        var goodDigests = await DigestsAsync();
        if (Pick([true, false])) await StoreOrRemoveASecretAsync();
        _commits.Add(await _team.PushAsync(Reconfigure));
        await DeployMainAsync();
        var badDigests = await DigestsAsync();
        await Pick<Func<Task>>([StopANodeAsync, RestartAsync, RenewAsync, InjectOutageAsync])();
        var run = await _team.RunOnAsync(Pick([Workstation.Ann, Workstation.Ben]), "Rollback");
        Require(run.Succeeded, run.Output);
        (_rejectedDigests, _mayHaveRejection) = (badDigests, true);

        foreach (var command in PrintedAdvice.First(run.Output)?.Commands ?? []) await lab.MustAsync(command);
        Require(goodDigests.SequenceEqual(await DigestsAsync()), "the rollback has not brought the former image back");
    }

    /// <summary>Enlarges the disks as an on-call engineer would, while another change on main is waiting for approval.</summary>
    private async Task ProvisionAsync()
    {
        if (_hotfix is not null || _mayHaveRejection) return;

        await DeployMainAsync();
        _commits.Add(await _team.PushAsync((Action)Reconfigure + (() => lab.Set("VolumeSize", $"{_volumeSize += 10}"))));
        var run = await _team.RunOnAsync(Workstation.Ann, "ProvisionInfra");
        Require(run.Succeeded, run.Output);
        await RunReadOnlyAsync();
    }

    private async Task RunReadOnlyAsync()
    {
        var (inventory, digests) = (await ClusterInventory.ReadAsync(lab), await DigestsAsync());
        await lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.routing.allocation.enable":"primaries"}}""");
        var smoke = await _team.RunInJobAsync("Smoke --write-probe false");
        Require(_rejectedDigests is null || smoke.Output.Contains("were rolled back"), "the nightly does not show the rollback");

        foreach (Match switchAdvice in GitSwitchPattern.Matches(smoke.Output))
            Require(
                new Checkout(lab.Root).IsReachable(switchAdvice.Groups[1].Value),
                $"the advice names a commit that is gone: {switchAdvice}");

        var advice = PrintedAdvice.First(smoke.Output)!;
        advice.ApplyEdits(lab);
        foreach (var command in advice.Commands)
            await _team.RunOnAsync(_hotfix is null ? Workstation.Ann : OtherWorkstation(_hotfix.Workstation), command);

        await lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.routing.allocation.enable":null}}""");
        Require(digests.SequenceEqual(await DigestsAsync()), "the advice has changed the nodes");
        RequireNoLoss(inventory, await ClusterInventory.ReadAsync(lab), isNewest: false);
    }

    private async Task<LabRun> RunCheckedAsync(Func<Task<LabRun>> deploy, bool isNewest)
    {
        var before = await ClusterInventory.ReadAsync(lab);
        var run = await deploy();
        RequireNoLoss(before, await ClusterInventory.ReadAsync(lab), isNewest);
        Require(_rejectedDigests?.Intersect(await DigestsAsync()).Any() != true, "what was rolled back runs again");
        var undone = _hotfix is null ? [] : _hotfixChanges.Except(await FingerprintAsync()).ToList();
        Require(undone is [], $"it took away the hotfix's {string.Join(", ", undone)}");
        return run;
    }

    /// <param name="isNewest">Whether the run used the newest commit of main, which may apply main's intentional removals.</param>
    private void RequireNoLoss(ClusterInventory before, ClusterInventory after, bool isNewest)
    {
        var lost = before.LostIn(after);
        if (isNewest) lost.RemoveAll(item => item.Contains("pipeline") || (_hotfix is null && IsRemovedByMain(item)));
        Require(lost is [], $"it took away {string.Join(", ", lost)}");

        static bool IsRemovedByMain(string item) => item.Contains("min_age") || (item.Contains("bob") && !item.StartsWith("the end of"));
    }

    private void Apply(Hotfix hotfix)
    {
        hotfix.Edit.Apply(lab);
        if (hotfix.User is not null) _team.AddUser(hotfix.User);
        _team.SetRetention(hotfix.RetentionDays);
        if (hotfix.DisablesBob) _team.RemoveUser("bob");
    }

    private static void EditNothing()
    {
    }

    private void SwapThePipeline()
    {
        var pipelines = lab.PathOf("cluster/ingest");
        foreach (var file in Directory.Exists(pipelines) ? Directory.GetFiles(pipelines) : [])
        {
            if (Path.GetFileName(file) != "shop.json") File.Delete(file);
        }


        lab.Copy.Write($"cluster/ingest/step{++_nameCounter}.json", """{"processors":[]}""");
    }

    private void Reconfigure()
    {
        lab.Copy.Write(JvmOptionsFile, $"-Dgraph.step={++_nameCounter}\n");
        _rejectedDigests = null;
    }

    private void AddComment()
    {
        if (File.Exists(lab.PathOf(JvmOptionsFile))) File.AppendAllText(lab.PathOf(JvmOptionsFile), "# Ask the search team first.\n");
    }

    private void ShortenRetentionOrDisableBob()
    {
        if (_hasBob) _team.RemoveUser("bob");
        else _team.SetRetention(_retentionDays = Math.Max(1, _retentionDays - 1));

        _hasBob = false;
    }

    private async Task<List<string>> DigestsAsync() => [.. Lab.Slots(await lab.StatusAsync()).Select(slot => slot.Digest).Distinct()];

    private T Pick<T>(IReadOnlyList<T> choices) => choices[(int)(random.NextUInt64() % (ulong)choices.Count)];

    private static Workstation OtherWorkstation(Workstation workstation) =>
        workstation == Workstation.Ann ? Workstation.Ben : Workstation.Ann;

    [GeneratedRegex(@"git switch --detach (\w+)")]
    private static partial Regex GitSwitchPattern { get; }

    private sealed record Hotfix(Workstation Workstation, bool IsCommitted, Edit Edit, string? User, int RetentionDays, bool DisablesBob);
}
