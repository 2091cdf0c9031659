using Quorum.Base.Stack.Graph;
using Quorum.Features.Certificates;
using Quorum.Foundation;
using Quorum.Scenarios.Failures;
using Quorum.Scenarios.Outages;

using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Features.History;

// This part contains the actions that need no commit, and the random choice of an edit.
internal sealed partial class GraphCase
{
    /// <summary>
    /// Settings and files that are excluded from random edits. A different name, region or account would select another cluster, and the
    /// test edits these files itself.
    /// </summary>
    private static readonly string[] ExcludedFromEdits =
        ["ClusterName", "DeployRegion", "DeployAccount", "cluster/users", "cluster/ilm", "README.md"];

    /// <summary>Picks an edit of any setting or file that Plan accepts on top of main.</summary>
    private async Task<Edit> AnyEditAsync(string options = "")
    {
        var all = Edits.All.Where(edit => !ExcludedFromEdits.Any(edit.Name.StartsWith));

        // Most edits change stack options, so pick only from the file edits half of the time.
        var files = all.Where(edit => edit.Name.Split('=')[0].IndexOfAny(['.', '/']) >= 0 || edit.Name == "Dockerfile");
        foreach (var edit in Pick([all, files]).OrderBy(_ => random.NextUInt64()))
        {
            var refusal = await Record.ExceptionAsync(() => TryAsync(edit));
            _team.SwitchTo("main");
            if (refusal is GuaranteeViolatedException or InputException) continue;

            Assert.Null(refusal);
            ActionLog[^1] += $" [{edit}]";
            return edit;
        }

        throw new GuaranteeViolatedException("every edit is refused");

        Task TryAsync(Edit edit)
        {
            _team.SwitchTo("main");
            edit.Apply(lab);
            return lab.MustAsync($"Plan {options}");
        }
    }

    private async Task ChangeASecretAsync()
    {
        var (setting, isStored) = await StoreOrRemoveASecretAsync();
        await StopANodeAsync();
        await DeployMainAsync();
        if (_hotfix is not null) return;

        var pending = await lab.OnClusterAsync(cluster => cluster.Site.ChangedSecureSettingsAsync(lab.Cancellation));
        Require(!pending.Contains(setting), $"{setting} was {(isStored ? "stored" : "removed")}, and the nodes do not know");
    }

    private async Task<(string Setting, bool IsStored)> StoreOrRemoveASecretAsync()
    {
        const string file = ".nuke/temp/secret.txt";
        var (setting, isStored) = ($"xpack.notification.slack.account.{Pick(["ops", "dev"])}.secure_url", Pick([true, true, false]));
        lab.Copy.Write(file, $"not-a-real-secret-{++_nameCounter}");
        await lab.MustAsync($"Keystore --keystore-setting {setting} {(isStored ? $"--keystore-file {file}" : "--keystore-remove")}");
        return (setting, isStored);
    }

    private async Task RestartAsync() => await lab.MustAsync($"Restart --slot-to-restart {await AnySlotAsync()}");

    private async Task RenewAsync()
    {
        await lab.AdvanceTimeAsync(TimeSpan.FromDays(300));
        await DeployMainAsync();

        var dates = await lab.OnClusterAsync(cluster => cluster.Certificates.ReadAsync(lab.Cancellation));
        Require(dates is { AreNodesDue: false }, "the job has not renewed the certificates");
    }

    private async Task InjectOutageAsync()
    {
        var (outage, slot) = (Pick(Outage.All), new AffectedSlot(lab, await AnySlotAsync()));
        ActionLog[^1] += $" {outage.Name} of {slot.Name}";
        slot.Apply(outage.Begin);
        await lab.Clock.Delay(TimeSpan.FromMinutes(2), lab.Cancellation);
        slot.Apply(outage.End);
        await lab.Clock.Delay(TimeSpan.FromMinutes(2), lab.Cancellation);
        await FollowTheAdviceAsync();
    }

    private async Task StopANodeAsync()
    {
        await lab.StopAsync(await AnySlotAsync());
        await lab.MustAsync("StartSlots");
        await lab.UntilAsync(Lab.IsGreenAndComplete);
    }

    private async Task FollowTheAdviceAsync()
    {
        var digests = await DigestsAsync();
        await new SimulatedOperator(lab, new("outage", "", _ => Task.CompletedTask)).FollowAdviceAsync();
        await lab.UntilAsync(Lab.IsGreenAndComplete);
        Require(!(await DigestsAsync()).Except(digests).Any(), "the advice has changed the nodes");
    }

    private async Task<string> AnySlotAsync() => Pick([.. Lab.Slots(await lab.StatusAsync())]).Name;

    /// <summary>Reads the image, the stack's options and the definitions from the cluster, and not from Quorum's history.</summary>
    private async Task<List<string>> FingerprintAsync()
    {
        var options = AppliedGraph.Read(lab.Settings)!.Graph.Config;
        var appliedRecords = (await lab.GetAsync("/_cluster/settings?flat_settings=true"))["persistent"]!.AsObject();
        return [.. await DigestsAsync(), .. options.Select(option => $"{option}"), .. appliedRecords.Select(applied => $"{applied}")];
    }
}
