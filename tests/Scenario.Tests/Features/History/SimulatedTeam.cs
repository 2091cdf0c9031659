using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Git;
using Quorum.Infra;
using Quorum.LocalCloud.Ssm;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.History;

internal enum Workstation { Ann, Ben }

/// <summary>
/// Simulates two workstations and the main branch's CI job, which share one cluster. They take turns using the lab's only checkout.
/// </summary>
internal sealed class SimulatedTeam(Lab lab)
{
    public const string Users = "cluster/users.json", Policy = "cluster/ilm/shop.json";

    /// <summary>The cluster of <see cref="CheckoutProperties.StartShape"/>, with the user bob and a retention of 7 days.</summary>
    public static readonly Shape StartShape = CheckoutProperties.StartShape.Then("with a user and a retention", async lab =>
    {
        var team = new SimulatedTeam(lab);
        team.AddUser("bob");
        team.SetRetention(days: 7);
        lab.Commit("Add Bob and the retention");
        Assert.True((await lab.RunInJobAsync("Deploy")).Succeeded);
    });

    public string Head => new Checkout(lab.Root).Head()!;

    public void AddUser(string name) => ChangeUsers(users => users[name] = JsonNode.Parse("""{"read":["shop-*"]}"""));

    public void RemoveUser(string name) => ChangeUsers(users => users.Remove(name));

    public void SetRetention(int days) =>
        lab.Copy.Write(Policy, """{"policy":{"phases":{"delete":{"min_age":"#d","actions":{"delete":{}}}}}}""".Replace("#", $"{days}"));

    /// <summary>Switches to a branch and discards all uncommitted changes.</summary>
    public void SwitchTo(string branch)
    {
        lab.Git("switch", "--discard-changes", branch);
        lab.Git("clean", "--force", "-d");
    }

    /// <summary>Commits a change on the main branch, with a later timestamp than all previous commits.</summary>
    public async Task<string> PushAsync(Action? edit = null)
    {
        await lab.Clock.Delay(TimeSpan.FromSeconds(2), lab.Cancellation);
        SwitchTo("main");
        lab.Copy.Write("README.md", $"The search of the shop, at {lab.Clock.Now:O}.\n");
        edit?.Invoke();
        return lab.Commit("Change main");
    }

    /// <summary>Deletes a branch, so that no clone has its commits any more.</summary>
    public void DeleteBranch(string branch)
    {
        lab.Git("branch", "--delete", "--force", branch);
        lab.Git("reflog", "expire", "--expire=now", "--all");
        lab.Git("prune");
    }

    /// <param name="commit">The commit to check out, or null for the newest commit on main.</param>
    public Task<LabRun> RunInJobAsync(string command, string? commit = null)
    {
        SwitchTo("main");
        if (commit is not null) lab.SwitchTo(commit);
        return lab.RunInJobAsync(command);
    }

    /// <summary>Runs Deploy, and presses Ctrl+C at the first write after the one whose name has this text.</summary>
    public async Task CancelDeployAfterAsync(string write)
    {
        using var ctrlC = new CancellationTokenSource();
        var runner = new Runner { BeforeEachWrite = CancelIfDue };
        await runner.RunAsync(async () => Assert.False((await lab.RunAsync("Deploy", ctrlC: ctrlC.Token)).Succeeded, lab.Transcript));

        void CancelIfDue()
        {
            if (Runner.Current!.Writes is [.., var last] && last.Name.Contains(write, StringComparison.Ordinal)) ctrlC.Cancel();
        }
    }

    /// <summary>
    /// Runs a command on a workstation. The deployment record identifies a workstation by a hash of its folder, so the second workstation
    /// is simulated by temporarily changing that hash.
    /// </summary>
    public async Task<LabRun> RunOnAsync(Workstation workstation, string command)
    {
        if (workstation == Workstation.Ben) SwapTheWorkstations();
        var run = await lab.RunAsync(command);
        if (workstation == Workstation.Ben) SwapTheWorkstations();
        return run;
    }

    public async Task<bool> CanLogInAsync(string name) =>
        (await lab.GetAsync("/_security/user")).AsObject().Any(user => user.Key.Contains(name) && (bool)user.Value!["enabled"]!);

    /// <summary>Edits the text of the deployment record.</summary>
    public void RewriteRecord(Func<string, string> change) => lab.World.Do(() =>
    {
        var parameters = lab.World.Get<ParameterStore>();
        var record = parameters.Find(lab.Settings.ParameterPath + RecordName.Deployed)!;
        parameters.Put(record with { Kept = change(record.Kept) });
    });

    /// <summary>Reduces the deployment record to the fields that release 1.3.0 wrote.</summary>
    public void DowngradeRecordToLastRelease() => RewriteRecord(text =>
        Regex.Replace(text, "\"(manifest|history|beforeRejected)\"", "\"unknown-$1\"").Replace(QuorumRelease.Current, "1.3.0"));

    private void SwapTheWorkstations() =>
        RewriteRecord(text => Regex.Replace(text, @"(?<=edited-in )\w+", location => string.Concat(location.Value.Reverse())));

    private void ChangeUsers(Action<JsonObject> change)
    {
        var users = File.Exists(lab.PathOf(Users)) ? JsonNode.Parse(File.ReadAllText(lab.PathOf(Users)))!.AsObject() : [];
        change(users);
        lab.Copy.Write(Users, users.ToJsonString(new() { WriteIndented = true }));
    }
}
