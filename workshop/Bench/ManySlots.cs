using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Bench;

/// <summary>
/// Measures how long the write proof's clients wait during a roll of a large cluster on the embedded AWS, with TLS and authentication.
/// </summary>
internal static partial class ManySlots
{
    private const string Heading = "90 simulated nodes, 8,600 copies";
    private const int Indices = 86, Shards = 50;

    private static readonly TimeSpan GreenTimeout = TimeSpan.FromMinutes(3);

    public static async Task RunAsync(Measurements bench)
    {
        await using var sandbox = new Sandbox(bench.Root, "simulated", "--slots-per-zone", "30");
        await sandbox.BuildAsync("Deploy");
        await FillAsync(sandbox);
        File.AppendAllText(Path.Combine(sandbox.ConfigFolder, "elasticsearch.yml"), "\n# changed\n");
        var wait = LongestWait().Match(await sandbox.BuildAsync("Deploy"));
        if (!wait.Success) throw new StageException("The roll did not report how long its clients waited.", "set WriteProbe to true");
        var seconds = double.Parse(wait.Groups[1].Value, CultureInfo.InvariantCulture);
        bench.Add(new(Heading, "longest wait of a client", "s", [seconds]) { Aim = 3 });
        bench.Add(new(Heading, "the roll", "s", [sandbox.Seconds("RollService")]));
    }

    private static async Task FillAsync(Sandbox sandbox)
    {
        using var context = sandbox.Context();
        var cluster = await context.FindClusterAsync(default);
        var login = await cluster.LoginAsync(ClusterUse.Admin, default);
        using var http = new HttpMessageInvoker(DirectAccess.Create(login?.CaPem, login?.Credentials, Redaction.Shared));
        var client = new ElasticsearchClient(http, await cluster.NodesAsync(default), new() { AttemptTimeout = GreenTimeout });
        await Parallel.ForAsync(0, Indices, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, cancellation) =>
            await client.CreateIndexAsync($"logs-{number}", Shards, replicas: 1, cancellation));
        var health = await client.WaitAsync("wait_for_status=green&wait_for_no_relocating_shards=true", GreenTimeout, default);
        if (health.TimedOut || health.ActiveShards < 2 * Indices * Shards)
            throw new StageException($"The cluster did not settle: {health}", "run the benchmark again on an idle machine");
    }

    [GeneratedRegex(@"clients\s+waited\s+at\s+most\s+([0-9.]+)")]
    private static partial Regex LongestWait();
}
