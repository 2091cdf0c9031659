using System.IO.Compression;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.Base.Clients;

/// <summary>Tests how many SSM commands a six-slot cluster needs without a tunnel, and what remains in the command history.</summary>
[NeedsProcess("the bastion's shell", Tier.Scheduled)]
public sealed partial class RunCommandTests : LabScenario
{
    private const string DocumentText = "a customer wrote this";

    [Fact]
    [FromNothing(slotsPerZone: 2)]
    public async Task DeployRollDrillAndRestore_ByRunCommand_TakeFewCommandsAndShowNoDocument()
    {
        await Lab.MustAsync("Deploy");
        var ssmSettings = Lab.Settings with { Access = "ssm" };
        string[] bySsm = ["--cluster-access", "ssm"];
        var slowBatching = new RunHooks { Clock = new SlowBatchingClock() };
        using var aws = new AwsClients(ssmSettings, Lab.Clock);
        var seenCommandIds = new HashSet<string>();

        Assert.Null((await Lab.TryDeployAsync(bySsm, slowBatching)).Failure);
        var noOpCommands = await NewCommandsAsync("unchanged");
        Assert.True(noOpCommands.Count is > 0 and <= 20, string.Join('\n', noOpCommands.Select(command => command.Split('{')[0])));

        Lab.ConfigureRecovery("60mb");
        var rolled = await Lab.MustDeployAsync([.. bySsm, "--write-probe", "false", "--write-proof", "true"]);
        Assert.True(rolled.Proof is { Proved: true, Reads: > 0, Views: > 0, MostZonesDown: <= 1, Health: [_, ..] }, $"{rolled.Proof}");
        // The number of polls depends on the machine's speed, so check only that the test writes need no SSM commands of their own.
        Assert.DoesNotContain(await NewCommandsAsync(rolled["RollService"].Summary), command => command.Contains("/_create/w"));

        await Lab.CreateIndexAsync("books", shards: 2);
        var documents = Enumerable.Range(1, 5000).Select(n => KeyValuePair.Create($"{n}", $$"""{"text":"{{DocumentText}} {{n}}"}"""));
        await (await Lab.ClientAsync()).BulkCreateAsync("books", documents, default);
        await Lab.MustAsync("Snapshot --snapshot-checksums");
        var drill = await Lab.OutcomeOfAsync(["RestoreDrill", .. bySsm], slowBatching);
        Assert.Contains("5000 documents, the same checksum", drill.Summary);
        var commandHistory = await NewCommandsAsync("drill");
        // Do not count the polls of the restored shards, because their number depends on the machine's speed.
        Assert.InRange(commandHistory.Count(command => !command.Contains("GET /_cat/")), 1, 17);

        var restored = await Lab.RestoreAsync(["--restore-indices", "books", "--restore-prefix", "x-", .. bySsm]);
        Assert.EndsWith("5000 documents; 1 index with the original's checksum", restored.Summary);
        commandHistory.AddRange(await NewCommandsAsync("restore"));
        Assert.Contains(commandHistory, command => command.Contains("\"count\":5000,\"sha256\""));
        Assert.DoesNotContain(commandHistory, command => command.Contains(DocumentText) || command.Contains("\"_source\""));

        // Returns the comment, the decompressed requests and the decompressed output of each new SSM command.
        async Task<List<string>> NewCommandsAsync(string label)
        {
            var all = new List<string>();
            var outputs = await aws.Ssm.Paginators.ListCommandInvocations(new()).CommandInvocations.ToListAsync();
            await foreach (var command in aws.Ssm.Paginators.ListCommands(new()).Commands)
            {
                if (!seenCommandIds.Add(command.CommandId)) continue;
                var instance = outputs.Single(each => each.CommandId == command.CommandId).InstanceId;
                var output = await aws.Ssm.GetCommandInvocationAsync(new() { CommandId = command.CommandId, InstanceId = instance });
                string[] texts = [.. command.Parameters.Values.SelectMany(values => values), output.StandardOutputContent];
                all.Add($"{command.Comment} {Decompress(string.Join('\n', texts))} {output.StandardErrorContent}");
            }
            TestContext.Current.TestOutputHelper!.WriteLine($"{all.Count} commands: {label}");
            return all;
        }
    }

    private static string Decompress(string text) => string.Concat(GzipBase64Pattern().Matches(text).Select(packed =>
    {
        var bytes = Convert.FromBase64String(packed.Value[..(packed.Length / 4 * 4)]);
        using var reader = new StreamReader(new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress));
        var inner = reader.ReadToEnd();
        return inner + Decompress(inner.Replace(@"\u002B", "+"));
    }));

    [GeneratedRegex("H4sI[A-Za-z0-9+/=]{20,}")]
    private static partial Regex GzipBase64Pattern();

    /// <summary>
    /// A clock that extends the wait for batching requests, because concurrent requests arrive further apart on a busy machine.
    /// </summary>
    private sealed class SlowBatchingClock : IClock
    {
        public DateTimeOffset Now => DateTimeOffset.UtcNow;

        public Task Delay(TimeSpan time, CancellationToken cancellation) =>
            Task.Delay(time == RequestQueue.QuietPeriod ? time * 8 : time, cancellation);
    }
}
