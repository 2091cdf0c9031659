using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Restore;

/// <summary>Helpers for tests that resume a restore.</summary>
internal static class UnfinishedRestore
{
    /// <summary>Kills the command as soon as Elasticsearch has accepted its first restore request.</summary>
    public static async Task KillAfterTheRestoreRequestAsync(this Lab lab, string command)
    {
        Runner runner = null!;
        runner = new() { BeforeEachWrite = KillIfDue };
        await runner.RunAsync(() => lab.MustAsync(command));
        Assert.True(runner.IsDead);
        await lab.Clock.Delay(TimeSpan.FromMinutes(2), lab.Cancellation);

        void KillIfDue()
        {
            if (runner.Writes.Exists(write => write.Name.EndsWith("/_restore"))) runner.Kill();
        }
    }

    /// <summary>Rewrites the record of the unfinished restore with only the fields that release 1.6.0 wrote.</summary>
    public static async Task DowngradeRestoreRecordAsync(this Lab lab, bool hasState)
    {
        string[] fields = ["Request", "Snapshot", "Placement", "Undo", "WorkingKeys", "Retentions", "Shutdowns", "SnapshotsUntil"];
        var name = $"{lab.Settings.ParameterPath}/roll/restore";
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var stored = JsonNode.Parse((await aws.Ssm.FindAsync(name, lab.Cancellation))!.Value)!;

        var record = new JsonObject { ["HasState"] = hasState };
        foreach (var field in fields) record[field] = stored[field]?.DeepClone();
        await aws.Ssm.WriteAsync(name, record.ToJsonString(), overwrite: true, lab.Cancellation);
    }
}
