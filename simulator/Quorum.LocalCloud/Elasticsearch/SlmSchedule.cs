using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Base.Input.Values;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Takes the snapshots of lifecycle policies at their time and deletes the expired ones.</summary>
internal sealed class SlmSchedule(World world, ClusterModel model, SnapshotFiles files)
{
    private const string RetentionSchedule = "slm.retention_schedule", EachNight = "0 30 1 * * ?";

    private readonly Dictionary<(string Cluster, string Policy), long> _armed = [];
    private readonly HashSet<string> _retaining = [];

    /// <summary>Called after each change of metadata: arms what is new or changed. Under the world's lock.</summary>
    public void Arm(ClusterState state)
    {
        if (state.SlmPolicies.Count > 0 && _retaining.Add(state.Uuid)) Retain(state);
        foreach (var policy in state.SlmPolicies.Values)
        {
            if (_armed.GetValueOrDefault((state.Uuid, policy.Id)) == policy.Version) continue;
            _armed[(state.Uuid, policy.Id)] = policy.Version;
            After(state, policy);
        }
    }

    /// <summary>Retention is a task of its own. It goes by the policy's name in each snapshot, whichever cluster took it.</summary>
    private void Retain(ClusterState state)
    {
        if (new Cron(state.Setting(RetentionSchedule) ?? EachNight).Next(world.UtcNow) is not { } next) return;
        world.Queue.After(next - world.UtcNow, () =>
        {
            try
            {
                foreach (var policy in state.SlmPolicies.Values.Where(_ => state.SlmMode == "RUNNING").ToList()) Expire(state, policy);
            }
            catch (RestError)
            {
                // A real node only logs a deletion that has failed, and tries again the next time.
            }
            Retain(state);
        });
    }

    private void After(ClusterState state, SlmPolicy policy)
    {
        if (new Cron(policy.Schedule).Next(world.UtcNow) is not { } next) return;
        world.Queue.After(next - world.UtcNow, () =>
        {
            // The policy was replaced or deleted meanwhile; a new one has its own schedule.
            if (state.SlmPolicies.GetValueOrDefault(policy.Id) is not { } now || now.Version != policy.Version)
                return;
            if (state.SlmMode == "RUNNING")
            {
                try
                {
                    Take(model, files, state, now, SnapshotName(now.Name, world.UtcNow));
                }
                catch (RestError failed)
                {
                    var failure = new SlmRun(now.Name, model.Now, failed.Message);
                    if (state.Master is { } master)
                        model.PutSlmPolicy(master, now with { LastFailure = failure, FailuresSinceSuccess = now.FailuresSinceSuccess + 1 });
                }
            }
            After(state, policy);
        });
    }

    /// <summary>False without a master.</summary>
    internal static bool Take(ClusterModel model, SnapshotFiles files, ClusterState state, SlmPolicy policy, string name)
    {
        if (!state.Repositories.TryGetValue(policy.Repository, out var repository))
            throw new RestError(404, "repository_missing_exception", $"[{policy.Repository}] missing");
        var config = JsonNode.Parse(policy.Definition)?["config"] as JsonObject;
        if (Rest.Take(model, files, state, repository, name, policy.Id, config) is not { } taken)
            return false;
        return model.PutSlmPolicy(state.Master!, policy with { LastSuccess = new SlmRun(taken.Name, model.Now), FailuresSinceSuccess = 0 })
            == UpdateOutcome.Done;
    }

    private void Expire(ClusterState state, SlmPolicy policy)
    {
        if (!state.Repositories.TryGetValue(policy.Repository, out var repository) || state.Master is not { } master)
            return;
        var own = repository.Snapshots
            .Where(each => each.Policy == policy.Id && each.EndedAt is not null)
            .OrderByDescending(each => each.StartedAt)
            .ToArray();
        foreach (var old in own.Skip(policy.MinCount ?? 0).Where(TooMany).ToArray())
            if (model.DeleteSnapshot(master, repository, old) == UpdateOutcome.Done) files.Delete(master, repository, old);

        bool TooMany(Snapshot each) =>
            Array.IndexOf(own, each) >= (policy.MaxCount ?? int.MaxValue)
            || (policy.ExpireAfter is { } age && model.Now - each.StartedAt > age);
    }

    /// <exception cref="RestError">As the real server refuses it.</exception>
    internal static void Check(RestCall call, ClusterState state, string schedule, DateTimeOffset now)
    {
        const string setting = "slm.minimum_interval";
        var least = state.Setting(setting) ?? call.Node.Start.Settings.GetValueOrDefault(setting) ?? "15m";
        var cron = new Cron(schedule);
        if (cron.Problem is { } problem) throw RestError.Invalid($"invalid schedule: [{schedule}] {problem}");
        if (cron.Interval is not null && new Version(call.Node.Version.Major, call.Node.Version.Minor) < Cron.FirstVersionWithIntervals)
            throw RestError.Invalid($"invalid schedule: [{schedule}] is not a cron expression");

        // Elasticsearch looks only at the next two runs, so it accepts a schedule with uneven gaps at some times of the day.
        var gap = cron.Next(now) is { } next ? cron.Next(next) - next : null;
        if (gap < TimeValue.Parse(least) || gap == TimeSpan.Zero)
            throw RestError.Argument($"invalid schedule [{schedule}]: schedule would be too frequent, executing more than every [{least}]");
        if (gap is null) call.StoresOnly($"the schedule {schedule}");
    }

    /// <summary>Date math of the name resolved (<c>{now/d}</c>), and what makes it unique, as SLM does.</summary>
    internal static string SnapshotName(string name, DateTimeOffset now) =>
        name.Trim('<', '>')
            .Replace("{now/d}", now.UtcDateTime.ToString("yyyy.MM.dd", CultureInfo.InvariantCulture), StringComparison.Ordinal)
        + $"-{Guid.NewGuid():N}";
}
