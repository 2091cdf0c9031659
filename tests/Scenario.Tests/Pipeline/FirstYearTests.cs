using Quorum.Foundation;
using Quorum.Scenarios.Operations.Roll;

namespace Quorum.Scenarios.Pipeline;

[FromNothing]
[NeedsProcess("the port of Connect", Tier.Scheduled)]
public sealed class FirstYearTests : LabScenario
{
    private const string Deploy = "./build.sh Deploy --profile prod", CatIndicesPath = "/_cat/indices?v&s=store.size:desc";
    private const string ShopCommand = "./build.sh Application --profile prod --application-name shop";
    private const string AnnCommand = "./build.sh Reader --reader-name ann";

    private readonly Page _accessPage = new("docs/guides/access.md");
    private readonly Page _linkedExample = new("docs/guides/cluster-folder.md#An example");

    private readonly Page _page = new(
        "docs/guides/access.md#Find a busy node",
        "docs/guides/access.md#Add capacity",
        "docs/guides/upgrading.md#Upgrade Elasticsearch",
        "docs/guides/restore.md#Move to another account");

    [Fact]
    public async Task Page_TaskByTask_EndsWithTheDataInAnotherAccount()
    {
        var old = Lab;
        foreach (var (path, text) in _linkedExample.Files) old.Copy.Write(path, text);
        await old.MustAsync("Deploy --elasticsearch-version 8.16.4");
        await RunLoginCommandAsync(old, _page.Take(ShopCommand));
        await RunLoginCommandAsync(old, _accessPage.Take($"{AnnCommand} --reader-indices \"shop-*\""));
        await RunLoginCommandAsync(old, _accessPage.Take($"{AnnCommand} --login-action remove"));
        await SendAsync(old, "shop", "PUT /shop-books/_doc/1?refresh {}");

        Assert.Contains("heap.percent", await CurlAsync(old, "/_cat/nodes?v&s=cpu:desc&h=name,cpu,load_1m,heap.percent"));
        Assert.Contains("shop-books", await CurlAsync(old, "/_cat/shards?v&s=node"));
        Assert.Contains("disk.percent", await CurlAsync(old, "/_cat/allocation?v"));
        var slot = Page.Given(_page.Take("./build.sh Logs --profile prod --logs-of es-a1"), "LogsOf");
        Assert.NotEmpty(await old.OnClusterAsync((_, cluster) => cluster.LogsAsync(slot, default)));

        await GrowAndUpgradeAsync(old);
        await MoveAsync(old);
        Assert.Empty(_page.NotRun);
    }

    private async Task GrowAndUpgradeAsync(Lab old)
    {
        await using var registry = new BaseRegistry();
        old.Copy.Configure(("VolumeSize", "200"), ("BaseImage", Page.Given(registry.Arguments, "BaseImage")!));
        await old.RunAsync(_page.Take("./build.sh PinBaseImage"));
        _page.Take("./build.sh Plan --profile prod");
        var plan = await old.PlanAsync();
        Assert.Contains("8.17.2", plan.Facts.Roll);
        Assert.Contains("left alone: user shop", plan.Facts.DeclaredText);
        await old.MustAsync(_page.Take(Deploy));
        var provisioned = old.LastReport().Stages.Single(stage => stage.Stage == "ProvisionInfra");
        Assert.Equal((StageResult.Changed, "completed"), (provisioned.Result, old.LastRoll.Report!.Outcome));
    }

    private async Task MoveAsync(Lab old)
    {
        await using var newLab = await Lab.OpenAsync(Shape.Empty, Lab.Mode);
        await newLab.MustAsync(_page.Take(Deploy));
        await old.MustAsync(_page.Take("./build.sh Snapshot --profile prod --snapshot-checksums"));

        // The embedded AWS uses a folder instead of an S3 bucket.
        var movedFolder = Directory.CreateDirectory(Path.Combine(newLab.Copy.LocalFolder, "snapshots", "moved")).FullName;
        foreach (var file in Directory.GetFiles(Path.Combine(old.Copy.LocalFolder, "snapshots")))
            File.Copy(file, Path.Combine(movedFolder, Path.GetFileName(file)));
        var restored = await newLab.OutcomeOfAsync(_page.Take("./build.sh RestoreData --profile prod --restore-from moved/"));

        Assert.Contains("1 index with the original's checksum", restored.Summary);
        Assert.Contains("shop-books", await CurlAsync(newLab, CatIndicesPath));
        await RunLoginCommandAsync(newLab, _page.Take(ShopCommand));
        await SendAsync(newLab, "shop", "GET /shop-books/_doc/1");
    }

    private async Task<string> CurlAsync(Lab lab, string path) =>
        (await lab.MustAsync(_page.Take($"./build.sh Curl \"{path}\" --profile prod"))).Output;

    private static async Task RunLoginCommandAsync(Lab lab, string[] commandArgs)
    {
        var outcome = await lab.OutcomeOfAsync(commandArgs);
        Assert.Equal(StageResult.Changed, outcome.Result);
    }

    /// <summary>Sends a request (method, path and body) with the curl command that Connect prints, and asserts that it succeeds.</summary>
    private static async Task SendAsync(Lab lab, string account, string request)
    {
        var words = request.Split(' ');
        string[] body = words is [_, _, var json] ? ["-H", "Content-Type: application/json", "-d", json] : [];
        var curl = await OpenPort.UseAsync(lab, ["Connect", "--connect-as", account], port =>
        {
            var configFile = port.Lines.Single(line => line.StartsWith("  curl -K ", StringComparison.Ordinal)).Trim().Split(' ')[2];
            var url = $"http://127.0.0.1:{port.Number}{words[1]}";
            string[] arguments = ["--fail-with-body", "-K", configFile, "-X", words[0], url, .. body];
            return ProcessRun.RunAsync(ProcessRun.Start("curl", lab.Root, arguments, null));
        });
        Assert.True(curl.ExitCode == 0, $"{request}: {curl.All}");
    }
}
