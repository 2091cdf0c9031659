using Quorum.Base.Clients.Elasticsearch;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Checks the recovery rate that real nodes derive from the bandwidth settings that Quorum configures.</summary>
internal static class RecoveryRateEndToEnd
{
    public static readonly (string, string)[] Hardware = [("SlotInstanceType", "m6i.4xlarge"), ("InfraOptions", "volumeThroughput=500")];

    public static readonly EndToEndTest EndToEndCase = new(
        "recovery-rate", "nodes with volumes of 500 MiB/s recover at the rate that Quorum expects, unless the team sets one", RunAsync);

    private static async Task<EndToEndResult> RunAsync(Lab lab)
    {
        await lab.MustDeployAsync();
        await RequireRateAsync(lab, mebibytes: 200);

        lab.ConfigureRecovery("62mb");
        await lab.MustDeployAsync();
        await RequireRateAsync(lab, mebibytes: 62);
        return new("each node logged a limit of 200mb, and then the team's 62mb");
    }

    private static async Task RequireRateAsync(Lab lab, long mebibytes)
    {
        // A node logs its recovery rate limit whenever the setting changes.
        foreach (var value in (string[])["\"99mb\"", "null"])
            await lab.SendAsync("PUT", "/_cluster/settings", $$$"""{"persistent":{"{{{CopyRate.Setting}}}":{{{value}}}}}""");

        var client = await lab.ClientAsync();
        var settings = await client.SettingsAsync(lab.Cancellation);
        foreach (var node in await client.NodesAsync(lab.Cancellation))
        {
            Assert.Equal(mebibytes << 20, CopyRate.Of(node, settings));
            while (await LastLimitAsync(lab, node.Name) is null or "99mb") await lab.PauseAsync();

            Assert.Equal($"{mebibytes}mb", await LastLimitAsync(lab, node.Name));
        }
    }

    private static async Task<string?> LastLimitAsync(Lab lab, string slot)
    {
        var lines = await lab.OnClusterAsync((_, cluster) => cluster.LogsAsync(slot, lab.Cancellation));
        return lines.Select(line => line.Text.Split("using rate limit [")).LastOrDefault(parts => parts.Length > 1)?[1].Split(']')[0];
    }
}
