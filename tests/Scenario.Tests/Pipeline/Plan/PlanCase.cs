using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon.Runtime;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.Scenarios.Features.History;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Pipeline.Plan;

/// <summary>
/// Checks that the plan matches the deployment for one history. Plans the second commit with and without <c>--since</c>, deploys it as a
/// workflow does, and compares both plans with what happened to the cluster.
/// </summary>
internal sealed partial class PlanCase(Lab lab, History history)
{
    private const string EarlierPlan = "artifacts/earlier.json", NoChangeMessage = "would change nothing";
    private const string AdminPhrase = "an administrator", ConfirmationPhrase = "Deploy will ask first";

    /// <summary>An SSM parameter that is missing from the account. A plan that only compares two commits cannot detect this.</summary>
    private const string MissingParameter = $"/quorum/{Lab.ClusterName}/https";

    /// <summary>Plants a bug in the first commit's <c>plan.json</c>.</summary>
    public Action<JsonObject>? PlanFileBug { get; init; }

    /// <summary>Plants a bug in the output or result of the second commit's plans.</summary>
    public Func<LabRun, LabRun>? PlanOutputBug { get; init; }

    /// <summary>Returns how the plans were wrong, or null when Deploy refuses the first commit.</summary>
    public async Task<List<string>?> CheckAsync()
    {
        var start = lab.Commit("Start");
        history.First?.Apply(lab);
        lab.Commit("First");
        if (history.First is not null && !await TryDeployCompletelyAsync()) return null;

        var formerVersion = lab.Settings.ElasticsearchVersion;
        var role = DeployRole();
        var tasks = await lab.TasksBySlotAsync();
        await SavePlanAsync();

        lab.Git("restore", "--source", start, "--staged", "--worktree", ".");
        history.Second?.Apply(lab);
        lab.Commit("Second");
        var sincePlan = await PlanAsync($"Plan --since {EarlierPlan}");
        var livePlan = await PlanAsync("Plan");

        var isConfirmed = livePlan.Output.Contains(ConfirmationPhrase);
        var names = Regex.Matches(livePlan.Output, @"(?m)^ +(\S+-[0-9a-f]{6}): change the retention").Select(name => name.Groups[1].Value);
        var deployment = await DeployAsync(role, tasks, isConfirmed ? $"Deploy --allow {string.Join('+', names.Distinct())}" : "Deploy");
        deployment = deployment with { Versions = [formerVersion, lab.Settings.ElasticsearchVersion], IsConfirmed = isConfirmed };
        return
        [
            .. Mismatches(sincePlan, deployment).Select(mismatch => $"Plan --since {mismatch}"),
            .. Mismatches(livePlan, deployment).Select(mismatch => $"Plan {mismatch}"),
        ];
    }

    private static IEnumerable<string> Mismatches(LabRun plan, Deployment deployment)
    {
        if (deployment.Refusal is { } refusal)
        {
            if (plan.Succeeded && !refusal.Contains(MissingParameter)) yield return "passes, but Deploy is refused";
            if (!plan.Succeeded && !ReportsSameReason(plan.Output, refusal))
                yield return $"does not say: {PrintedRefusal.ReasonIn(refusal)}";
            yield break;
        }
        if (!plan.Succeeded)
        {
            yield return "fails, but Deploy succeeds";
            yield break;
        }

        if (deployment.IsConfirmed && !plan.Output.Contains(ConfirmationPhrase)) yield return "does not ask for the confirmation";

        if (plan.Output.Contains(NoChangeMessage) != (deployment.Changes is []))
            yield return $"is wrong about 'nothing': Deploy changes [{Words.List(deployment.Changes.Take(3))}]";

        var plannedRestarts = RestartPattern.Matches(plan.Output).SelectMany(line => line.Value.Split(", ")).ToList();
        if (!plannedRestarts.ToHashSet().SetEquals(deployment.Restarted))
            yield return $"restarts [{Words.List(plannedRestarts)}], but Deploy restarts [{Words.List(deployment.Restarted)}]";

        var versionChange = string.Join(" → ", deployment.Versions);
        if (deployment.Versions.Distinct().Count() > 1 && !plan.Output.Contains(versionChange))
            yield return $"does not say {versionChange}";

        if (plan.Output.Contains(AdminPhrase) != deployment.NeededAdministrator)
            yield return $"is wrong about an administrator: Deploy needed {(deployment.NeededAdministrator ? "one" : "none")}";
    }

    /// <summary>
    /// Returns whether the plan reports the deployment's reason. Plan --since has no credentials to check, so it reports a changed account
    /// or region as a stack that belongs to another cluster.
    /// </summary>
    private static bool ReportsSameReason(string plan, string refusal) => PrintedRefusal.HaveSameReason(plan, refusal)
        || (Regex.IsMatch(refusal, "Deploy(Account|Region) is") && plan.Contains("correct ClusterName, DeployAccount and DeployRegion"));

    private async Task SavePlanAsync()
    {
        await lab.MustAsync("Plan");
        var plan = JsonNode.Parse(File.ReadAllText(lab.PathOf("artifacts/plan.json")))!.AsObject();
        PlanFileBug?.Invoke(plan);
        lab.Copy.Write(EarlierPlan, plan.ToJsonString());
    }

    private async Task<LabRun> PlanAsync(string command)
    {
        var run = await RunAsync(command);
        return PlanOutputBug?.Invoke(run) ?? run;
    }

    /// <summary>
    /// Deploys and also replaces outdated instances, because Plan --since assumes that the earlier plan was completely applied.
    /// </summary>
    private async Task<bool> TryDeployCompletelyAsync()
    {
        var run = await RunAsync("Deploy");
        if (!run.Succeeded || !run.Output.Contains("./build.sh RefreshInstances")) return run.Succeeded;

        await lab.MustAsync("RefreshInstances");
        await lab.MustAsync("Deploy");
        return true;
    }

    /// <summary>Deploys as the deploy role, then retries as an administrator if the deploy role lacks permissions.</summary>
    private async Task<Deployment> DeployAsync(AWSCredentials role, IReadOnlyDictionary<string, string> oldTasks, string command)
    {
        // Run LocalUp separately, because the lab skips it in a run that assumes a role.
        if (await RunAsync("LocalUp") is { Succeeded: false } refused) return new(refused.Output, [], [], NeededAdministrator: false);

        var outputs = Outputs();
        var runner = new Runner();
        var run = await DeployAsAsync(role);
        var needsAdministrator = !run.Succeeded && (run.Output.Contains(AdminPhrase) || run.Output.Contains("not authorized"));
        if (needsAdministrator) run = await DeployAsAsync(null);
        if (!run.Succeeded) return new(run.Output, [], [], needsAdministrator);

        var newTasks = await lab.TasksBySlotAsync();
        var restarted = oldTasks.Keys.Where(slot => slot != "kibana" && newTasks.GetValueOrDefault(slot, oldTasks[slot]) != oldTasks[slot]);
        var changes = runner.Writes.Where(write => write.IsAChange && !RoutineWritePattern.IsMatch(write.Name)).Select(write => write.Name);
        if (Outputs() != outputs) changes = changes.Append("the stack's outputs");
        return new(null, [.. changes.Distinct()], [.. restarted], needsAdministrator);

        async Task<LabRun> DeployAsAsync(AWSCredentials? caller)
        {
            LabRun? result = null;
            await runner.RunAsync(async () => result = await RunAsync(command, caller));
            return result!;
        }
    }

    private string Outputs() => AppliedGraph.Read(lab.Settings)!.Graph.Outputs.GetRawText();

    private Task<LabRun> RunAsync(string command, AWSCredentials? role = null) =>
        lab.RunAsync(PrintedAdvice.SplitArguments(command), new() { Role = role });

    private SessionAWSCredentials DeployRole()
    {
        var role = lab.Settings.Infra.RoleName("deploy");
        var arn = $"arn:aws:sts::{lab.Settings.AccountId}:assumed-role/{role}/GitHubActions";
        var session = new Session("ASIADEPLOY", role, arn, "AROADEPLOY:GitHubActions", lab.Clock.Now.AddHours(12), "key", "token");
        lab.World.Do(() => lab.World.Get<Sessions>().Add(session));
        return new(session.AccessKeyId, session.Secret, session.Token);
    }

    [GeneratedRegex(@"(?<=^  restart ).*?(?=:|\r?$)", RegexOptions.Multiline)]
    private static partial Regex RestartPattern { get; }

    /// <summary>Matches the writes that every deployment makes: its progress and commit records, and its test indices.</summary>
    [GeneratedRegex("/roll/|/quorum-smoke|/quorum-probe")]
    private static partial Regex RoutineWritePattern { get; }

    /// <param name="Refusal">The output of a failed deployment, or null if the deployment succeeded.</param>
    /// <param name="Changes">The deployment's calls that changed something.</param>
    /// <param name="Restarted">The slots whose task was replaced.</param>
    private sealed record Deployment(string? Refusal, string[] Changes, string[] Restarted, bool NeededAdministrator)
    {
        public string[] Versions { get; init; } = [];

        /// <summary>Whether the deployment got the confirmation that the plan against the cluster asked for.</summary>
        public bool IsConfirmed { get; init; }
    }
}
