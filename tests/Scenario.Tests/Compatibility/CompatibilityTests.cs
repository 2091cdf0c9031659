using System.ComponentModel;
using System.Net.Http.Json;
using System.Reflection;
using System.Text.Json.Nodes;
using Mono.Cecil;
using Quorum.Applications;
using Quorum.Cluster;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Reporting;
using Quorum.Rollout;
using Quorum.Settings;
using Quorum.Snapshots;

namespace Quorum.Scenarios.Compatibility;

/// <summary>Tests that the released classes in the Compatibility folder still work for the programs that use them.</summary>
public sealed class CompatibilityTests : LabScenario
{
    private static readonly SynchronousProgress<StageProgress> NoProgress = Lab.SilentProgress;

    /// <summary>
    /// The names of the released classes. Files with only part of a class are omitted, because the architecture tests check them.
    /// </summary>
    private static readonly string[] ReleasedClasses =
    [
        .. Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, "src", "Quorum.Stages", "Compatibility"))
            .Where(file => !file.EndsWith(".Released.cs", StringComparison.Ordinal))
            .Select(file => $"Quorum.Pipeline.{Path.GetFileNameWithoutExtension(file)}"),
    ];

    [Fact]
    public void ReleasedClasses_AreHiddenFromCompletion()
    {
        Assert.NotEmpty(ReleasedClasses);
        Assert.All(ReleasedClasses, name => Assert.Equal(
            EditorBrowsableState.Never,
            typeof(StageContext).Assembly.GetType(name)!.GetCustomAttribute<EditorBrowsableAttribute>()?.State));
    }

    [Fact]
    public void Completion_InATeamsInfrastructure_OffersOnlyWhatATeamNeeds()
    {
        var browsableTypes = typeof(Infra.InfraProgram).Assembly.ExportedTypes
            .Where(type => !type.IsNested && type.GetCustomAttribute<EditorBrowsableAttribute>() is null);

        Assert.Equal(
            "Cluster Firewall IOwnResources InfraConfig InfraProgram Network Part Policy Statement",
            string.Join(' ', browsableTypes.Select(type => type.Name).Order(StringComparer.Ordinal)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public void ReleasedClasses_AreUsedByTheseTestsAlone()
    {
        var callers = from folder in (string[])["src", "tests", "workshop"]
                      from project in Directory.EnumerateDirectories(Path.Combine(ProcessRun.Repository, folder))
                      let file = Path.Combine(project, "bin", "Debug", "net10.0", $"{Path.GetFileName(project)}.dll")
                      where File.Exists(file)
                      from type in CallersIn(file)
                      select type;

        Assert.Equal([typeof(CompatibilityTests).FullName], callers.Distinct());
    }

    [Fact]
    [FromNothing]
    public async Task ReleasedClasses_FromTheFirstDeploymentToDestroy_DoTheirCommandsWork()
    {
        var settings = await DeployAsync(Lab);
        using var context = new StageContext(settings, Lab.Clock);
        var cluster = await RunStagesAsync(context);

        await InspectAsync(context, cluster);
        await SnapshotAndRestoreAsync(Lab, context, cluster);
        await PreviewAsync(context, cluster);
        await RefuseWhileLockedAsync(context, cluster);

        var refused = await Assert.ThrowsAsync<StageException>(() => new Destroy(context, []).RunAsync(_ => false, NoProgress, default));
        Assert.StartsWith("Nothing was deleted", refused.Message);
        Assert.Equal(StageResult.Changed, (await new Destroy(context, []).RunAsync(_ => true, NoProgress, default)).Result);

        var down = new LocalDown(settings, Lab.Clock, forget: true);
        Assert.Equal(StageResult.Planned, (await down.PreviewAsync(default)).Result);
        Assert.StartsWith("stopped the embedded AWS", (await down.RunAsync(default)).Summary);
    }

    private static async Task<QuorumSettings> DeployAsync(Lab lab)
    {
        var stages = new List<string>();
        var pipeline = new Deployment(lab.Settings, lab.Clock, outcome => stages.Add(outcome.Stage));

        var rolled = await pipeline.RunAsync(NoProgress, default);

        Assert.Equal(["LocalUp", "BuildImage", "PushToEcr", "ProvisionInfra", "RollService", "SmokeTestCluster"], stages);
        Assert.Equal(3, rolled.After!.Infra.Slots.Count);
        return (await new LocalUp(lab.Settings, lab.Clock).RunAsync(NoProgress, default)).Value;
    }

    /// <summary>Runs the five stages one by one, inside a lock that the program holds itself.</summary>
    private static Task<ProvisionedCluster> RunStagesAsync(StageContext context) => context.LockedAsync(
        async () =>
        {
            var build = new BuildImage(context);
            var built = await build.RunAsync(NoProgress, default);
            var pushed = await new PushToEcr(context, built.Value).RunAsync(NoProgress, default);
            var infra = await new ProvisionInfra(context).RunAsync(NoProgress, default);
            var rolled = await new RollService(context, infra.Value.Cluster, pushed.Value).RunAsync(NoProgress, default);
            var smoke = await new SmokeTestCluster(context, infra.Value.Cluster, pushed.Value.Digest).RunAsync(NoProgress, default);

            StageOutcome[] outcomes =
            [
                built.Outcome, pushed.Outcome, infra.Outcome, rolled.Outcome, smoke.Outcome,
                await build.PreviewAsync(default),
                await PushToEcr.PreviewAsync(context, build, default),
                await RollService.PreviewAsync(context, build, default),
                (await new ProvisionInfra(context).PreviewAsync(NoProgress, default)).Outcome,
            ];
            Assert.All(outcomes, outcome => Assert.Equal(StageResult.Unchanged, outcome.Result));
            Assert.Equal((built.Value.Tag, pushed.Value.Digest), await build.LookAsync(default));
            return infra.Value.Cluster;
        },
        default);

    private static async Task InspectAsync(StageContext context, ProvisionedCluster cluster)
    {
        Assert.False((await new Plan(context).RunAsync(null, default)).Changes);
        Assert.Contains("es-a1", await new Curl(cluster).RunAsync("/_cat/nodes", default));
        Assert.NotEmpty((await new Verify(context, cluster).RunAsync(write: false, NoProgress, default)).Value.Checks);

        var json = new StringWriter();
        await new Pipeline.Status(context, cluster, watch: false, json: true).RunAsync(Terminal.Create(json, true, _ => null), default);
        Assert.Equal("green", (string?)JsonNode.Parse($"{json}")!["health"]);

        var lines = new List<string>();
        await new RecentLogs(cluster, "es-a1").RunAsync(lines.Add, Assert.Fail, default);
        Assert.Contains(lines, line => line.Contains(" es-a1 ", StringComparison.Ordinal));

        var connected = await new Connect(context, cluster, null, null, Assert.Fail).RunAsync(default);
        Assert.StartsWith("the cluster can be reached directly", connected.Summary);
    }

    private static async Task SnapshotAndRestoreAsync(Lab lab, StageContext context, ProvisionedCluster cluster)
    {
        var messages = new List<string>();
        var shop = AccountRequest.Read(AccountKind.Application, "shop", null, null);
        Assert.Equal("Application", (await new Application(context, cluster, shop, messages.Add).RunAsync(default)).Stage);
        Assert.Contains(messages, line => line.StartsWith("Address", StringComparison.Ordinal));

        using var http = await lab.HttpAsync();
        (await http.PutAsJsonAsync("books/_doc/1?refresh", new { title = "Book 1" })).EnsureSuccessStatusCode();
        await http.GetStringAsync("_cluster/health/books?wait_for_status=green&timeout=90s");
        Assert.Contains("SUCCESS", (await new Snapshot(context, cluster).RunAsync(NoProgress, default)).Summary);
        Assert.StartsWith("books was restored", (await new RestoreDrill(context, cluster, null).RunAsync(NoProgress, default)).Summary);

        var restore = new RestoreData(context, cluster, RestoreRequest.Read(indices: "books", prefix: "old-"), messages.Add);
        Assert.Equal(StageResult.Planned, (await restore.PreviewAsync(default)).Result);
        await restore.RunAsync(NoProgress, default);
        Assert.Contains("Book 1", await http.GetStringAsync("old-books/_doc/1"));
    }

    private static async Task PreviewAsync(StageContext context, ProvisionedCluster cluster)
    {
        Assert.Equal(StageResult.Planned, (await new RotateSecrets(context, cluster).PreviewAsync(default)).Result);
        Assert.Equal(StageResult.Unchanged, (await new RefreshInstances(context, cluster).PreviewAsync(default)).Result);
        Assert.Equal(StageResult.Planned, (await new Destroy(context, []).PreviewAsync()).Result);
        Assert.Equal(StageResult.Planned, new Drill(context, "node", null).Preview().Result);
        Assert.Equal("PinAmi", (await new PinAmi(context).PreviewAsync(NoProgress, default)).Stage);
        Assert.Throws<InputException>(() => new Drill(context, "meteor", null));
        await Assert.ThrowsAsync<InputException>(() => new WipeSlot(context, cluster, "es-z9").PreviewAsync(default));
    }

    private static async Task RefuseWhileLockedAsync(StageContext context, ProvisionedCluster cluster)
    {
        using var other = new StageContext(context.Settings, context.Clock);
        await using var hold = await other.Lock.HoldAsync(default);

        Func<Task>[] mutatingCommands =
        [
            () => new Rollback(context, cluster).RunAsync(NoProgress, default),
            () => new RotateSecrets(context, cluster).RunAsync(NoProgress, default),
            () => new RefreshInstances(context, cluster).RunAsync(NoProgress, default),
            () => new WipeSlot(context, cluster, "es-a1").RunAsync(NoProgress, default),
            () => new Drill(context, "node", null).RunAsync(cluster, NoProgress, default),
        ];
        foreach (var change in mutatingCommands) await Assert.ThrowsAsync<RollLockedException>(change);

        // The released SmokeTestCluster class has never needed the lock.
        await new SmokeTestCluster(context, cluster).RunAsync(NoProgress, default, writeProbe: false);
    }

    /// <summary>Returns the outermost types of an assembly whose code calls a released class.</summary>
    private static List<string> CallersIn(string file)
    {
        using var module = ModuleDefinition.ReadModule(file);
        var released = ReleasedClasses.ToHashSet();
        var callers = from type in module.GetTypes()
                      from method in type.Methods
                      where method.HasBody
                      from instruction in method.Body.Instructions
                      let calledType = (instruction.Operand as MemberReference)?.DeclaringType
                      where calledType is not null && released.Contains(Outermost(calledType))
                      select Outermost(type);
        return [.. callers.Except(ReleasedClasses)];

        static string Outermost(TypeReference type) => type.FullName.Split('/')[0];
    }
}
