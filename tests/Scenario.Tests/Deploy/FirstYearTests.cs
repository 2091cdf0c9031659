using Quorum.Applications;
using Quorum.Deploy.Planning;
using Quorum.Foundation;
using Quorum.Inspection;
using Quorum.Logins;
using Quorum.Scenarios.Restore;
using Quorum.Scenarios.Roll;
using Quorum.Snapshots;

namespace Quorum.Scenarios.Deploy;

[FromNothing]
[NeedsProcess("the port of Connect", Tier.Scheduled)]
public sealed class FirstYearTests : LabScenario
{
    private const string Deploy = "./build.sh Deploy --profile prod", CatIndicesPath = "/_cat/indices?v&s=store.size:desc";
    private const string ShopCommand = "./build.sh Application --profile prod --application-name shop";
    private const string AnnCommand = "./build.sh Reader --reader-name ann";

    private readonly Page _accessPage = new("docs/guides/access.md");

    private readonly Page _page = new(
        "docs/guides/access.md#Find a busy node",
        "docs/guides/access.md#Add capacity",
        "docs/guides/upgrading.md#Upgrade Elasticsearch",
        "docs/guides/restore.md#Move to another account");

    [Fact]
    public async Task Page_TaskByTask_EndsWithTheDataInAnotherAccount()
    {
        var old = Lab;
        foreach (var (path, text) in _page.Files) old.Copy.Write(path, text);
        await old.DeployAsync(UpgradeTests.To(old, "8.16.4"));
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
        var plan = await old.OnClusterAsync(
            (context, _) =>
                new DeploymentPlanner(context).CreateAsync(null, default), old.SettingsFor(_page.Take("./build.sh Plan --profile prod")));
        Assert.Contains("8.17.2", plan.Roll);
        Assert.Contains("left alone: user shop", plan.Declared);
        var (outcomes, rolled) = await old.DeployAsync(old.SettingsFor(_page.Take(Deploy)));
        Assert.Equal((StageResult.Changed, "completed"), (outcomes["ProvisionInfra"].Result, rolled.Report!.Outcome));
    }

    private async Task MoveAsync(Lab old)
    {
        await using var newLab = await Lab.OpenAsync(Shape.Empty, Lab.Mode);
        await newLab.DeployAsync(newLab.SettingsFor(_page.Take(Deploy)));
        await old.OnClusterAsync(
            (context, cluster) => new SnapshotCommand(SnapshotChecksums: true).RunOnAsync(context, cluster),
            old.SettingsFor(_page.Take("./build.sh Snapshot --profile prod --snapshot-checksums")));

        // The embedded AWS uses a folder instead of an S3 bucket.
        var movedFolder = Directory.CreateDirectory(Path.Combine(newLab.Copy.LocalFolder, "snapshots", "moved")).FullName;
        foreach (var file in Directory.GetFiles(Path.Combine(old.Copy.LocalFolder, "snapshots")))
            File.Copy(file, Path.Combine(movedFolder, Path.GetFileName(file)));
        var restored = await newLab.RestoreAsync(_page.Take("./build.sh RestoreData --profile prod --restore-from moved/"));

        Assert.Contains("1 index with the original's checksum", restored.Summary);
        Assert.Contains("shop-books", await CurlAsync(newLab, CatIndicesPath));
        await RunLoginCommandAsync(newLab, _page.Take(ShopCommand));
        await SendAsync(newLab, "shop", "GET /shop-books/_doc/1");
    }

    private Task<string> CurlAsync(Lab lab, string path) => lab.OnClusterAsync(
        (_, cluster) => CommandCalls.CurlAsync(cluster, _page.Take($"./build.sh Curl \"{path}\" --profile prod")[1]));

    private static async Task RunLoginCommandAsync(Lab lab, string[] commandArgs)
    {
        var request = AccountRequest.Read(
            Enum.Parse<AccountKind>(commandArgs[0]),
            commandArgs[2],
            Page.Given(commandArgs, "LoginAction"),
            Page.Given(commandArgs, "ReaderIndices"));
        var outcome = await lab.OnClusterAsync(
            (context, cluster) => LoginCommand.For(request).RunOnAsync(context, cluster));
        Assert.Equal(StageResult.Changed, outcome.Result);
    }

    /// <summary>Sends a request (method, path and body) with the curl command that Connect prints, and asserts that it succeeds.</summary>
    private static async Task SendAsync(Lab lab, string account, string request)
    {
        using var disconnect = new CancellationTokenSource();
        var (port, words) = (RepositoryCopy.FreePort(), request.Split(' '));
        var curlConfigFile = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var connect = lab.OnClusterAsync(
            (context, cluster) =>
                new ConnectCommand($"{port}", account)
                    .RunOnAsync(context, cluster, onMessage: OnOutputLine, cancellation: disconnect.Token));
        await await Task.WhenAny(connect, curlConfigFile.Task);
        string[] body = words is [_, _, var json] ? ["-H", "Content-Type: application/json", "-d", json] : [];
        string[] arguments =
            ["--fail-with-body", "-K", await curlConfigFile.Task, "-X", words[0], $"http://127.0.0.1:{port}{words[1]}", .. body];
        var curl = await ProcessRun.RunAsync(ProcessRun.Start("curl", lab.Root, arguments, null));
        await disconnect.CancelAsync();
        await connect;
        Assert.True(curl.ExitCode == 0, $"{request}: {curl.All}");

        void OnOutputLine(string line)
        {
            if (line.Trim().Split(' ') is ["curl", "-K", var file, ..]) curlConfigFile.SetResult(file);
        }
    }
}
