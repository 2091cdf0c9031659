using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Status;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Scenarios.Failures;

/// <summary>
/// Detects the problem that each runbook describes. A scenario for a runbook must have the problem after its set-up, but not at the end.
/// Otherwise the scenario could pass without testing the runbook.
/// </summary>
internal static partial class RunbookSymptoms
{
    public static IReadOnlyDictionary<string, Func<Lab, Task<bool>>> ByRunbook { get; } =
        new Dictionary<string, Func<Lab, Task<bool>>>
        {
            ["disk-full"] = ClusterFailures.IsReadOnlyAsync,
            ["expired-certificate"] = IsRefusedAsExpiredAsync,
            ["failed-upgrade"] = HasFailedOnANewVersionAsync,
            ["lost-state"] = HasDamagedJournalAsync,
            ["quorum-lost"] = StatusMatches(status => status is { Master: "", Problem.Name: "quorum-lost" }),
            ["red"] = StatusMatches(status => status.Health == HealthStatus.Red),
            ["runner-died"] = StatusMatches(status => status is { IsBeingChanged: true, UnderWay: [_, ..] }),
            ["slot-lost"] = StatusMatches(status => status.Problem is { Runbook: "slot-lost" }),
            ["slot-will-not-start"] = StatusMatches(status => status.Problem is { Name: "not-starting" or "other-cluster" }),
            ["stuck-roll"] = StatusMatches(status => status is { UnderWay: [_, ..], Problem.Name: "unassigned" or "cramped" }),
            ["wrong-deploy"] = RefusesNewIndicesAsync,
            ["zone-lost"] = StatusMatches(status => status.Zones.Any(zone => zone.Slots.All(slot => !slot.InCluster))),
        };

    private static async Task<bool> IsRefusedAsExpiredAsync(Lab lab)
    {
        var why = await lab.OnClusterAsync(cluster => cluster.WhyAwayAsync(lab.Cancellation));
        return why?.Contains("certificate expired on", StringComparison.Ordinal) == true;
    }

    /// <summary>Returns whether a write to a new index is refused, as it would be for an application that uses daily indices.</summary>
    private static async Task<bool> RefusesNewIndicesAsync(Lab lab)
    {
        try
        {
            await lab.SendAsync("PUT", "/today/_doc/1", "{}");
        }
        catch (ElasticsearchException refused) when (refused.Message.Contains("auto_create_index", StringComparison.Ordinal))
        {
            return true;
        }

        await lab.SendAsync("DELETE", "/today");
        return false;
    }

    private static Func<Lab, Task<bool>> StatusMatches(Func<ClusterStatus, bool> predicate) =>
        async lab => predicate(await lab.StatusAsync());

    private static async Task<bool> HasFailedOnANewVersionAsync(Lab lab)
    {
        var services = await lab.OnClusterAsync(cluster => cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, lab.Cancellation).AsTask());
        var newest = services.Slots.Max(slot => slot.Version);
        var joined = Lab.Slots(await lab.StatusAsync()).Where(slot => slot.InCluster);
        return joined.All(slot => ElasticsearchVersion.Parse(slot.Version) < newest);
    }

    /// <summary>Reads the journal file directly, because a command would move the damaged part aside before the operator sees it.</summary>
    private static Task<bool> HasDamagedJournalAsync(Lab lab)
    {
        var journal = RepositoryCopy.Read(Path.Combine(lab.Settings.LocalFolder, "state", "journal"));
        return Task.FromResult(journal.Split('\n').SkipLast(1).Any(line => !JournalLine.IsMatch(line)));
    }

    [GeneratedRegex(@"^\S{16} \S")]
    private static partial Regex JournalLine { get; }
}
