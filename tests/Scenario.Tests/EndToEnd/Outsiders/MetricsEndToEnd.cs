using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Scenarios.Features.Logins;

namespace Quorum.Scenarios.EndToEnd.Outsiders;

/// <summary>
/// Runs the exporter and Prometheus as docs/guides/metrics.md describes, except for the port, folder and scrape interval.
/// </summary>
internal sealed class MetricsEndToEnd(Lab lab) : IDisposable
{
    public static readonly EndToEndTest EndToEndCase = new(
        "prometheus", "the real exporter and Prometheus, set up as the manual says, follow a roll", RunAsync);

    private const string NodeCountMetric = "elasticsearch_cluster_health_number_of_nodes";

    /// <summary>The paths that OpenTelemetry's elasticsearchreceiver requests, taken from its source code.</summary>
    private static readonly string[] OpenTelemetryPaths =
    [
        "/", "/_nodes/_all/", "/_cluster/health", "/_all/_stats/_all", "/_cluster/stats/nodes/_all",
        "/_nodes/_all/stats/breaker,indices,process,jvm,thread_pool,transport,http,fs,ingest,adaptive_selection,discovery,script,os,"
            + "indexing_pressure/store,docs,indexing,get,search,merge,refresh,flush,warmer,query_cache,fielddata,translog",
    ];

    private readonly Page _page = new("docs/guides/metrics.md");
    private readonly List<Process> _processes = [];
    private readonly HttpClient _prometheus = new() { BaseAddress = new($"http://127.0.0.1:{TestPorts.FindFree()}") };

    private string Log => File.ReadAllText(lab.PathOf("artifacts/metrics.log"));

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Kill();
            process.WaitForExit();
            process.Dispose();
        }

        _prometheus.Dispose();
    }

    private static async Task<EndToEndResult> RunAsync(Lab lab)
    {
        Assert.SkipUnless(lab.IsReal, "simulated nodes have few statistics");
        Assert.SkipWhen(ProcessRun.OnPath("prometheus") is null, "it needs Prometheus");
        Assert.SkipWhen(ProcessRun.OnPath("prometheus-elasticsearch-exporter") is null, "it needs the exporter");

        using var testCase = new MetricsEndToEnd(lab);
        await lab.FillAsync("measured", documents: 30, replicas: 1);
        await testCase.StartAsync();
        return await testCase.FollowARollAsync();
    }

    private async Task StartAsync()
    {
        await lab.MustAsync(_page.Take(_page.Commands.Single()));
        var task = new ApplicationTask(lab, "prometheus");
        var variables = await task.ReadVariablesAsync();

        using var otelClient = task.Client();
        foreach (var path in OpenTelemetryPaths) Assert.DoesNotContain("security_exception", await otelClient.GetStringAsync(path));

        var port = $":{TestPorts.FindFree()}";
        var script = string.Concat(_page.Text.Split("```sh\n").Skip(1).Select(block => block.Split("```")[0]));
        lab.Copy.Write("artifacts/prometheus.yml", _page.Files["prometheus.yml"].Replace(":9114", port).Replace("30s", "5s"));
        StartScript(script.Replace(":9114", port).Replace("/tmp/", "./"), variables);

        var address = _prometheus.BaseAddress!.Authority;
        StartScript($"exec prometheus --config.file=prometheus.yml --storage.tsdb.path=series --web.listen-address={address}", null);
    }

    private async Task<EndToEndResult> FollowARollAsync()
    {
        await UntilAsync("count(elasticsearch_process_cpu_percent) == 3");
        await UntilAsync("elasticsearch_indices_docs_primary{index='measured'} == 30");
        await UntilAsync("elasticsearch_snapshot_stats_number_of_snapshots > 0");

        lab.ConfigureRecovery("71mb");
        await lab.MustAsync("Deploy");
        await lab.SendAsync("PUT", "/measured/_doc/after?refresh=true", "{}");

        await UntilAsync("elasticsearch_indices_docs_primary{index='measured'} == 31");
        await UntilAsync("count(elasticsearch_process_cpu_percent) == 3");
        Assert.Equal(2, await QueryAsync($"min(min_over_time({NodeCountMetric}[1h]))"));
        Assert.DoesNotMatch("code 40[13]", Log);

        var series = await QueryAsync("count({__name__=~'elasticsearch_.+'})");
        var scrapesWithHealth = await QueryAsync($"sum(count_over_time({NodeCountMetric}[1h]))");
        var scrapes = await QueryAsync("count_over_time(up[1h])");
        return new(
            $"{series} series; {scrapesWithHealth} of {scrapes} scrapes had the cluster's health, with 2 or 3 nodes; "
            + $"no request was denied");
    }

    private void StartScript(string script, IReadOnlyDictionary<string, string?>? variables)
    {
        var start = ProcessRun.Start("sh", lab.PathOf("artifacts"), ["-ec", $"exec >>metrics.log 2>&1\n{script}"], variables);
        _processes.Add(Process.Start(start)!);
    }

    private Task UntilAsync(string query) => lab.UntilAsync(async () => await QueryAsync(query) is not null);

    /// <returns>Null if Prometheus is still starting, or if no series matches the query.</returns>
    private async Task<double?> QueryAsync(string query)
    {
        if (_processes.Exists(process => process.HasExited)) throw new GuaranteeViolatedException($"a program has ended: {Log}");
        try
        {
            var answer = await _prometheus.GetFromJsonAsync<JsonObject>($"/api/v1/query?query={Uri.EscapeDataString(query)}");
            var value = answer!["data"]!["result"]!.AsArray().FirstOrDefault()?["value"]![1];
            return value is null ? null : double.Parse($"{value}", CultureInfo.InvariantCulture);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
