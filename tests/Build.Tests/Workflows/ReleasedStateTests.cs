using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Rollout.Observing;

namespace Build.Tests.Workflows;

/// <summary>Runs the current Quorum on a team's code, files and cluster state that were saved from an earlier release.</summary>
public sealed class ReleasedStateTests
{
    private const string Index = "shop-books";
    private const int BookCount = 20;

    /// <summary>The first release, which had no team repositories. <see cref="TakeOverTests"/> covers its saved state.</summary>
    private const string FirstRelease = "4be3468";

    /// <summary>
    /// The release whose saved cluster runs on Spot instances, because it has a fallback instance type. The first deployment must replace
    /// these instances.
    /// </summary>
    private const string ReleaseOnSpot = "24e674f2";

    private static readonly string Folder = Path.Combine(ProcessRun.Repository, "tests", "cases", "released");

    private static readonly string[] ReleaseNames =
        [.. Directory.GetDirectories(Folder).Select(folder => Path.GetFileName(folder)).Except([FirstRelease]).Order()];

    public static TheoryData<string> AllReleases => [.. ReleaseNames];

    public static IEnumerable<TheoryDataRow<string>> Releases => ReleaseNames
        .Select(name => new TheoryDataRow<string>(name).WithTrait(Tier.Name, name == ReleasedState.Newest ? Tier.Ci : Tier.Scheduled));

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Deploy_OnTheStateOfARelease_FinishesGreenWithEveryDocumentAndLogin(string release)
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty.With(("SlotsPerZone", "2")), LabMode.Process);
        var build = await OpenAsync(lab, release, "settled.tgz");
        var startedAt = DateTime.UtcNow;

        await build.RunAsync("Deploy");

        var instances = await lab.InstancesAsync("running");
        var launched = instances.Count(instance => instance.LaunchTime >= startedAt && instance.LaunchTime <= DateTime.UtcNow);
        Assert.Equal(release == ReleaseOnSpot ? instances.Count : 0, launched);
        Assert.All(instances, instance => Assert.Null(instance.InstanceLifecycle));
        Assert.Equal(HealthStatus.Green, (await lab.StatusAsync()).Health);
        using var http = await lab.HttpAsync();
        Assert.Equal(BookCount, (int?)JsonNode.Parse(await http.GetStringAsync($"/{Index}/_count"))!["count"]);
        foreach (var id in Enumerable.Range(1, BookCount))
        {
            var book = JsonNode.Parse(await http.GetStringAsync($"/{Index}/_doc/{id}"))!["_source"]!;
            Assert.Equal($"Book {id}", (string?)book["title"]);
            Assert.Equal(id * 10, (int?)book["pages"]);
        }

        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var folder = $"{lab.Settings.ParameterPath}/logins";
        var logins = (await aws.Ssm.GetParametersByPathAsync(new() { Path = folder })).Parameters;
        Assert.NotEmpty(logins);
        foreach (var login in logins)
        {
            Assert.Equal(1, login.Version);
            await lab.MustAsync($"Curl /_security/_authenticate --curl-as {login.Name[(folder.Length + 1)..]}");
        }
    }

    [Theory]
    [MemberData(nameof(AllReleases))]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Deploy_OnAReleaseWhoseCertificatesAreDue_RenewsThemUnderItsCa(string release)
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty.With(("SlotsPerZone", "2")), LabMode.Process);
        var build = await OpenAsync(lab, release, "settled.tgz");
        await build.RunAsync("LocalUp");
        using var application = await lab.HttpAsync();
        var oldExpiry = await RestartWithAgedCertificatesAsync(lab);

        await build.RunAsync("Deploy");

        var dates = await lab.OnClusterAsync(cluster => cluster.Certificates.ReadAsync(default));
        Assert.NotNull(dates?.State.Renewal);
        var client = await lab.ClientAsync();
        var loaded = await Task.WhenAll(client.Nodes.Select(node => client.Only(node).CertificatesAsync(default)));
        Assert.All(loaded, all => Assert.Equal(dates.NodesExpiry, all!.Single(each => each.HasPrivateKey).Expiry));
        Assert.True(dates.NodesExpiry > oldExpiry.AddDays(300));
        Assert.Equal(BookCount, (int?)JsonNode.Parse(await application.GetStringAsync($"/{Index}/_count"))!["count"]);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Rotation_ThatAReleaseLeftInItsFirstRoll_FinishesWithOnlyTheNewCaOnEveryNode()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty.With(("SlotsPerZone", "2")), LabMode.Process);
        var build = await OpenAsync(lab, "5d55f744", "mid-rotation.tgz");
        await build.RunAsync("Deploy");
        Assert.Equal("rotating", (await lab.StatusAsync()).Problem?.Name);

        await build.RunAsync("RotateSecrets", "--clients-restarted");

        Assert.Null((await lab.StatusAsync()).Problem);
        var client = await lab.ClientAsync();
        var loaded = await Task.WhenAll(client.Nodes.Select(node => client.Only(node).CertificatesAsync(default)));
        Assert.Single(loaded.SelectMany(all => all!).Where(each => !each.HasPrivateKey).Select(each => each.SubjectDn).Distinct());
        Assert.Equal(BookCount, await client.CountAsync(Index, default));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Ilm_ThatARestoreOfAReleaseLeftStopped_IsStartedByNoCommand()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        var build = await OpenAsync(lab, "ed2be22d", "ilm-stopped.tgz");
        await build.RunAsync("LocalUp");
        await lab.UntilAsync(Lab.IsGreenAndComplete);

        // That release's simulated nodes did not save ILM's mode.
        await lab.SendAsync("POST", "/_ilm/stop");

        await build.RunAsync("Deploy");
        await build.RunAsync("RestoreData", "--restore-indices", Index, "--restore-prefix", "copy-");
        await build.RunAsync("RestoreData", "--restore-features", "global-state", "--restore-snapshot", "quorum-before-restore");

        Assert.Equal("STOPPED", $"{(await lab.GetAsync("/_ilm/status"))["operation_mode"]}");
        Assert.Contains("90d", await lab.SendAsync("GET", "/_ilm/policy/orders"));
        Assert.Contains("orders-2026", await lab.SendAsync("GET", "/_cat/indices"));
        Assert.Contains("/_ilm/start", (await lab.MustAsync("Status")).Output);
    }

    /// <summary>Release 1.5.0 recorded the second pair of <c>--infra-options</c> as an option without a value.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Deploy_ThatAReleaseLeftWithTwoInfraOptions_IsFinishedByThePrintedCommand()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        var build = await OpenAsync(lab, "6236dd42", "mid-options.tgz");
        await build.RunAsync("LocalUp");
        string[] command = ["Deploy", "--slots-per-zone", "2", "--infra-options", "logRetentionDays=90", "snapshotDays=21"];
        Assert.Contains(string.Join(' ', command), Regex.Replace((await lab.RunAsync("Status")).Output, @"\s+", " "));

        await build.RunAsync(command);

        Assert.DoesNotContain("finish it with", (await lab.MustAsync("Status")).Output);
        Assert.Equal(6, (await lab.InstancesAsync("running")).Count);
        Assert.Equal(BookCount, await (await lab.ClientAsync()).CountAsync(Index, default));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Rollback_OfAReleaseOnSpot_StaysInEffectWhileTheInstancesAreReplaced()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        var build = await OpenAsync(lab, ReleaseOnSpot, "rolled-back.tgz");
        await File.AppendAllTextAsync(lab.ConfigPath, "\nindices.memory.index_buffer_size: 40%\n");

        // Append a comment to the Dockerfile to change the image, as a newer Quorum entry point would.
        await File.AppendAllTextAsync(lab.PathOf("images/elasticsearch/Dockerfile"), "# Ask the search team first.\n");
        await build.RunAsync("LocalUp");
        await lab.UntilAsync(Lab.IsGreenAndComplete);
        var revisions = Lab.Revisions(await lab.TasksAsync());
        Assert.All(await lab.InstancesAsync("running"), instance => Assert.Equal("spot", instance.InstanceLifecycle?.Value));

        await build.RunAsync("Deploy");

        Assert.All(await lab.InstancesAsync("running"), instance => Assert.Null(instance.InstanceLifecycle));
        Assert.Equal(revisions, Lab.Revisions(await lab.TasksAsync()));

        // The first deployment has converted the record, and the second one reads the result.
        await build.RunAsync("Deploy");
        Assert.Equal(revisions, Lab.Revisions(await lab.TasksAsync()));
        Assert.Equal(BookCount, await (await lab.ClientAsync()).CountAsync(Index, default));
    }

    [Theory]
    [InlineData("settled.tgz")]
    [InlineData("rolled-back.tgz")]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Rollback_OnTheHistoryOfRelease140_UndoesItsLastDeploymentUntilThatIsReverted(string stateArchive)
    {
        const string buffer = "indices.memory.index_buffer_size", queue = "thread_pool.write.queue_size";
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        var build = await OpenAsync(lab, "30a59eb7", stateArchive);
        await build.RunAsync("LocalUp");
        await lab.UntilAsync(Lab.IsGreenAndComplete);

        // The stored snapshot gets older every day. A Deploy would take a new one, but Rollback's smoke test would find it too old.
        await build.RunAsync("Snapshot");

        await build.RunAsync("Rollback");
        await build.RunAsync("Deploy");
        await build.RunAsync("Deploy");
        using var context = new StageContext(lab.Settings, lab.Clock);
        Assert.Equal("none", await context.Records.ReadAsync(RecordName.DeployedCommit, default));

        var settings = await lab.SendAsync("GET", "/_nodes/settings?flat_settings=true");
        Assert.DoesNotContain(buffer, settings);
        Assert.Contains(queue, settings);
        Assert.Matches(@"(?s)rollback of deployment 3.*\n3 .*\n2 .*\n1 .*were rolled back", (await lab.MustAsync("History")).Output);

        lab.RemoveNodeSetting(buffer);
        await build.RunAsync("Deploy");
        Assert.DoesNotContain("were rolled back", (await lab.MustAsync("History")).Output);
        Assert.Equal(BookCount, await (await lab.ClientAsync()).CountAsync(Index, default));
    }

    /// <param name="ownCode">Code to append to the team's <c>Build.cs</c>.</param>
    /// <returns>The team's build, in a checkout that contains the release's saved state.</returns>
    internal static async Task<CompiledBuild> OpenAsync(Lab lab, string release, string stateArchive, string ownCode = "")
    {
        using var team = new TemporaryFolder();
        await UnpackAsync(release, "repository.tgz", team.Path);
        ReleasedState.Unpack(Path.Combine(Folder, release, stateArchive), lab.Root);
        CopyClusterFiles(team, lab.Copy);

        var build = new CompiledBuild(lab.Copy);
        build.CompileInfra(File.ReadAllText(team.At("infra/Program.cs")));
        build.CompileBuild(File.ReadAllText(team.At("build/Build.cs")) + ownCode);
        return build;
    }

    internal static async Task UnpackAsync(string release, string name, string folder)
    {
        Directory.CreateDirectory(folder);
        await using var archive = new GZipStream(File.OpenRead(Path.Combine(Folder, release, name)), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, folder, overwriteFiles: false);
    }

    /// <summary>
    /// The stored tasks get older every day. Quorum correctly assumes that a task which started before a signing has an earlier
    /// certificate, so without a restart the backdated certificates would one day no longer count as loaded.
    /// </summary>
    /// <returns>The certificates' expiry time.</returns>
    private static async Task<DateTimeOffset> RestartWithAgedCertificatesAsync(Lab lab)
    {
        string[] slots = [.. Lab.Slots(await lab.StatusAsync()).Select(slot => slot.Name)];
        await lab.StopAsync(slots);
        var expiresAt = await lab.AgeCertificatesAsync(TimeSpan.FromDays(60));
        await lab.StartSlotsAsync(slots);
        await lab.UntilAsync(status => status.Health == HealthStatus.Green);
        return expiresAt;
    }

    /// <summary>
    /// Copies all files that describe the team's cluster, but keeps the test's settings for connecting to the embedded AWS.
    /// </summary>
    private static void CopyClusterFiles(TemporaryFolder team, RepositoryCopy copy)
    {
        var files = Directory.GetFiles(team.At("images"), "*", SearchOption.AllDirectories)
            .Concat(Directory.GetFiles(team.At("cluster"), "*", SearchOption.AllDirectories))
            .Append(team.At(".nuke/parameters.json"));
        foreach (var file in files) copy.Write(Path.GetRelativePath(team.Path, file), File.ReadAllText(file));

        copy.Configure(("LocalPort", $"{copy.Port}"), ("LocalRuntime", "simulated"), ("SessionPlugin", "none"));
    }
}
