using System.Text.Json.Nodes;
using Quorum.Base.Input.Values;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Snapshot lifecycle management: policies, and taking one by hand. The schedule itself is SlmSchedule's.
internal sealed partial class Rest
{
    /// <summary>The default of <c>slm.health.failed_snapshot_warn_threshold</c>.</summary>
    private const int UnhealthyFailures = 5;

    private static List<SlmPolicy> UnhealthyPolicies(ClusterState state) =>
        [.. state.SlmPolicies.Values.Where(policy => policy.FailuresSinceSuccess >= UnhealthyFailures)];

    private static (string, string) SlmHealth(ClusterState state)
    {
        if (state.SlmMode != "RUNNING") return ("yellow", "Snapshot Lifecycle Management is not running");

        return UnhealthyPolicies(state).Count is > 0 and var count
            ? ("yellow", $"Encountered [{count}] unhealthy snapshot lifecycle management policies.")
            : ("green", "Snapshot Lifecycle Management is running");
    }

    private static object[] SlmDiagnosis(ClusterState state)
    {
        if (state.SlmMode != "RUNNING") return [new { cause = "Snapshot Lifecycle Management is stopped" }];

        var policies = UnhealthyPolicies(state);
        var causes = policies.Select(policy => $"[{policy.Id}] had [{policy.FailuresSinceSuccess}] repeated failures");
        return [new { cause = string.Join('\n', causes), affected_resources = new { slm_policies = policies.Select(each => each.Id) } }];
    }

    private static SlmPolicy Policy(RestCall call, ClusterState state) => state.SlmPolicies.GetValueOrDefault(call["id"]!)
        ?? throw RestError.Missing($"snapshot lifecycle policy or policies [{call["id"]}] not found");

    private object Policies(RestCall call, ClusterState state) =>
        (call["id"] is null ? state.SlmPolicies.Values.ToArray() : [Policy(call, state)]).ToDictionary(policy => policy.Id, policy => new
        {
            version = policy.Version,
            modified_date_millis = Millis(policy.ModifiedAt),
            policy = JsonNode.Parse(policy.Definition),
            next_execution_millis = new Cron(policy.Schedule).Next(world.UtcNow)?.ToUnixTimeMilliseconds() ?? -1,
            last_success = Shown(policy.LastSuccess),
            last_failure = Shown(policy.LastFailure),
        });

    private object? Shown(SlmRun? run) =>
        run is null ? null : new { snapshot_name = run.Snapshot, time = Millis(run.At), details = run.Details };

    private Task<RestReply> PutPolicyAsync(RestCall call)
    {
        var json = call.Json("name", "schedule", "repository", "config", "retention", "unhealthy_if_no_snapshot_within");
        var (name, schedule, repository) = (Text("name"), Text("schedule"), Text("repository"));
        var retention = json["retention"];
        TimeSpan? expire = retention?["expire_after"] is { } age ? RestCall.Time("expire_after", $"{age}") : null;
        return UpdateAsync(call, state =>
        {
            SlmSchedule.Check(call, state, schedule, world.UtcNow);
            if (!state.Repositories.ContainsKey(repository)) throw RestError.Argument($"no such repository [{repository}]");
            var old = state.SlmPolicies.GetValueOrDefault(call["id"]!);
            return model.PutSlmPolicy(call.Node, new SlmPolicy(
                call["id"]!,
                (old?.Version ?? 0) + 1,
                model.Now,
                name,
                schedule,
                repository,
                expire,
                Count("min_count"),
                Count("max_count"),
                json.ToJsonString())
            {
                LastSuccess = old?.LastSuccess,
                LastFailure = old?.LastFailure,
                FailuresSinceSuccess = old?.FailuresSinceSuccess ?? 0,
            });
        });

        int? Count(string key) => int.TryParse($"{retention?[key]}", out var count) ? count : null;

        string Text(string key) => $"{json[key] ?? throw RestError.Argument($"Required [{key}]")}";
    }

    private UpdateOutcome DeletePolicy(RestCall call, ClusterState state) => model.DeleteSlmPolicy(call.Node, Policy(call, state));

    private Task<RestReply> ExecutePolicyAsync(RestCall call)
    {
        var taken = "";
        return UpdateAsync(
            call,
            state =>
            {
                var policy = Policy(call, state);
                taken = SlmSchedule.SnapshotName(policy.Name, world.UtcNow);
                return SlmSchedule.Take(model, files, state, policy, taken) ? UpdateOutcome.Done : UpdateOutcome.NoMaster;
            },
            _ => new { snapshot_name = taken });
    }
}
