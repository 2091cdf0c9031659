using System.Text.RegularExpressions;
using Quorum.Elasticsearch;
using Quorum.Rollout;
using Quorum.Smoke;

namespace Quorum.Stories.BadDays;

/// <summary>
/// Says for each runbook how to see the trouble in its title. A day that names a runbook must cause that trouble and
/// end without it. Otherwise its good end would prove nothing.
/// </summary>
internal static partial class RunbookTroubles
{
    public static IReadOnlyDictionary<string, Func<Lab, Task<bool>>> ByRunbook { get; } =
        new Dictionary<string, Func<Lab, Task<bool>>>
        {
            ["disk-full"] = ClusterDays.IsReadOnlyAsync,
            ["expired-certificate"] = IsRefusedAsExpiredAsync,
            ["failed-upgrade"] = HasFailedOnANewVersionAsync,
            ["lost-state"] = HasDamagedJournalAsync,
            ["quorum-lost"] = When(status => status is { Master: "", Problem.Name: "quorum-lost" }),
            ["red"] = When(status => status.Health == HealthStatus.Red),
            ["runner-died"] = When(status => status is { IsBeingChanged: true, UnderWay: [_, ..] }),
            ["slot-lost"] = When(status => status.Problem is { Runbook: "slot-lost" }),
            ["slot-will-not-start"] = When(status => status.Problem is { Name: "not-starting" or "other-cluster" }),
            ["stuck-roll"] = When(status => status is { UnderWay: [_, ..], Problem.Name: "unassigned" or "cramped" }),
            ["wrong-deploy"] = RefusesNewIndicesAsync,
            ["zone-lost"] = When(status => status.Zones.Any(zone => zone.Slots.All(slot => !slot.InCluster))),
        };

    private static async Task<bool> IsRefusedAsExpiredAsync(Lab lab)
    {
        var why = await lab.OnClusterAsync(cluster => cluster.WhyAwayAsync(lab.Cancellation));
        return why?.Contains("certificate expired on", StringComparison.Ordinal) == true;
    }

    /// <summary>Writes as an application does that begins a new index each day.</summary>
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

    private static Func<Lab, Task<bool>> When(Func<ClusterStatus, bool> holds) => async lab => holds(await lab.StatusAsync());

    private static async Task<bool> HasFailedOnANewVersionAsync(Lab lab)
    {
        var services = await lab.OnClusterAsync(cluster => cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, lab.Cancellation).AsTask());
        var newest = services.Slots.Max(slot => slot.Version);
        var joined = Lab.Slots(await lab.StatusAsync()).Where(slot => slot.InCluster);
        return joined.All(slot => ElasticsearchVersion.Parse(slot.Version) < newest);
    }

    /// <summary>The file is read, because any command would put the damage aside before the follower sees it.</summary>
    private static Task<bool> HasDamagedJournalAsync(Lab lab)
    {
        var journal = RepositoryCopy.Read(Path.Combine(lab.Settings.LocalFolder, "state", "journal"));
        return Task.FromResult(journal.Split('\n').SkipLast(1).Any(line => !JournalLine.IsMatch(line)));
    }

    [GeneratedRegex(@"^\S{16} \S")]
    private static partial Regex JournalLine { get; }
}
