using System.Diagnostics;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Local;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Export;
using Quorum.Rollout.Observing;
using Quorum.Scenarios.Features.Certificates;

namespace Quorum.Scenarios.Pipeline;

/// <summary>Tests the embedded AWS after an update of Quorum, and in a checkout that was copied, moved or deleted.</summary>
[NeedsProcess("the process of the embedded AWS")]
public sealed class TakeOverTests : LabScenario
{
    private const string Index = "books";

    [Theory]
    [InlineData("tests/cases/released/4be3468/settled.tgz")]
    [InlineData("../shared/released/4be3468/mid-roll.tgz")]
    [FromNothing(slotsPerZone: 2)]
    public async Task ReleasedState_InAnotherFolder_EndsGreenWithItsDocuments(string name)
    {
        var file = Path.Combine(ProcessRun.Repository, name);
        Assert.SkipWhen(name.StartsWith("../", StringComparison.Ordinal) && !File.Exists(file), $"{name} is kept outside the repository");
        Unpack(file);

        Lab.Set("ElasticsearchVersion", "8.19.26");
        var releasedGraph = ReadAppliedGraph(Lab);

        await Lab.MustAsync("Deploy");

        await AssertOnlyNeededChangesAsync(releasedGraph, ReadAppliedGraph(Lab), Lab.Settings);
        Assert.Equal(HealthStatus.Green, (await Lab.StatusAsync()).Health);
        Assert.Equal(20, await CountAsync(Lab));
        Assert.Contains("Book 7", (await (await Lab.ClientAsync()).GetDocumentAsync(Index, "7", default)).Text);
        await Lab.MustAsync($"RestoreDrill --drill-index {Index}");
    }

    [Fact]
    [FromNothing(slotsPerZone: 2)]
    public async Task FirstRelease_WhoseCertificatesAreDue_RenewsThemWithItsNextDeploy()
    {
        Unpack(Path.Combine(ProcessRun.Repository, "tests/cases/released/4be3468/settled.tgz"));
        Lab.Set("ElasticsearchVersion", "8.19.26");
        await Lab.MustAsync("LocalUp");
        using var application = await Lab.HttpAsync();
        var oldExpiry = await Lab.AgeCertificatesAsync(TimeSpan.FromDays(60));

        await Lab.MustAsync("Deploy");

        Assert.All(await ClusterCertificates.ExpiriesAsync(Lab), expiresAt => Assert.True(expiresAt > oldExpiry.AddDays(300)));
        Assert.Equal(20, await ClusterCertificates.CountAsync(application, Index));
    }

    [Fact]
    [FromNothing]
    public async Task Checkout_CopiedThenMovedThenUpdated_ContinuesWithItsDataAndLeavesTheOriginalAlone()
    {
        var original = Lab;
        await using var copy = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        await using var moved = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        await original.MustAsync("Deploy");
        await original.CreateIndexAsync(Index);
        await WriteAsync(original, "1");
        var firstHealth = await HealthAsync(original);

        CopyFiles(original.Copy.LocalFolder, copy.Copy.LocalFolder);
        var down = await copy.OutcomeOfAsync("LocalDown");
        Assert.Equal(StageResult.Unchanged, down.Result);
        await AssertDeployUnchangedAsync(copy);
        await WriteAsync(copy, "2");
        Assert.Equal((firstHealth.Pid, 1, 2), ((await HealthAsync(original)).Pid, await CountAsync(original), await CountAsync(copy)));

        Directory.Move(copy.Copy.At(".nuke/temp"), moved.Copy.At(".nuke/temp"));
        moved.Copy.Configure(("LocalPort", $"{copy.Copy.Port}"));
        await AssertDeployUnchangedAsync(moved);
        Assert.Equal(2, await CountAsync(moved));

        var other = await RunAnotherVersionAsync(original, firstHealth.Modules![0]);
        Assert.NotEqual(firstHealth.Modules[0], other.Modules![0]);
        await original.StatusAsync();
        Assert.Equal(firstHealth.Modules[0], (await HealthAsync(original)).Modules![0]);
        Assert.Equal(1, await CountAsync(original));
        Assert.Equal(StageResult.Unchanged, (await LocalUpAsync(original)).Result);
    }

    [Fact]
    [FromNothing]
    public async Task Checkout_Deleted_ItsEmbeddedAwsExitsByItself()
    {
        await LocalUpAsync(Lab);
        using var process = Process.GetProcessById(Lab.Copy.CloudPid!.Value);

        Directory.Delete(Lab.Copy.LocalFolder, recursive: true);

        await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(5));
        Assert.False(Directory.Exists(Lab.Copy.LocalFolder));
    }

    /// <summary>
    /// Earlier versions of the embedded AWS keep running after their checkout is deleted. A script with the same command line simulates
    /// such a process.
    /// </summary>
    [Fact]
    [FromNothing]
    public async Task Checkout_DeletedAndClonedAgain_StopsTheProcessOfTheDeletedOneAndNoOther()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "it is found through /proc");
        Lab.Copy.Write("Quorum.LocalCloud.dll", "echo listening; read line");
        using Process orphan = StartFakeEmulator(Lab.Copy.LocalFolder), other = StartFakeEmulator(Lab.Copy.LocalFolder + "-other");
        Directory.Delete(Lab.PathOf(".nuke/temp"), recursive: true);

        await LocalUpAsync(Lab);

        Assert.Equal((true, false), (orphan.HasExited, other.HasExited));
        other.Kill();

        Process StartFakeEmulator(string folder)
        {
            string[] arguments = [Lab.PathOf("Quorum.LocalCloud.dll"), "serve", "--folder", folder];
            var process = Process.Start(ProcessRun.Start("/bin/sh", Directory.CreateDirectory(folder).FullName, arguments, null))!;
            process.StandardOutput.ReadLine();
            return process;
        }
    }

    private static async Task AssertDeployUnchangedAsync(Lab lab)
    {
        var outcomes = await lab.MustDeployAsync();
        // PushToEcr is not checked: it attaches a new SBOM, because the SBOM contains the registry's port.
        Assert.All(["BuildImage", "ProvisionInfra", "RollService"], stage => Assert.Equal(StageResult.Unchanged, outcomes[stage].Result));
        Assert.Empty(outcomes["RollService"].Next);
    }

    /// <summary>Starts a copy of the embedded AWS that has the same version number but a different binary.</summary>
    private static async Task<LocalCloudHealth> RunAnotherVersionAsync(Lab lab, ProgramModule module)
    {
        var folder = lab.PathOf("another-version");
        CopyFiles(Path.Combine(AppContext.BaseDirectory, "localcloud"), folder);
        var bytes = File.ReadAllBytes(Path.Combine(folder, module.Name));
        bytes[bytes.AsSpan().IndexOf(module.Id.ToByteArray())]++;
        File.WriteAllBytes(Path.Combine(folder, module.Name), bytes);
        var process = new LocalCloudProcess(lab.Settings, lab.Clock);
        return (await process.EnsureStartedAsync(Path.Combine(folder, "Quorum.LocalCloud.dll"), default)).Health;
    }

    private static ResourceGraph ReadAppliedGraph(Lab lab) =>
        ResourceGraph.Parse(File.ReadAllText(Path.Combine(lab.Copy.LocalFolder, "applied-graph.json")));

    private static async Task AssertOnlyNeededChangesAsync(ResourceGraph releasedGraph, ResourceGraph current, QuorumSettings settings)
    {
        var changes = GraphDiff.Between(releasedGraph, current).Changes.Where(change => !change.Name.StartsWith("alarm-"))
            .Select(change => Regex.Replace($"{change.Change} {change.Name} {change.Detail}".Trim(), "es-[abc][12]", "SLOT"));
        // Alarms are ignored. No volume or network changes, and a launch template change applies only to the slot's next instance.
        // The Auto Scaling groups only get an empty list of target groups, which the earlier release omitted.
        Assert.Equal(
            [
                "create dns-authority", "create parameter-initial-masters", "create tunnel-document",
                "update SLOT-group targetGroupArns", "update SLOT-template userData",
                "update bastion-template userData", "update dashboard dashboardBody", "update policy-boundary policy",
                "update policy-execution policy", "update smoke-document content", "update snapshot-bucket-lifecycle rules",
            ],
            changes.Distinct().Order(StringComparer.Ordinal));

        // The earlier release's slots must also stay unchanged if the first deployment after the update declares different node groups,
        // even though that release's stack outputs contain no sizes.
        using var aws = new AwsClients(settings, SystemClock.Instance);
        var other = settings.Infra with { VolumeSize = 10, NodeGroups = """{ "next": { "Roles": "master data", "PerZone": 1 } }""" };
        var keptSlotSettings = await SlotKeeping.KeepAsync(other, OutputsReader.Read(releasedGraph.Outputs), aws.Ec2, new(), default);
        Assert.All(
            GraphDiff.Between(current, ResourceGraph.Parse(await GraphExport.ExportAsync(keptSlotSettings, settings.Profile))).Changes,
            change => Assert.Matches("^(create (alarm-)?es-next|update parameter)-", $"{change.Change} {change.Name}"));
    }

    private static void CopyFiles(string from, string to)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        using var copy = Process.Start("cp", ["-R", from, to]);
        copy.WaitForExit();
    }

    private static Task<StageOutcome> LocalUpAsync(Lab lab) => lab.OutcomeOfAsync("LocalUp");

    private static async Task<LocalCloudHealth> HealthAsync(Lab lab) =>
        (await new LocalCloudProcess(lab.Settings, lab.Clock).FindAsync(default))!;

    private static async Task WriteAsync(Lab lab, string id)
    {
        await lab.UntilAsync(status => status.Health == HealthStatus.Green);
        await (await lab.ClientAsync()).CreateDocumentAsync(Index, id, """{ "title": "a book" }""", default);
    }

    private static async Task<int> CountAsync(Lab lab)
    {
        var client = await lab.ClientAsync();
        await client.RefreshAsync(Index, default);
        return (int)await client.CountAsync(Index, default);
    }

    private void Unpack(string file)
    {
        Lab.Copy.Configure(("ClusterName", "quorum-local"), ("DeployRegion", "us-east-1"));
        ReleasedState.Unpack(file, Lab.Root);
    }
}
