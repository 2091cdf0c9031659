using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Build.Engine;
using Quorum.Features.Kibana;
using Quorum.Features.Snapshots;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Quorum.Operations.Destroying;
using Quorum.Pipeline.PushToEcr;
using Quorum.Pipeline.RollService;
using Quorum.Rollout.Driving;

namespace Quorum.Scenarios.Base.Running;

/// <summary>Tests rules that apply to every command. Commands are found by reflection, so new commands are covered automatically.</summary>
public sealed class CommandRunnerTests : LabScenario
{
    private static readonly string[] ReadingVerbs =
        ["Get", "Describe", "List", "BatchGet", "BatchCheck", "Filter", "AssumeRole", "Decrypt"];

    // Nested command types are skipped, because they only adapt the arguments of a public class from an earlier release.
    private static readonly Type[] CommandTypes =
    [
        .. typeof(Command).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Command)) && type is { IsAbstract: false, IsNested: false }),
    ];

    /// <summary>A cluster with Kibana, plus the index, snapshot and file that the commands' examples refer to.</summary>
    internal override Shape Shape => Shape.Empty.Then("library", SetUpExampleDataAsync);

    [Fact]
    public void Commands_AndTheProductsTargets_AreTheSame()
    {
        var buildType = TestInput.BuildType.BaseType!;
        var targets = buildType.GetInterfaces().Prepend(buildType).SelectMany(type => type.GetProperties())
            .Where(property => property.PropertyType.Name == "Target")
            .Select(property => property.Name);
        var commands = new TargetCommands(TestInput.Read("")).Of(targets);

        // Two targets have no command class: Deploy only depends on other targets, and Docs runs before the settings are read.
        Assert.Equal(["Deploy", "Docs"], targets.Except(commands.Select(command => command.Name)).Order());
        Assert.Equal(CommandTypes.OrderBy(type => type.Name), commands.Select(command => command.GetType()).OrderBy(type => type.Name));
    }

    [Fact]
    public void Options_OfEveryCommand_AreParametersOfTheBuild() => Assert.All(
        CommandTypes.SelectMany(type => type.GetConstructors().Single().GetParameters()),
        option => Assert.Equal(
            Assert.Single(TestInput.Build.Parameters, each => each.Name == option.Name).Kind == ParameterKind.Switch
                ? typeof(bool)
                : typeof(string),
            option.ParameterType));

    /// <summary>
    /// Checks that each option receives the build parameter of the same name. The compiler only checks that the parameter exists.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Option_OfEveryCommand_HasTheValueOfItsOwnParameter()
    {
        var options = from type in CommandTypes
                      from option in type.GetConstructors().Single().GetParameters()
                      where option.Name != BuildShape.Root
                      select (Command: type, Name: option.Name!, IsSwitch: option.ParameterType == typeof(bool));

        Assert.All(options, option =>
        {
            string[] values = option.IsSwitch ? ["true", "false"] : ["one", "two"];
            foreach (var value in values)
            {
                var command = CommandOf(option.Command, TestInput.Read($"--{option.Name} {value}"));
                Assert.Equal(value, $"{option.Command.GetProperty(option.Name)!.GetValue(command)}", ignoreCase: true);
            }
        });
    }

    [Fact]
    public async Task Command_ThatChangesSomethingBesideAHeldLock_IsRefusedAndWritesNothing()
    {
        var mutatingCommands = Examples().Where(command => command.Effect is not (Effect.Reads or Effect.ChangesThisMachine)).ToList();
        Assert.Contains(mutatingCommands, command => command is DestroyCommand);

        var writes = await WritesWhileLockedAsync(() => Task.WhenAll(mutatingCommands.Select(async command =>
        {
            var refused = await Assert.ThrowsAsync<StageException>(() => RunAsync(command));
            Assert.IsType<RollLockedException>(refused.InnerException);
        })));

        Assert.Empty(writes);
    }

    /// <summary>A command that is declared read-only skips the lock, so it must not change anything.</summary>
    [Fact]
    [NeedsProcess("the port of Kibana")]
    public async Task Command_ThatOnlyReadsBesideAHeldLock_RunsAndWritesNothing()
    {
        var readOnlyCommands = Examples().Where(command => command.Effect == Effect.Reads).ToList();
        Assert.Contains(readOnlyCommands, command => command is StatusCommand);

        var writes = await WritesWhileLockedAsync(() => Task.WhenAll(readOnlyCommands.Select(command => RunAsync(command))));

        // These writes are expected: Verify checks that nodes can write to the snapshot repository, and that tasks can write logs.
        Assert.Equal(
            ["cluster:admin/repository/verify", "logs:CreateLogStream", "logs:PutLogEvents"],
            writes.Select(write => write.Split(' ')[0]).Distinct().Order());
    }

    [Fact]
    [NeedsProcess("a registry's port")]
    public async Task DryRun_OfEveryCommand_WritesNothing()
    {
        await using var registry = new BaseRegistry();
        var settings = Lab.Settings with { BaseImage = registry.Arguments[^1] };
        var (files, refused) = (Lab.Copy.Inputs(), new List<string>());

        var writes = await WritesAsync(async () =>
        {
            foreach (var command in Examples())
            {
                if (await Record.ExceptionAsync(() => RunAsync(command, settings, dryRun: true)) is not null) refused.Add(command.Name);
            }
        });

        Assert.Empty(writes);
        Assert.Equal(files, Lab.Copy.Inputs());
        // These commands are expected to fail. Connect has no dry run, MoveIn has no snapshots, Rollback has nothing to roll back, Update
        // has no packages, and WipeSlot finds no slot that is out of the cluster.
        Assert.Equal(["Connect", "MoveIn", "Rollback", "Update", "WipeSlot"], refused.Order());
    }

    /// <summary>Proves that the other tests' write detection works, for writes both to AWS and to the nodes.</summary>
    [Fact]
    public async Task Writes_OfASnapshot_AreSeen()
    {
        var writes = await WritesAsync(() => RunAsync(new SnapshotCommand(SnapshotChecksums: false)));

        Assert.Contains(writes, write => write.StartsWith("ssm:PutParameter", StringComparison.Ordinal));
        Assert.Contains("cluster:admin/snapshot/create", writes);
    }

    /// <summary>If a command left LocalRuntime as <c>auto</c>, it would create different task definitions than <c>Deploy</c>.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Settings_OfEveryCommandThatChangesTheCluster_HaveTheRuntimeOfTheEmbeddedAws()
    {
        var autoSettings = Lab.Settings with { LocalRuntime = "auto" };
        var console = Terminal.Create(TextWriter.Null, redirected: true, _ => null);
        var runtimes = new Dictionary<string, string>();

        foreach (var command in Examples().Where(ActsOnTheCluster))
        {
            var display = new ConsoleDisplay(console, console);
            await using var runner = new CommandRunner(autoSettings, Lab.Clock, [command], display) { DryRun = true };
            // Some commands fail with their example options, which does not matter here.
            _ = await Record.ExceptionAsync(() => runner.RunAsync(command, default));
            runtimes[command.Name] = runner.Context.Settings.LocalRuntime;
        }

        Assert.Contains("RotateSecrets", runtimes.Keys);
        Assert.DoesNotContain(runtimes, command => command.Value != "simulated");

        // Deploy's stages are skipped. They normally run after LocalUp, and would search for a Docker engine if run alone.
        static bool ActsOnTheCluster(Command command) =>
            command.Effect == Effect.ChangesCluster && command is not (RollServiceCommand or PushToEcrCommand);
    }

    [Fact]
    [FromNothing]
    [NeedsProcess("an exit code", Tier.Test)]
    public async Task Options_WrongForSeveralCommandsAndSettings_AreReportedTogetherBeforeTheFirstTarget()
    {
        var run = await Lab.Copy.RunAsync(
            "Snapshot", "Drill", "Connect", "--drill-kind", "meteor", "--connect-port", "many", "--zone-count", "2");

        Assert.NotEqual(0, run.ExitCode);
        Assert.All(["DrillKind = meteor", "ConnectPort = many", "ZoneCount = 2"], problem => Assert.Contains(problem, run.All));
        Assert.DoesNotContain(run.Lines, line => line.StartsWith("Snapshot ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Lock_TakenByAnotherRunMeanwhile_StopsTheCommand()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var colleague = new LockOwner("a colleague", "colleague");
        try
        {
            var failed = await Assert.ThrowsAsync<StageException>(() => RunAsync(new HangingCommand(async () =>
                await context.Store.AcquireAsync(colleague, Lab.Clock.Now, expiry: TimeSpan.MinValue, default))));

            Assert.Equal("superseded: another run took the cluster's lock: a colleague", failed.Message);
        }
        finally
        {
            await context.Store.ReleaseAsync(colleague, default);
        }
    }

    /// <summary>Returns every command, configured with the options from its own example.</summary>
    private List<Command> Examples() =>
    [
        .. from type in CommandTypes
           let defaultCommand = CommandOf(type, TestInput.Read(""))
           let input = TestInput.Read($"{defaultCommand.Name} {defaultCommand.Example}".TrimEnd()) with { Root = Lab.Root }
           select input.Problems.Count == 0 ? CommandOf(type, input) : throw new InputException(input.Problems),
    ];

    private static Command CommandOf(Type type, BuildInput input) =>
        new TargetCommands(input).Of(TestInput.Build.Targets).Single(command => command.GetType() == type);

    private async Task RunAsync(Command command, QuorumSettings? settings = null, bool dryRun = false)
    {
        command.Check();
        var console = Terminal.Create(TextWriter.Null, redirected: true, _ => null);
        var display = new ConsoleDisplay(console, console);
        await using var runner = new CommandRunner(settings ?? Lab.Settings, Lab.Clock, [command], display) { DryRun = dryRun };
        using var interrupt = new CancellationTokenSource();
        var run = runner.RunAsync(command, interrupt.Token);
        // Kibana runs until Ctrl+C. It writes this file when its port is open.
        var login = Lab.PathOf(".nuke/temp/quorum-test-kibana-elastic.txt");
        while (command is KibanaCommand && !run.IsCompleted && new FileInfo(login) is not { Exists: true, Length: > 0 })
            await Lab.PauseAsync();
        if (command is KibanaCommand) await interrupt.CancelAsync();
        await run;
    }

    /// <returns>The writes, without the heartbeats of the lock's holder.</returns>
    private async Task<IEnumerable<string>> WritesWhileLockedAsync(Func<Task> work)
    {
        using var holder = new StageContext(Lab.Settings, Lab.Clock);
        await using var hold = await holder.Lock.HoldAsync(default);
        var writes = await WritesAsync(work);
        Assert.True((await holder.Store.HeartbeatAsync(holder.Lock.BorrowingOwner, Lab.Clock.Now, default)).Held);
        return writes.Where(write => !write.EndsWith("/roll/lock", StringComparison.Ordinal));
    }

    /// <summary>Runs the work, and returns the write requests that the embedded AWS and the nodes received meanwhile.</summary>
    private async Task<List<string>> WritesAsync(Func<Task> work)
    {
        using var http = new LocalAccessKey(Lab.Settings.LocalKeyFile).Client();
        http.BaseAddress = new($"{Lab.Settings.LocalEndpoint}/_quorum/");
        (await http.DeleteAsync("calls")).EnsureSuccessStatusCode();
        var (tasks, before) = (await Lab.TasksAsync(), await ReadAsync("node-writes"));
        await work();
        var calls = (await ReadAsync("calls"))["calls"]!.AsArray().Select(call => $"{call!["action"]} {call["resource"]}");
        Assert.Equal(tasks, await Lab.TasksAsync());
        return
        [
            .. calls.Where(call => !ReadingVerbs.Any(verb => call.Split(':')[1].StartsWith(verb, StringComparison.Ordinal))),
            .. (await ReadAsync("node-writes")).Where(action => $"{action.Value}" != $"{before[action.Key]}").Select(action => action.Key),
        ];

        async Task<JsonObject> ReadAsync(string path) => JsonNode.Parse(await http.GetStringAsync(path))!.AsObject();
    }

    private static async Task SetUpExampleDataAsync(Lab lab)
    {
        lab.Copy.Write("secret.txt", "the value that the example of Keystore stores");
        await lab.MustAsync("Deploy --kibana");
        await lab.FillAsync(Lab.Books, documents: 1, replicas: 1);
        await lab.MustAsync("Snapshot");
    }

    /// <summary>A command that keeps running until it is cancelled.</summary>
    private sealed record HangingCommand(Func<Task> WhileRunning) : Command
    {
        public override string Name => nameof(HangingCommand);

        public override Effect Effect => Effect.ChangesCluster;

        public override Task<StageOutcome> PreviewAsync(CommandRun run) => throw new NotSupportedException();

        public override async Task<StageOutcome> RunAsync(CommandRun run)
        {
            await WhileRunning();
            await run.Context.Clock.Delay(TimeSpan.FromMinutes(5), run.Cancellation);
            return StageOutcome.Changed(Name, "nobody stopped it");
        }
    }
}
