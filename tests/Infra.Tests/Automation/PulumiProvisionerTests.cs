using System.Diagnostics;
using System.Net;
using System.Runtime.Versioning;
using Quorum.Clients.Local;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Infra.Tests.Automation;

/// <summary>What the pipeline says to the Pulumi CLI, and what it makes of the answers.</summary>
[UnsupportedOSPlatform("windows")]
[Collection("PATH")]
public sealed class PulumiProvisionerTests : IDisposable
{
    private const string Volume = "aws:ebs/volume:Volume es-a1-data", Vpc = "aws:ec2/vpc:Vpc vpc";

    private readonly FakePulumi pulumi = new();
    private readonly List<StageProgress> progress = [];
    private readonly QuorumSettings settings;

    public PulumiProvisionerTests()
    {
        settings = Configs.Local(pulumi.Root) with { Cloud = CloudKind.Aws, Profile = "prod", AccountId = "123456789012" };
    }

    public void Dispose() => pulumi.Dispose();

    [Fact]
    public async Task RunAsync_ChangesPlanned_SpeaksToTheCliInThisOrder()
    {
        await AnswerOutputsAsync();
        pulumi.Plan("""{"create":1,"same":2}""", $"create {Vpc}");
        const string options = "stateBackend=file:///state secretsProvider=awskms://alias/x";
        var result = await RunAsync(options);
        Assert.Equal(StageResult.Changed, result.Outcome.Result);
        Assert.Equal("stack prod: 1 to create", result.Outcome.Summary);
        Assert.Equal(6, result.Outputs.Slots.Count);
        var config = string.Join(' ', settings.WithInfraOptions(options).Infra.ToKeys()
            .Select(pair => $"--plaintext quorum:{pair.Key}={pair.Value}"));
        const string tail = "--color never --exec-kind auto.local --stack prod --non-interactive --event-log FILE";
        const string history = "stack history --json --show-secrets --page-size 1 --page 1 --stack prod --non-interactive";
        string[] outputs =
            ["stack output --json --stack prod --non-interactive", "stack output --json --show-secrets --stack prod --non-interactive"];
        Assert.Equal(
        [
            "version",
            "stack select --stack prod --non-interactive",
            "stack export --stack prod --show-secrets --non-interactive",
            $"config set-all --stack prod {config} --plaintext aws:region=us-east-1 "
                + "--plaintext aws:allowedAccountIds=[\"123456789012\"] --non-interactive",
            $"refresh --yes --skip-preview {tail}",
            history,
            $"preview {tail}",
            $"up --yes --skip-preview --message ProvisionInfra {tail}",
            .. outputs,
            history,
            .. outputs,
        ], pulumi.Calls);
        var place = $"{pulumi.Root}/infra file:///state";
        Assert.Equal([place, $"{place} true"], pulumi.Surroundings.Order(StringComparer.Ordinal));
        Assert.Contains(progress, item => item is { Item: "vpc", State: "create" });
    }

    [Fact]
    public async Task RunAsync_NothingPlannedAndTheSameOutputs_IsUnchanged()
    {
        await AnswerOutputsAsync();
        Assert.Equal(StageResult.Unchanged, (await RunAsync()).Outcome.Result);
    }

    [Fact]
    public async Task RunAsync_OnlyOutputsChanged_SavesThem()
    {
        await AnswerOutputsAsync();
        pulumi.Answer("output", "if [[ -e $here/saved ]]; then cat \"$here/outputs.json\"; else echo '{}'; fi");
        pulumi.Answer("up", "touch \"$here/saved\"");
        var result = await RunAsync();
        Assert.Equal((StageResult.Changed, "stack prod: outputs updated"), (result.Outcome.Result, result.Outcome.Summary));
        Assert.Equal(6, result.Outputs.Slots.Count);
    }

    [Fact]
    public async Task RunAsync_NeitherBackendNorLogin_SaysWhichSecretOrOption()
    {
        pulumi.Answer("select", "echo 'error: PULUMI_ACCESS_TOKEN must be set for login' >&2; exit 255");
        var error = await Assert.ThrowsAsync<StageException>(() => RunAsync());
        Assert.Contains("stateBackend", error.Message, StringComparison.Ordinal);
        Assert.Contains("the secret PULUMI_ACCESS_TOKEN", error.WayOut, StringComparison.Ordinal);
    }

    [Fact]
    public async Task PreviewAsync_NoStackYet_TellsTheWholeGraphAndMakesNone()
    {
        pulumi.Answer("select", "echo \"error: no stack named 'prod' found\" >&2; exit 6");
        var changes = await PreviewAsync();
        Assert.Contains(changes, change => change.Type == "aws:ec2/vpc:Vpc");
        Assert.All(changes, change => Assert.Equal("create", change.Change));
        Assert.Equal(["version", "stack select --stack prod --non-interactive"], pulumi.Calls);
    }

    // The engine previews with the configuration in the stack's file.
    [Theory]
    [InlineData("config: {}\n")]
    [InlineData(null)]
    public async Task PreviewAsync_Stack_LeavesItsFileAsItWas(string? before)
    {
        var file = Path.Combine(pulumi.Root, "infra", "Pulumi.prod.yaml");
        if (before is not null) await File.WriteAllTextAsync(file, before);
        pulumi.Answer("config", $"echo 'config: another' >'{file}'");
        pulumi.Plan("""{"update":1}""", $"update {Vpc}");
        Assert.Equal([$"update {Vpc}"], (await PreviewAsync()).Select(change => $"{change.Change} {change.Type} {change.Name}"));
        Assert.True(pulumi.Called("config set-all"));
        Assert.False(pulumi.Called("up") || pulumi.Called("stack init"));
        Assert.Equal(before, File.Exists(file) ? await File.ReadAllTextAsync(file) : null);
    }

    [Fact]
    public async Task RunAsync_DeployRolesPlanChangesARole_StopsBeforeAnythingChanges()
    {
        await AnswerOutputsAsync();
        pulumi.Plan("""{"update":1}""", "update aws:iam/role:Role role-task");
        await Assert.ThrowsAsync<StageException>(() => RunAsync(settings with { Provision = new() { AsDeployRole = true } }));
        Assert.False(pulumi.Called("up"));
        await RunAsync();
        Assert.True(pulumi.Called("up"));
    }

    [Fact]
    public async Task RunAsync_CheckRefusesANamedVolume_LiftsNoProtectionAndUpdatesNothing()
    {
        pulumi.Plan("""{"replace":1}""", $"replace {Volume}");
        var stage = new ProvisionStage(check: (plan, _) => throw new StageException(DriftGuard.SlotsLosingData(plan).Single(), ""));
        var error = await Assert.ThrowsAsync<StageException>(() => stage.RunAsync(
            settings with { Provision = new() { Allow = ["es-a1-data"] } },
            new SynchronousProgress<StageProgress>(progress.Add),
            default));
        Assert.Equal(("es-a1", false, false), (error.Message, pulumi.Called("state"), pulumi.Called("up")));
    }

    /// <summary>The engine refuses to delete what is protected; the guard's message is the one that helps.</summary>
    [Theory]
    [InlineData("delete")]
    [InlineData("replace")]
    public async Task RunAsync_PlanDestroysAVolume_IsStoppedByTheGuardAndGoesOnWhenNamed(string operation)
    {
        await AnswerOutputsAsync();
        pulumi.Answer("state", "touch \"$here/unprotected\"");
        pulumi.Plan($$"""{"{{operation}}":1}""", $"{operation} {Volume}");
        pulumi.Answer("preview", $"{FakePulumi.Events($$"""{"{{operation}}":1}""", $"{operation} {Volume}")}\n"
            + "[[ -e $here/unprotected ]] || { echo 'error: it is currently marked for protection' >&2; exit 255; }");
        var error = await Assert.ThrowsAsync<StageException>(() => RunAsync());
        Assert.Contains("es-a1-data: the slot's data would be lost", error.Message, StringComparison.Ordinal);
        Assert.Contains("--allow es-a1-data", error.WayOut, StringComparison.Ordinal);
        Assert.False(pulumi.Called("up"));
        Assert.Equal(StageResult.Changed, (await RunAsync("allow=es-a1-data")).Outcome.Result);
        Assert.True(pulumi.Called("up"));
    }

    [Fact]
    public async Task RunAsync_LockedBySomebodyElse_NamesTheOwnerAndTheCommandAndBreaksNothing()
    {
        pulumi.Answer("preview", Locked("somebody@elsewhere (pid 1)"));
        var error = await Assert.ThrowsAsync<StageException>(() => RunAsync());
        Assert.Contains("somebody@elsewhere (pid 1)", error.Message, StringComparison.Ordinal);
        Assert.Contains("pulumi cancel --stack prod", error.WayOut, StringComparison.Ordinal);
        Assert.False(pulumi.Called("cancel"));
    }

    [Theory]
    [InlineData("refresh")]
    [InlineData("preview")]
    [InlineData("up")]
    [InlineData("state")]
    [InlineData("destroy")]
    public async Task Command_LockedByADeadRunOfOurOwn_BreaksTheLockAndGoesOn(string command)
    {
        await AnswerOutputsAsync();
        var events = FakePulumi.Events("""{"same":1}""");
        pulumi.Answer(command, $"if [[ ! -e $here/cancelled ]]; then\n{Locked(DeadRun)}\nelif [[ $log == /* ]]; then\n{events}\nfi");
        pulumi.Answer("cancel", "touch \"$here/cancelled\"");
        NoteKilledRun(Processes.Place, secondsBeforeTheLock: 2);
        await (command is "state" or "destroy" ? DestroyAsync() : (Task)RunAsync());
        Assert.Single(pulumi.Calls, "cancel --yes --stack prod --non-interactive");
    }

    /// <summary>Hosted runners share their user and their name, and one's process is none of another.</summary>
    [Theory]
    [InlineData("no run was killed here")]
    [InlineData("killed in another namespace")]
    [InlineData("killed an hour before")]
    [InlineData("killed afterwards")]
    public async Task RunAsync_LockedUnderOurNameButNotCertainlyByUs_LeavesTheLock(string story)
    {
        pulumi.Answer("refresh", Locked(DeadRun));
        if (story == "killed in another namespace") NoteKilledRun($"{Processes.Place} elsewhere", secondsBeforeTheLock: 2);
        if (story == "killed an hour before") NoteKilledRun(Processes.Place, secondsBeforeTheLock: 3600);
        if (story == "killed afterwards") NoteKilledRun(Processes.Place, secondsBeforeTheLock: -10);
        var error = await Assert.ThrowsAsync<StageException>(() => RunAsync());
        Assert.False(pulumi.Called("cancel"));
        Assert.Contains(DeadRun, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_WhileACommandHoldsTheLock_HasItsNoteAndRemovesItAfterwards()
    {
        pulumi.Answer("refresh", $"cat '{Notes}/{Environment.ProcessId}' >&2; exit 1");
        var error = await Assert.ThrowsAsync<StageException>(() => RunAsync());
        Assert.Contains(Processes.Place, error.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(Notes));
    }

    [Fact]
    public async Task RunAsync_OwnStaleLockBesideAnothers_BreaksNeither()
    {
        NoteKilledRun(Processes.Place, secondsBeforeTheLock: 2);
        pulumi.Answer("refresh", Locked(DeadRun, "CORP\\Ann Lee@ann.corp.example (pid 1)"));
        var error = await Assert.ThrowsAsync<StageException>(() => RunAsync("stateBackend=s3://state secretsProvider=awskms://alias/x"));
        Assert.False(pulumi.Called("cancel"));
        Assert.Contains("Ann Lee@ann.corp.example (pid 1)", error.Message, StringComparison.Ordinal);
        Assert.Contains("PULUMI_BACKEND_URL='s3://state' pulumi cancel", error.WayOut, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_WithoutRefresh_PlansFromTheStateAlone()
    {
        await AnswerOutputsAsync();
        await RunAsync("refresh=false");
        Assert.True(pulumi.Called("preview"));
        Assert.False(pulumi.Called("refresh"));
    }

    [Theory]
    [InlineData("refresh")]
    [InlineData("up")]
    public async Task RunAsync_CancelledWhileUpdating_InterruptsTheEngineAndRemovesNoLock(string command)
    {
        using var probe = Process.Start("sh", ["-c", "kill -INT $$"]);
        await probe.WaitForExitAsync();
        Assert.SkipWhen(probe.ExitCode == 0, "This run ignores SIGINT, and so do the scripts that it starts.");
        await AnswerOutputsAsync();
        pulumi.Plan("""{"create":1}""", $"create {Vpc}");
        pulumi.Answer(command, $$"""
            trap 'echo INT >>"$here/told"' INT
            {{FakePulumi.Events("{}", $"create {Vpc}")}}
            while [[ ! -e $here/told && $SECONDS -lt 120 ]]; do sleep 0.05; done
            echo finished >>"$here/told"
            echo 'error: update canceled' >&2
            exit 8
            """);
        pulumi.Answer("cancel", "echo 'all locks removed' >>\"$here/told\"");
        using var source = new CancellationTokenSource();
        // Seen only while the update runs.
        var cancel = new SynchronousProgress<StageProgress>(item => { if (item.Item == "vpc") source.Cancel(); });
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => new ProvisionStage().RunAsync(settings, cancel, source.Token));
        Assert.Equal(["INT", "finished"], await File.ReadAllLinesAsync(Path.Combine(pulumi.Root, "told")));
    }

    [Fact]
    public async Task DestroyAsync_CliWithoutExclude_IsRefusedBeforeAnyChangeWhileProvisioningWorks()
    {
        await AnswerOutputsAsync();
        pulumi.Answer("version", "echo v3.157.0");
        await RunAsync();
        Assert.Contains("3.158", (await Assert.ThrowsAsync<StageException>(DestroyAsync)).Message, StringComparison.Ordinal);
        Assert.False(pulumi.Called("state") || pulumi.Called("destroy"));
        pulumi.Answer("version", "echo v3.158.0");
        await DestroyAsync();
    }

    [Fact]
    public async Task DestroyAsync_InAFreshClone_ConfiguresTheStackFirst()
    {
        pulumi.Answer("config", "touch \"$here/configured\"");
        pulumi.Answer("destroy", "[[ -e $here/configured ]] || { echo 'error: missing configuration values' >&2; exit 255; }");
        Assert.Equal(StageResult.Changed, (await DestroyAsync()).Result);
    }

    [Fact]
    public async Task RunAsync_CliThatIsTooOld_ChangesNothing()
    {
        pulumi.Answer("version", "echo v3.100.0");
        Assert.Contains("3.150", (await Assert.ThrowsAsync<StageException>(() => RunAsync())).Message, StringComparison.Ordinal);
        Assert.False(pulumi.Called("config") || pulumi.Called("preview"));
    }

    [Fact]
    public async Task RunAsync_OwnBackendWithoutPassphrase_SaysWhatToSet()
    {
        const string name = "PULUMI_CONFIG_PASSPHRASE";
        var before = Environment.GetEnvironmentVariable(name);
        Environment.SetEnvironmentVariable(name, null);
        var error = await Assert.ThrowsAsync<StageException>(() => RunAsync("stateBackend=s3://state"));
        Environment.SetEnvironmentVariable(name, before);
        Assert.Contains(name, error.WayOut, StringComparison.Ordinal);
    }

    [Fact]
    public async Task DestroyAsync_NothingNamed_ExcludesWhatIsKeptAndLiftsOnlyOtherProtections()
    {
        var outcome = await DestroyAsync();
        var destroy = Assert.Single(pulumi.Calls, call => call.StartsWith("destroy --yes --skip-preview --message Destroy --exclude urn:"));
        Assert.Contains(
            "--exclude urn:pulumi:prod::quorum::quorum:index:Cluster$quorum:index:Slot$aws:ebs/volume:Volume::es-a1-data", destroy,
            StringComparison.Ordinal);
        Assert.DoesNotContain("::vpc", destroy, StringComparison.Ordinal);
        Assert.Equal(2, pulumi.Calls.Count(call => call.StartsWith("state unprotect")));
        Assert.Contains("kept", outcome.Summary, StringComparison.Ordinal);
    }

    // Pulumi writes the whole host name. The process id is above the largest there can be.
    private string Notes => Path.Combine(pulumi.Root, ".nuke", "temp", "stack-locks", "prod");

    /// <summary>What a run leaves that is killed while Pulumi works.</summary>
    private void NoteKilledRun(string place, int secondsBeforeTheLock)
    {
        var note = Path.Combine(Directory.CreateDirectory(Notes).FullName, "99999998");
        File.WriteAllText(note, place);
        File.SetLastWriteTimeUtc(note, new DateTime(2026, 11, 20, 10, 0, 0, DateTimeKind.Utc).AddSeconds(-secondsBeforeTheLock));
    }

    private static string DeadRun => $"{Environment.UserName}@{Dns.GetHostName()} (pid 99999999)";

    private static string Locked(params string[] owners) => $"""
        echo 'error: the stack is currently locked by {owners.Length} lock(s).' >&2
        printf '  s3://state/.pulumi/locks/1.json: created by %s at 2026-11-20T10:00:00Z\n' '{string.Join("' '", owners)}' >&2
        exit 1
        """;

    private Task<StageOutcome> DestroyAsync() =>
        new DestroyStage().RunAsync(settings, [], new SynchronousProgress<StageProgress>(progress.Add), default);

    private async Task AnswerOutputsAsync()
    {
        var graph = await settings.Infra.GraphAsync();
        await File.WriteAllTextAsync(Path.Combine(pulumi.Root, "outputs.json"), graph.Outputs.GetRawText());
        pulumi.Answer("output", "cat \"$here/outputs.json\"");
    }

    private Task<IReadOnlyList<InfraChange>> PreviewAsync() =>
        new ProvisionStage().PreviewAsync(settings, new SynchronousProgress<StageProgress>(progress.Add), default);

    private Task<ProvisionResult> RunAsync(string? options = null) => RunAsync(settings.WithInfraOptions(options));

    private Task<ProvisionResult> RunAsync(QuorumSettings wanted) =>
        new ProvisionStage().RunAsync(wanted, new SynchronousProgress<StageProgress>(progress.Add), default);
}
