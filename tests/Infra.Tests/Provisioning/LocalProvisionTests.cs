using System.Net;
using System.Security.Cryptography;
using System.Text;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Infra.Tests.Provisioning;

public sealed class LocalProvisionTests : IDisposable
{
    private readonly FakeCloud cloud = new();
    private readonly QuorumSettings settings = Configs.Local(Directory.CreateTempSubdirectory("quorum-provision-").FullName);

    public void Dispose() => Directory.Delete(settings.Root, recursive: true);

    [Fact]
    public async Task RunAsync_FirstTime_AppliesTheGraphAndGivesTypedOutputs()
    {
        var result = await RunAsync(settings);
        Assert.Equal(StageResult.Changed, result.Outcome.Result);
        Assert.Equal(["es-a1", "es-a2", "es-b1", "es-b2", "es-c1", "es-c2"], result.Outputs.Slots.Select(slot => slot.Name));
        Assert.Equal(["es-a1", "es-b1", "es-c1"], result.Outputs.MasterEligible.Select(slot => slot.Name));
        Assert.Equal("es-a1.quorum-local.internal", result.Outputs.Slots[0].HostName);
        Assert.Equal("127.70.3.11", result.Outputs.Slots[0].Address);
        Assert.Equal("arn:aws:iam::000000000000:role/quorum-local-us-east-1-execution", result.Outputs.ExecutionRoleArn);
        Assert.Equal("/quorum/quorum-local", result.Outputs.ParameterPath);
        Assert.Contains(KeyValuePair.Create("kept on record only", "3"), result.Outcome.Facts);
        Assert.Equal("local", ResourceGraph.Parse(cloud.Bodies.Single()).Stack);
    }

    [Fact]
    public async Task RunAsync_SameSettingsAgain_TakesTheGraphThatWasKeptUnlessItsFileWasTouched()
    {
        await RunAsync(settings);
        // The embedded AWS may have lost its state since; only it can know.
        Assert.Equal(StageResult.Unchanged, (await RunAsync(settings)).Outcome.Result);
        var file = Path.Combine(settings.LocalFolder, "applied-graph.json");
        var identity = Path.ChangeExtension(file, "identity");
        var (exported, lines) = (await File.ReadAllTextAsync(file), await File.ReadAllLinesAsync(identity));
        Assert.Equal([exported, exported], cloud.Bodies);
        var touched = exported + "\n";
        await File.WriteAllTextAsync(file, touched);
        await RunAsync(settings);
        Assert.Equal(exported, cloud.Bodies[2]);

        // Only a graph that was kept can end in two line breaks: an exported one does not.
        await File.WriteAllTextAsync(file, touched);
        await File.WriteAllLinesAsync(identity, [lines[0], Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(touched)))]);
        await RunAsync(settings);
        Assert.Equal(touched, cloud.Bodies[3]);

        await RunAsync(settings with { VolumeSizeGiB = settings.VolumeSizeGiB + 1 });
        Assert.NotEqual(exported, cloud.Bodies[4].TrimEnd());
    }

    [Fact]
    public async Task RunAsync_OneMoreSlotInEachZone_CountsWhatWasAdded()
    {
        await RunAsync(settings);
        var result = await RunAsync(settings with { SlotsPerZone = 3 });
        Assert.Equal(StageResult.Changed, result.Outcome.Result);
        // Volume, template, group and ten alarms for each of three slots.
        Assert.Contains(KeyValuePair.Create("added", "39"), result.Outcome.Facts);
        Assert.Contains(KeyValuePair.Create("changed", "0"), result.Outcome.Facts);
    }

    [Fact]
    public async Task RunAsync_CloudRefuses_SaysWhyAndIsNotRememberedAsApplied()
    {
        cloud.Status = HttpStatusCode.BadRequest;
        var error = await Assert.ThrowsAsync<StageException>(() => RunAsync(settings));
        Assert.Contains("refused the graph (400): {}", error.Message, StringComparison.Ordinal);
        cloud.Status = HttpStatusCode.OK;
        Assert.Equal(StageResult.Changed, (await RunAsync(settings)).Outcome.Result);
    }

    [Fact]
    public async Task RunAsync_CloudReportsAChangeForTheSameGraph_IsChanged()
    {
        await RunAsync(settings);
        cloud.Answer = """{"applied":["es-a1-data"]}""";
        Assert.Equal(StageResult.Changed, (await RunAsync(settings)).Outcome.Result);
    }

    [Fact]
    public async Task ReadOutputsAsync_NothingApplied_NamesTheCommand()
    {
        var stage = new ProvisionStage(handler: cloud);
        var error = await Assert.ThrowsAsync<StageException>(() => stage.ReadOutputsAsync(settings, default));
        Assert.Equal("./build.sh ProvisionInfra", error.WayOut);
        var made = await RunAsync(settings);
        var lost = await Assert.ThrowsAsync<StageException>(() => stage.ReadOutputsAsync(settings, default));
        Assert.Contains("has no instance of es-", lost.Message);
        var instances = made.Outputs.Slots.Select((slot, index) => $$"""{"slot":"{{slot.Name}}","address":"127.70.3.{{index + 11}}"}""");
        cloud.Answer = $$"""{"instances":[{{string.Join(',', instances)}}]}""";
        var read = await stage.ReadOutputsAsync(settings, default);
        Assert.Equal(["127.70.3.11", "127.70.3.12"], read.Slots.Select(slot => slot.Address).Take(2));
        // Reading applies nothing: what has gone meanwhile stays away until ProvisionInfra.
        Assert.Single(cloud.Bodies);
    }

    private Task<ProvisionResult> RunAsync(QuorumSettings wanted, string? options = null) => new ProvisionStage(handler: cloud).RunAsync(
        wanted.WithInfraOptions(options), new SynchronousProgress<StageProgress>(_ => { }), default);

    private sealed class FakeCloud : HttpMessageHandler
    {
        public List<string> Bodies { get; } = [];

        public HttpStatusCode Status { get; set; } = HttpStatusCode.OK;

        public string Answer { get; set; } =
            """
            {"instances":[{"slot":"es-a1","address":"127.70.3.11"}],"noLocalMeaning":[{"type":"aws:ec2/eip:Eip","count":3}],
            "unchanged":["es-a1"]}
            """;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Assert.Equal("/_quorum/apply", request.RequestUri!.AbsolutePath);
            if (request.Content is { } content) Bodies.Add(await content.ReadAsStringAsync(cancellationToken));
            return new(Status) { Content = new StringContent(Status == HttpStatusCode.OK ? Answer : "{}", Encoding.UTF8) };
        }
    }
}
