using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>Takes a snapshot so slowly that ILM can roll over or shrink an index while it runs.</summary>
internal static class LongSnapshot
{
    private const string Repository = "/_snapshot/quorum", RateSetting = "max_snapshot_bytes_per_sec";

    /// <summary>Random bytes do not compress, so real nodes need about 40 seconds to save them.</summary>
    private const int BallastBytes = 60_000;

    public static async Task TakeAsync(Lab lab, Func<Task> meanwhile)
    {
        var ballast = new JsonObject { ["noise"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(BallastBytes)) };
        await lab.SendAsync("PUT", "/ballast", """{"settings":{"number_of_replicas":0},"mappings":{"dynamic":false}}""");
        await lab.SendAsync("POST", "/ballast/_doc", ballast.ToJsonString());
        var registration = (await lab.GetAsync(Repository))["quorum"]!;
        var throttled = new JsonObject { ["type"] = "fs", ["settings"] = registration["settings"]!.DeepClone() };
        throttled["settings"]![RateSetting] = "2kb";
        await lab.SendAsync("PUT", Repository, throttled.ToJsonString());

        var snapshot = $"{Repository}/quorum-manual-{lab.Clock.Now.UtcDateTime:yyyyMMdd-HHmmss-fff}";
        await lab.SendAsync("PUT", snapshot, """{"partial":true}""");
        await meanwhile();
        var stateAfterChange = await StateAsync();
        await lab.UntilAsync(async () => await StateAsync() != "IN_PROGRESS");

        throttled["settings"]!.AsObject().Remove(RateSetting);
        await lab.SendAsync("PUT", Repository, throttled.ToJsonString());
        Assert.Equal(("IN_PROGRESS", "SUCCESS"), (stateAfterChange, await StateAsync()));

        async Task<string> StateAsync() => $"{(await lab.GetAsync(snapshot))["snapshots"]![0]!["state"]}";
    }
}
