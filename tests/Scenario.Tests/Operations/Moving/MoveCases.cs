using Quorum.Base.Cluster.Slots;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>
/// Failure cases of MoveIn, for real and simulated nodes. The test cluster first acts as the old cluster: it takes snapshots of an index,
/// then deletes the index.
/// </summary>
internal sealed class MoveCases(Lab lab, string index)
{
    /// <summary>What the second snapshot holds: document 1 is deleted, 2 is changed, and 4 is new.</summary>
    private const string SecondSnapshotContent = "2=changed 3=first 4=added";

    public string RoundCommand(int snapshot) => $"MoveIn --move-from backups/{index}/ --move-snapshot move-{snapshot}";

    /// <summary>Takes two snapshots of the index and its alias, then runs a round of the move from the first snapshot.</summary>
    public async Task BeginAsync()
    {
        var location = $"{TaskDefinitionSpec.ContainerSnapshotPath}/backups/{index}";
        await lab.SendAsync("PUT", "/_snapshot/old", $$$"""{"type":"fs","settings":{"location":"{{{location}}}"}}""");
        await lab.SendAsync("PUT", $"/{index}", $$"""{ "settings": { "number_of_shards": 2 }, "aliases": { "{{index}}-now": {} } }""");
        foreach (var id in Enumerable.Range(1, 3)) await PutAsync(id, "first");
        await SnapshotAsync(1);

        await lab.SendAsync("DELETE", $"/{index}/_doc/1");
        await PutAsync(2, "changed");
        await PutAsync(4, "added");
        await SnapshotAsync(2);

        await lab.SendAsync("DELETE", $"/{index}");
        await lab.SendAsync("DELETE", "/_snapshot/old");
        await lab.MustAsync(RoundCommand(1));
    }

    public async Task<string> CheckInterruptedRoundsAsync()
    {
        await BeginAsync();
        await InterruptAndFinishAsync(RoundCommand(2), interruptAt: "restoring");
        await RequireDocumentsAsync(index, SecondSnapshotContent);

        // Simulate a runner that died after closing the index and before restoring it.
        await lab.SendAsync("POST", $"/{index}/_close");
        await InterruptAndFinishAsync($"{RoundCommand(2)} --move-last", interruptAt: "restoring");
        await PutAsync(5, "here");
        await ExpectRefusalAsync(lab, $"{RoundCommand(2)} --move-last", "overwrites only indices that the current move copied");
        await RequireDocumentsAsync($"{index}-now", $"{SecondSnapshotContent} 5=here");

        await lab.SendAsync("DELETE", $"/{index}");
        return "Ctrl+C in a round and in the last: Status named each, and its command finished it with all documents";
    }

    public async Task<string> CheckModifiedCopyAsync()
    {
        await BeginAsync();
        await lab.SendAsync("PUT", $"/{index}/_settings", """{"index.blocks.write":false}""");
        await ExpectRefusalAsync(lab, RoundCommand(2), "its write block was removed on this cluster");

        // Hide the write: keep the document count the same, and add the write block again.
        await PutAsync(3, "here");
        await lab.SendAsync("PUT", $"/{index}/_block/write");
        await ExpectRefusalAsync(lab, $"{RoundCommand(2)} --dry-run", "it has received writes on this cluster");
        var refused = await ExpectRefusalAsync(lab, RoundCommand(2), "it has received writes on this cluster");
        await ExpectRefusalAsync(lab, $"MoveIn --move-give-up delete --confirm {Lab.ClusterName}", "writes that only this cluster has");
        await RequireDocumentsAsync(index, "1=first 2=first 3=here");
        await RequireNothingInProgressAsync();

        var deleteCommand = PrintedAdvice.First(refused.Output)!.Commands[0];
        Require(!(await lab.RunAsync(deleteCommand)).Succeeded, "the advice deletes without consent");
        await lab.MustAsync($"{deleteCommand} --confirm {lab.Settings.ClusterName}");
        await lab.MustAsync(RoundCommand(2));
        await ExpectRefusalAsync(lab, RoundCommand(1), "from a newer snapshot");
        await RequireDocumentsAsync(index, SecondSnapshotContent);

        await lab.SendAsync("DELETE", $"/{index}");
        return "refused, and the write is kept; after the advised delete the round came";
    }

    public async Task<string> CheckRestoredCopyAsync()
    {
        await BeginAsync();
        await lab.MustAsync("Snapshot");
        await lab.MustAsync($"{RoundCommand(2)} --move-last");
        await lab.SendAsync("DELETE", $"/{index}");

        var restored = await lab.MustAsync($"RestoreData --restore-indices {index}");
        var status = await lab.MustAsync("Status");
        Require(restored.Output.Contains("MoveIn was still migrating", StringComparison.Ordinal), $"no warning: {restored.Output}");
        Require(status.Output.Contains($"move under way: {index}", StringComparison.Ordinal), $"Status is silent: {status.Output}");

        var keepCommand = PrintedAdvice.AllCommands(restored.Output).First(words => words[0] == "MoveIn");
        await lab.MustAsync([.. keepCommand, "--confirm", Lab.ClusterName]);
        await PutAsync(5, "here");
        await RequireDocumentsAsync(index, "1=first 2=first 3=first 5=here");

        await lab.SendAsync("DELETE", $"/{index}");
        return "the restore and Status named the outdated copy, and the printed command let it take writes";
    }

    public static async Task<LabRun> ExpectRefusalAsync(Lab lab, string command, params string[] reasons)
    {
        var run = await lab.RunAsync(command);
        var hasAllReasons = reasons.All(reason => run.Output.Contains(reason, StringComparison.Ordinal));
        Require(!run.Succeeded && hasAllReasons, $"expected a refusal with \"{string.Join("\", \"", reasons)}\": {run.Output}");
        return run;
    }

    private async Task InterruptAndFinishAsync(string command, string interruptAt)
    {
        var interrupted = await lab.RunAsync(command, interruptAt);
        Require(!interrupted.Succeeded, $"the round was not interrupted: {interrupted.Output}");

        await lab.UntilAsync(Lab.IsGreenAndComplete);
        var status = await lab.RunAsync("Status");
        var advised = PrintedAdvice.First(status.Output)?.Commands[0] ?? "";
        Require(advised.StartsWith(command, StringComparison.Ordinal), $"Status does not name the round: {status.Output}");
        await lab.MustAsync(advised);
        await RequireNothingInProgressAsync();
    }

    private async Task RequireNothingInProgressAsync()
    {
        var status = await lab.RunAsync("Status");
        Require(!status.Output.Contains("--move-from", StringComparison.Ordinal), $"Status still names the round: {status.Output}");
        Require((await lab.GetAsync("/_snapshot")).AsObject().Count == 1, "the old cluster's repository is still registered");
    }

    private async Task RequireDocumentsAsync(string name, string expected)
    {
        var hits = (await lab.GetAsync($"/{name}/_search"))["hits"]!["hits"]!.AsArray();
        var found = string.Join(' ', hits.Select(hit => $"{hit!["_id"]}={hit["_source"]!["text"]}").Order(StringComparer.Ordinal));
        Require(found == expected, $"{name} has {found} instead of {expected}");
    }

    private Task<string> PutAsync(int id, string text) =>
        lab.SendAsync("PUT", $"/{index}/_doc/{id}?refresh=true", $$"""{"text":"{{text}}"}""");

    private Task<string> SnapshotAsync(int number) => lab.SendAsync(
        "PUT", $"/_snapshot/old/move-{number}?wait_for_completion=true", $$"""{"indices":"{{index}}","include_global_state":false}""");
}
