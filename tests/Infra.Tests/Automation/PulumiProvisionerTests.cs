using System.Diagnostics;
using System.Net;
using Quorum.Base.Clients.Local;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Infra.Tests.Automation;

/// <summary>What the pipeline says to the Pulumi CLI, and what it makes of the answers.</summary>
public sealed class PulumiProvisionerTests : PulumiTest
{
    private const string Volume = "aws:ebs/volume:Volume es-a1-data", Vpc = "aws:ec2/vpc:Vpc vpc";

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RunAsync_ChangesPlanned_SpeaksToTheCliInThisOrder()
    {
        pulumi.Plan("""{"create":1,"same":2}""", "create aws:ec2/subnet:Subnet private-a");
        const string options = "stateBackend=file:///state secretsProvider=awskms://alias/x";
        var result = await RunAsync(options);
        Assert.Equal(StageResult.Changed, result.Outcome.Result);
        Assert.Equal("stack prod: 1 created", result.Outcome.Summary);
        Assert.Equal(3, result.Outputs.Slots.Count);
        var config = string.Join(' ', Settings.WithInfraOptions(options).Infra.ToKeys()
            .Select(pair => $"--plaintext quorum:{pair.Key}={pair.Value}"));
        const string plain = "--non-interactive";
        const string withEvents = "--non-interactive --event-log=FILE";
        const string tail = "--color never --exec-kind auto.local --stack prod";
        Assert.Equal(
        [
            "version",
            $"{plain} stack select --stack prod",
            $"{plain} stack export --stack prod --show-secrets",
            $"{plain} config set-all --stack prod {config} --plaintext aws:region=eu-central-1 "
                + "--plaintext aws:allowedAccountIds=[\"123456789012\"]",
            $"{withEvents} preview --refresh {tail}",
            $"{withEvents} up --yes --skip-preview --refresh --message ProvisionInfra {tail}",
            $"{plain} stack output --json --stack prod",
            $"{plain} stack output --json --show-secrets --stack prod",
            $"{plain} stack history --json --show-secrets --page-size 1 --page 1 --stack prod",
            $"{plain} stack export --stack prod --show-secrets",
        ], pulumi.CommandLines);
        var place = $"{Path.Combine(pulumi.Root, "infra")} file:///state";
        Assert.Equal([place, $"{place} true"], pulumi.Surroundings.Order(StringComparer.Ordinal));
        Assert.All(pulumi.StackCalls, call => Assert.Equal("false", call.Variables.GetValueOrDefault("RunAnalyzers")));
        Assert.Contains(progress, item => item is { Item: "private-a", State: "create" });
    }

    [Fact]
    public async Task RunAsync_NoStackYet_CreatesItWithItsNameLast()
    {
        pulumi.Plan("""{"create":1}""", $"create {Vpc}");
        pulumi.Answer("select", pulumi.Until("stack init", FakePulumi.Fail(6, "error: no stack named 'prod' found")));
        await RunAsync("stateBackend=file:///state secretsProvider=awskms://alias/x");
        Assert.Single(pulumi.Calls, "stack init --secrets-provider awskms://alias/x -- prod");
    }

    [Fact]
    public async Task RunAsync_MSBuildServerIsOn_SwitchesItOffForPulumi()
    {
        const string name = "DOTNET_CLI_USE_MSBUILD_SERVER";
        var before = Environment.GetEnvironmentVariable(name);
        Environment.SetEnvironmentVariable(name, "true");
        try
        {
            await RunAsync();
        }
        finally
        {
            Environment.SetEnvironmentVariable(name, before);
        }

        Assert.Equal(["false"], pulumi.StackCalls.Select(call => call.Variables.GetValueOrDefault(name)).Distinct());
    }

    [Fact]
    public async Task RunAsync_NeitherBackendNorLogin_SaysWhichSecretOrOption()
    {
        pulumi.Answer("select", FakePulumi.Fail(255, "error: PULUMI_ACCESS_TOKEN must be set for login"));
        var error = await Assert.ThrowsAnyAsync<StageException>(() => RunAsync());
        Assert.Contains("stateBackend", error.Message, StringComparison.Ordinal);
        Assert.Contains("the secret PULUMI_ACCESS_TOKEN", error.Remedy.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task PreviewAsync_NoStackYet_TellsTheWholeGraphAndMakesNone()
    {
        pulumi.Answer("select", FakePulumi.Fail(6, "error: no stack named 'prod' found"));
        var changes = await PreviewAsync();
        Assert.Contains(changes, change => change.Type == "aws:ec2/vpc:Vpc");
        Assert.All(changes, change => Assert.Equal("create", change.Change));
        Assert.Equal(["version", "stack select --stack prod"], pulumi.Calls);
    }

    // The engine previews with the configuration in the stack's file.
    [Theory]
    [InlineData("config: {}\n")]
    [InlineData(null)]
    public async Task PreviewAsync_Stack_LeavesItsFileAsItWas(string? before)
    {
        var file = Path.Combine(pulumi.Root, "infra", "Pulumi.prod.yaml");
        if (before is not null) await File.WriteAllTextAsync(file, before);
        pulumi.Answer("config", _ => File.WriteAllText(file, "config: another"));
        pulumi.Plan("""{"update":1}""", $"update {Vpc}");
        Assert.Equal([$"update {Vpc}"], (await PreviewAsync()).Select(change => $"{change.Change} {change.Type} {change.Name}"));
        Assert.True(pulumi.Called("config set-all"));
        Assert.False(pulumi.Called("up") || pulumi.Called("stack init"));
        Assert.Equal(before, File.Exists(file) ? await File.ReadAllTextAsync(file) : null);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RunAsync_DeployRolesPlanChangesARole_StopsBeforeAnythingChanges()
    {
        pulumi.Plan("""{"update":1}""", "update aws:iam/role:Role role-task");
        await Assert.ThrowsAnyAsync<StageException>(() => RunAsync(Settings with { Provision = new() { AsDeployRole = true } }));
        Assert.False(pulumi.Called("up"));
        await RunAsync();
        Assert.True(pulumi.Called("up"));
    }

    [Fact]
    public async Task RunAsync_CheckRefusesANamedVolume_LiftsNoProtectionAndUpdatesNothing()
    {
        pulumi.Plan("""{"replace":1}""", $"replace {Volume}");
        var stage = new ProvisionStage(check: (plan, _) => throw new StageException(DriftGuard.SlotsLosingData(plan).Single(), ""))
        {
            Clients = Clients,
        };
        var error = await Assert.ThrowsAnyAsync<StageException>(() => stage.RunAsync(
            Settings with { Provision = new() { Allow = ["es-a1-data"] } },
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
        pulumi.Plan($$"""{"{{operation}}":1}""", $"{operation} {Volume}");
        var urn = FakePulumi.Urn("aws:ebs/volume:Volume", "es-a1-data");
        var refusal = $$"""{"diagnosticEvent":{"urn":"{{urn}}","severity":"error","message":"it is marked for protection"} }""";
        var steps = FakePulumi.Events($$"""{"{{operation}}":1}""", $"{operation} {Volume}");
        pulumi.Answer("preview", steps + pulumi.Until("state", FakePulumi.Log(refusal) + FakePulumi.Fail(1)));
        var error = await Assert.ThrowsAnyAsync<StageException>(() => RunAsync());
        Assert.Contains("es-a1-data: the slot's data would be lost", error.Message, StringComparison.Ordinal);
        Assert.Contains("--allow es-a1-data", error.Remedy.ToString(), StringComparison.Ordinal);
        Assert.False(pulumi.Called("up"));
        Assert.Equal(StageResult.Changed, (await RunAsync("allow=es-a1-data")).Outcome.Result);
        Assert.True(pulumi.Called($"state unprotect --stack prod -- {urn}") && pulumi.Called("up"));
    }

    [Fact]
    public async Task RunAsync_LockedBySomebodyElse_NamesTheOwnerAndTheCommandAndBreaksNothing()
    {
        pulumi.Answer("preview", Locked("somebody@elsewhere (pid 1)"));
        var error = await Assert.ThrowsAnyAsync<StageException>(() => RunAsync());
        Assert.Contains("somebody@elsewhere (pid 1)", error.Message, StringComparison.Ordinal);
        Assert.Contains("pulumi cancel --stack prod", error.Remedy.ToString(), StringComparison.Ordinal);
        Assert.False(pulumi.Called("cancel"));
    }

    [Theory]
    [InlineData("provision", true)]
    [InlineData("destroy", true)]
    [InlineData("provision", false)]
    public async Task Command_LockedByADeadRunOfOurOwn_BreaksTheLockAndGoesOn(string command, bool holdsClusterLock)
    {
        foreach (var locking in (string[])["refresh", "up", "state", "destroy"])
            pulumi.Answer(locking, pulumi.Until("cancel", Locked(DeadRun)));
        HoldsClusterLock = holdsClusterLock;
        await NoteKilledRunAsync(holdsClusterLock ? "another machine" : Processes.HostIdentity);
        await (command == "destroy" ? DestroyAsync() : (Task)RunAsync());
        Assert.Single(pulumi.Calls, "cancel --yes --stack prod");
    }

    /// <summary>Hosted runners share their user and their name, and one's process is none of another.</summary>
    [Theory]
    [InlineData("no run was killed")]
    [InlineData("may still run elsewhere")]
    [InlineData("killed an hour before")]
    [InlineData("killed afterwards")]
    [InlineData("only the build was killed")]
    public async Task DestroyAsync_LockedUnderOurNameButNotCertainlyByADeadRun_LeavesTheLock(string story)
    {
        var holder = story == "only the build was killed" ? DeadRun.Replace("99999999", $"{Environment.ProcessId}") : DeadRun;
        pulumi.Answer("refresh", Locked(holder));
        HoldsClusterLock = story != "may still run elsewhere";
        if (story == "may still run elsewhere") await NoteKilledRunAsync("another machine");
        if (story == "killed an hour before") await NoteKilledRunAsync(Processes.HostIdentity, secondsBeforeTheLock: 3600);
        if (story == "killed afterwards") await NoteKilledRunAsync(Processes.HostIdentity, secondsBeforeTheLock: -10);
        if (story == "only the build was killed") await NoteKilledRunAsync(Processes.HostIdentity);
        var error = await Assert.ThrowsAnyAsync<StageException>(() => DestroyAsync());
        Assert.False(pulumi.Called("cancel") || pulumi.Called("state"));
        Assert.Contains(holder, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_WhileACommandHoldsTheLock_HasItsNoteAndRemovesItAfterwards()
    {
        pulumi.Plan("""{"create":1}""", $"create {Vpc}");
        await RunAsync("stateBackend=postgres://ann:hunter2@db/state/?sslmode=require secretsProvider=awskms://alias/x");
        Assert.Contains($"\"pid\":{Environment.ProcessId}", WrittenStackRecords[^2]);
        Assert.Equal("""{"home":{"stack":"prod","backend":"postgres://db/state"},"runs":[]}""", WrittenStackRecords[^1]);
    }

    [Fact]
    public async Task RunAsync_OwnStaleLockBesideAnothers_BreaksNeither()
    {
        await NoteKilledRunAsync(Processes.HostIdentity);
        pulumi.Answer("refresh", Locked(DeadRun, "CORP\\Ann Lee@ann.corp.example (pid 1)"));
        var error = await Assert.ThrowsAnyAsync<StageException>(() => RunAsync("stateBackend=s3://state secretsProvider=awskms://alias/x"));
        Assert.False(pulumi.Called("cancel"));
        Assert.Contains("Ann Lee@ann.corp.example (pid 1)", error.Message, StringComparison.Ordinal);
        Assert.Contains("PULUMI_BACKEND_URL=s3://state pulumi cancel", error.Remedy.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunAsync_WithoutRefresh_PlansFromTheStateAlone()
    {
        await RunAsync("refresh=false");
        Assert.True(pulumi.Called("preview"));
        Assert.DoesNotContain(pulumi.Calls, call => call.Contains("refresh"));
    }

    [Theory]
    [InlineData("refresh")]
    [InlineData("up")]
    public async Task RunAsync_CancelledWhileUpdating_InterruptsTheEngineAndRemovesNoLock(string command)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no signal that interrupts a single process.");
        using var probe = Process.Start("sh", ["-c", "kill -INT $$"]);
        await probe.WaitForExitAsync();
        Assert.SkipWhen(probe.ExitCode == 0, "This run ignores SIGINT, and so do the scripts that it starts.");
        pulumi.Plan("""{"create":1}""", $"create {Vpc}");
        if (command == "refresh") await NoteKilledRunAsync(Processes.HostIdentity);
        var interrupts = 0;
        pulumi.Answer(command, call =>
        {
            Assert.Equal(0, call.CountInterrupts());
            FakePulumi.Events("{}", $"create {Vpc}")(call);
            SpinWait.SpinUntil(() => call.CountInterrupts() > 0, TimeSpan.FromMinutes(2));
            call.Fail(8, "error: update canceled");
            // A process that was killed cannot answer this.
            interrupts = call.CountInterrupts();
        });
        using var source = new CancellationTokenSource();
        // Seen only while the update runs.
        var cancel = new SynchronousProgress<StageProgress>(item => { if (item.Item == "vpc") source.Cancel(); });
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Stage.RunAsync(Settings, cancel, source.Token));
        Assert.Equal(1, interrupts);
        Assert.False(pulumi.Called("cancel"));
    }

    [Fact]
    public async Task DestroyAsync_CliWithoutExclude_IsRefusedBeforeAnyChangeWhileProvisioningWorks()
    {
        pulumi.Answer("version", call => call.Print("v3.157.0"));
        await RunAsync();
        Assert.Contains("3.158", (await Assert.ThrowsAnyAsync<StageException>(() => DestroyAsync())).Message, StringComparison.Ordinal);
        Assert.False(pulumi.Called("state") || pulumi.Called("destroy"));
        pulumi.Answer("version", call => call.Print("v3.158.0"));
        await DestroyAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task DestroyAsync_InAFreshClone_ConfiguresTheStackFirst()
    {
        pulumi.Answer("destroy", pulumi.Until("config", FakePulumi.Fail(255, "error: missing configuration values")));
        Assert.Equal(StageResult.Changed, (await DestroyAsync()).Result);
    }

    [Fact]
    public async Task RunAsync_CliThatIsTooOld_ChangesNothing()
    {
        pulumi.Answer("version", call => call.Print("v3.100.0"));
        Assert.Contains("3.150", (await Assert.ThrowsAnyAsync<StageException>(() => RunAsync())).Message, StringComparison.Ordinal);
        Assert.False(pulumi.Called("config") || pulumi.Called("preview"));
    }

    [Fact]
    public async Task RunAsync_OwnBackendWithoutPassphrase_SaysWhatToSet()
    {
        const string name = "PULUMI_CONFIG_PASSPHRASE";
        var before = Environment.GetEnvironmentVariable(name);
        Environment.SetEnvironmentVariable(name, null);
        var error = await Assert.ThrowsAnyAsync<StageException>(() => RunAsync("stateBackend=s3://state"));
        Environment.SetEnvironmentVariable(name, before);
        Assert.Matches($"(?s)set \"secretsProvider\": .*workflows pass no passphrase.*{name}", error.Remedy.ToString());
    }

    [Theory]
    [InlineData("operation error S3: PutPublicAccessBlock, api error AccessDenied: Access Denied", "\"managePublicAccessBlock\": false")]
    [InlineData("passphrase must be set with PULUMI_CONFIG_PASSPHRASE", "workflows pass no passphrase")]
    [InlineData("failed to download plugin: aws-7.48.0", "HTTPS_PROXY")]
    public async Task RunAsync_WithAFailureThatHasAKnownRemedy_NamesIt(string said, string remedy)
    {
        pulumi.Answer("preview", FakePulumi.Fail(255, $"error: {said}"));

        var error = await Assert.ThrowsAnyAsync<StageException>(() => RunAsync());

        Assert.Contains(remedy, error.Remedy.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task DestroyAsync_NothingNamed_ExcludesWhatIsKeptAndLiftsOnlyOtherProtections()
    {
        var outcome = await DestroyAsync();
        var destroy = Assert.Single(pulumi.Calls, call => call.StartsWith("destroy --yes --skip-preview --message Destroy --exclude urn:"));
        Assert.Contains(
            "--exclude urn:pulumi:staging::quorum::quorum:index:Cluster$quorum:index:Slot$aws:ebs/volume:Volume::es-a1-data", destroy,
            StringComparison.Ordinal);
        Assert.DoesNotContain("::vpc", destroy, StringComparison.Ordinal);
        Assert.Equal(2, pulumi.Calls.Count(call => call.StartsWith("state unprotect --stack prod -- urn:")));
        Assert.Contains("kept", outcome.Summary, StringComparison.Ordinal);
    }

    /// <summary>Leaves the note of a run that is killed while Pulumi works.</summary>
    private Task NoteKilledRunAsync(string place, int secondsBeforeTheLock = 2)
    {
        var run = EngineRun.Begin(new DateTime(2026, 11, 20, 10, 0, 0, DateTimeKind.Utc).AddSeconds(-secondsBeforeTheLock), true);
        return WriteRecordAsync(new(null, [run with { Runner = run.Runner with { Pid = 99999998 }, Place = place }]));
    }

    // Pulumi writes the whole host name. The process id is above the largest there can be.
    private static string DeadRun => $"{Domain}{Environment.UserName}@{Dns.GetHostName()} (pid 99999999)";

    private static string Domain => OperatingSystem.IsWindows() ? $@"{Environment.UserDomainName}\" : "";

    private static Action<StubCall> Locked(params string[] owners) => call =>
    {
        call.Fail(1, $"error: the stack is currently locked by {owners.Length} lock(s).");
        foreach (var owner in owners) call.PrintError($"  s3://state/.pulumi/locks/1.json: created by {owner} at 2026-11-20T10:00:00Z");
    };
}
