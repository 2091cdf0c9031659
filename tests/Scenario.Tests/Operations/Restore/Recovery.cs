using Quorum.Base.Cluster.Security;
using Quorum.Features.Snapshots;
using Quorum.Foundation;

namespace Quorum.Scenarios.Operations.Restore;

/// <summary>Helpers for tests of RestoreData and WipeSlot.</summary>
internal static class Recovery
{
    public static Task<StageOutcome> RestoreAsync(this Lab lab, string[] options) => lab.OutcomeOfAsync(["RestoreData", .. options]);

    public static Task<StageOutcome> WipeAsync(this Lab lab, string slot) => lab.OutcomeOfAsync($"WipeSlot --slot-to-wipe {slot}");

    /// <summary>Copies the snapshot repository into a subfolder, where the copy acts as another cluster's repository.</summary>
    /// <returns>The folder's path.</returns>
    public static string CopySnapshots(this Lab lab, string folder)
    {
        var copy = Path.Combine(lab.Settings.LocalSnapshotFolder, folder);
        Lab.CopyFolder(lab.Settings.LocalSnapshotFolder, copy);
        return copy;
    }

    /// <summary>Runs the first printed command that contains the text. A request is confirmed, as the user would be asked to.</summary>
    public static Task<LabRun> RunPrintedAsync(this Lab lab, LabRun run, string text)
    {
        var command = PrintedAdvice.AllCommands(run.Output).FirstOrDefault(words => string.Join(' ', words).Contains(text));
        Assert.True(command is not null, $"No printed command contains {text}:\n{run.Output}");

        var needsConfirmation = command[0] == "Curl" && !command.Contains("--confirm");
        return lab.MustAsync(needsConfirmation ? [.. command, "--confirm", Lab.ClusterName] : command);
    }

    /// <summary>Creates an index with documents.</summary>
    public static async Task<IndexDigest> FillAsync(this Lab lab, string index, int count = 12)
    {
        await lab.CreateIndexAsync(index, shards: 2);
        var documents = Enumerable.Range(1, count).Select(n => KeyValuePair.Create($"{n}", $$"""{"text":"{{index}} volume {{n}}"}"""));
        await (await lab.ClientAsync()).BulkCreateAsync(index, documents, default);
        var digest = await lab.DigestAsync(index);
        Assert.Equal(count, digest.Count);
        return digest;
    }

    public static Task<IndexDigest> DigestAsync(this Lab lab, string index) => lab.OnClusterAsync(async cluster =>
        await IndexDigest.ReadUpToAsync(await cluster.ClientAsync(ClusterUse.Admin, default), index, 10_000, default));
}
