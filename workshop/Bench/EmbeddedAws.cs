using System.Diagnostics;
using System.Net.Http.Headers;
using Quorum.Base.Clients.Aws;

namespace Quorum.Bench;

/// <summary>The embedded AWS against moto: the same client, without an SDK, sends the same calls to both.</summary>
internal static class EmbeddedAws
{
    private const string Point = "Embedded AWS", Ecs = "AmazonEC2ContainerServiceV20141113.";
    private const int Callers = 8;
    private const string Definition =
        """{"family":"bench","networkMode":"host","containerDefinitions":[{"name":"e","image":"r/e:1","memory":512,"cpu":256}]}""";

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(0.25), Length = TimeSpan.FromSeconds(0.75);

    /// <summary>A cluster with one service of no task, as both servers can have it.</summary>
    private static readonly (string Target, string Body)[] Preparation =
    [
        (Ecs + "CreateCluster", """{"clusterName":"bench"}"""),
        (Ecs + "RegisterTaskDefinition", Definition),
        (Ecs + "CreateService", """{"cluster":"bench","serviceName":"s","taskDefinition":"bench","desiredCount":0}"""),
    ];

    private static readonly (string Service, string Target, string Body)[] Calls =
    [
        ("ecs", Ecs + "DescribeServices", """{"cluster":"bench","services":["s"]}"""),
        ("ecs", Ecs + "RegisterTaskDefinition", Definition),
    ];

    public static async Task RunAsync(Measurements bench)
    {
        using var folder = new TempFolder();
        var program = Path.Combine(bench.Root, "simulator", "Quorum.LocalCloud", "bin", "Debug", "Quorum.LocalCloud.dll");
        Task<Server> StartAsync(string name) => Server.StartAsync(
            bench.Shell, "dotnet",
            port => [program, "serve", "--folder", folder[name], "--port", $"{port}", "--runtime", "simulated"],
            "/_quorum/health");

        var noMoto = await bench.Shell.WhyNotAsync("moto_server", "--help") ?? "";
        await using var moto = noMoto.Length > 0 ? null
            : await Server.StartAsync(bench.Shell, "moto_server", port => ["-H", "127.0.0.1", "-p", $"{port}"], "/moto-api/");
        // The first start reads its files from the disk, and is not counted.
        List<double> starts = [];
        for (var run = 0; run <= bench.Runs; run++)
        {
            await using var server = await StartAsync($"start{run}");
            if (run > 0) starts.Add(server.StartSeconds);
        }
        await using var ours = await StartAsync("calls");
        var key = new LocalAccessKey(folder["calls/credentials"]);
        Add("time to first response", "s", starts, moto is null ? [] : [moto.StartSeconds]);
        await Task.Delay(Length);
        if (OperatingSystem.IsLinux()) Add("private memory, idle", "MB", [ours.OwnMegabytes], moto is null ? [] : [moto.OwnMegabytes]);

        foreach (var server in new[] { ours, moto }.OfType<Server>())
        {
            using var http = key.Client(service: "ecs");
            foreach (var (target, body) in Preparation) await SendAsync(http, server, target, body);
        }
        foreach (var (service, target, body) in Calls)
        {
            List<double> mine = [], theirs = [];
            for (var run = 0; run < bench.Runs; run++)
            {
                using var http = key.Client(service: service);
                mine.Add(await RateAsync(() => SendAsync(http, ours, target, body)));
                if (moto is not null) theirs.Add(await RateAsync(() => SendAsync(http, moto, target, body)));
            }
            Add($"calls ({target.Split('.')[1]})", "1/s", mine, theirs, moreIsBetter: true);
        }

        void Add(string what, string unit, IReadOnlyList<double> mine, IReadOnlyList<double> theirs, bool moreIsBetter = false) =>
            bench.Add(new(Point, what, unit, mine, "moto", theirs) { Skipped = noMoto, MoreIsBetter = moreIsBetter });
    }

    /// <summary>Calls in a second, after a warm-up.</summary>
    private static async Task<double> RateAsync(Func<Task> call)
    {
        await CountAsync(WarmUp);
        return await CountAsync(Length) / Length.TotalSeconds;

        async Task<int> CountAsync(TimeSpan length)
        {
            var watch = Stopwatch.StartNew();
            var callers = Enumerable.Range(0, Callers).Select(_ => Task.Run(async () =>
            {
                var calls = 0;
                for (; watch.Elapsed < length; calls++) await call();
                return calls;
            }));
            return (await Task.WhenAll(callers)).Sum();
        }
    }

    /// <summary>Signed with our server's key for both: the other one reads the scope only.</summary>
    private static async Task SendAsync(HttpClient http, Server server, string target, string body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, server.Address + "/");
        request.Headers.Add("X-Amz-Target", target);
        request.Content = new StringContent(body, new MediaTypeHeaderValue("application/x-amz-json-1.1"));
        using var answer = await http.SendAsync(request);
        answer.EnsureSuccessStatusCode();
    }
}
