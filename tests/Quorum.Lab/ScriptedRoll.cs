using System.Diagnostics;
using Quorum.Elasticsearch;
using Quorum.Smoke;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Testing;

/// <summary>
/// The same restarts as a team without a tool scripts them, one node after the other in the order of their names: with care, by the steps
/// that Elasticsearch gives for a rolling restart; and without.
/// </summary>
internal static class ScriptedRoll
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5), Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>https://www.elastic.co/guide/en/elasticsearch/reference/8.17/restart-cluster.html#restart-cluster-rolling</summary>
    public static Task<EndToEndResult> CarefulAsync(Lab lab) => RunAsync(
        lab,
        async (client, service, nodes) =>
        {
            await AllocationAsync(client, "primaries");
            await client.FlushAsync(lab.Cancellation);
            await AwsAsync(lab, "ecs", "update-service", "--service", service, "--force-new-deployment");
            await AwsAsync(lab, "ecs", "wait", "services-stable", "--services", service);
            await HealthyAsync(client, service, $"wait_for_nodes={nodes}");
            await AllocationAsync(client, null);
            await HealthyAsync(client, service, "wait_for_status=green");
        });

    /// <summary>The next one as soon as the last one is in the cluster again, whatever its shards do.</summary>
    public static Task<EndToEndResult> CarelessAsync(Lab lab) => CarelessAsync(lab, _ => { });

    /// <param name="restarted">Told the times of each node. The call of the AWS CLI counts as its drain.</param>
    public static Task<EndToEndResult> CarelessAsync(Lab lab, Action<RestartTimes> restarted) => RunAsync(
        lab,
        async (client, service, _) =>
        {
            var began = DateTimeOffset.UtcNow;
            var before = await StartedAsync(client, service);
            await AwsAsync(lab, "ecs", "update-service", "--service", service, "--force-new-deployment");
            var asked = DateTimeOffset.UtcNow;
            DateTimeOffset? gone = null, started;
            while ((started = await StartedAsync(client, service)) is null || started == before)
            {
                if (started is null) gone ??= DateTimeOffset.UtcNow;
                await lab.Clock.Delay(Pause, lab.Cancellation);
            }
            var back = DateTimeOffset.UtcNow;
            restarted(RestartTimes.InOrder(service, began, asked, gone ?? asked, started.Value, back, back, back));
        });

    private static async Task<EndToEndResult> RunAsync(Lab lab, Func<ElasticsearchClient, string, int, Task> restart)
    {
        Require(ProcessRun.OnPath("aws") is not null, "the AWS CLI is not installed");
        var client = await lab.ClientAsync();
        var before = await lab.TasksBySlotAsync();
        await using var proof = await WriterProof.StartAsync(
            client, new ProofOptions { GreenWithin = Limit }, lab.Clock, lab.Cancellation,
            endpoint: await lab.EndpointClientAsync());
        var watch = Stopwatch.StartNew();
        foreach (var service in before.Keys.Order(StringComparer.Ordinal)) await restart(client, service, before.Count);
        var took = watch.Elapsed.TotalSeconds;
        var proved = await proof.FinishAsync(lab.Cancellation);
        var after = await lab.TasksBySlotAsync();
        Require(after.Count == before.Count && after.All(task => before[task.Key] != task.Value), "the script did not restart every task");
        return new($"{string.Join(" → ", before.Keys.Order())}; {proved.Seen}", proved, took);
    }

    /// <summary>When the slot's process started; null while it is not in the cluster.</summary>
    private static async Task<DateTimeOffset?> StartedAsync(ElasticsearchClient client, string service)
    {
        try
        {
            return (await client.NodesAsync(default)).FirstOrDefault(node => node.Name == service)?.Started;
        }
        catch (ElasticsearchException)
        {
            return null;
        }
    }

    private static Task AllocationAsync(ElasticsearchClient client, string? enable) =>
        client.PutSettingsAsync(new Dictionary<string, string?> { ["cluster.routing.allocation.enable"] = enable }, default);

    private static async Task HealthyAsync(ElasticsearchClient client, string service, string until) =>
        Require(!(await client.WaitAsync(until, Limit, default)).TimedOut, $"{service} was not back within {Limit.TotalMinutes:0} min");

    private static async Task AwsAsync(Lab lab, params string[] arguments)
    {
        var settings = lab.Settings;
        string[] where = ["--endpoint-url", settings.LocalEndpoint, "--region", settings.Region, "--cluster", settings.EcsClusterName];
        var variables = new Dictionary<string, string?>
        {
            ["AWS_SHARED_CREDENTIALS_FILE"] = settings.LocalKeyFile,
            ["AWS_PAGER"] = "",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        };
        var run = await ProcessRun.RunAsync(ProcessRun.Start("aws", lab.Root, [.. arguments, .. where], variables));
        Require(run.ExitCode == 0, $"aws {string.Join(' ', arguments)} ended with {run.All}");
    }
}
