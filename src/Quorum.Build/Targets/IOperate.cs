using Nuke.Common;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Settings;
using Quorum.Verification;

namespace Quorum.Build;

/// <summary>
/// Declares <c>Plan</c> apart from its body. The engine has a property of this name (--plan) and ignores a component's member that is named
/// like a property of the build class, but it takes an explicit implementation.
/// </summary>
public interface IPlan
{
    Target Plan { get; }
}

/// <summary>Looking at the cluster, and going back.</summary>
public interface IOperate : ISmokeTestCluster, IPlan
{
    [Parameter("Status: draws the screen anew every two seconds, until Ctrl+C")]
    bool Watch => TryGetValue<bool?>(() => Watch) ?? false;

    [Parameter("Status: as JSON, on the output and in artifacts/status.json")]
    bool Json => TryGetValue<bool?>(() => Json) ?? false;

    [Parameter("RestoreDrill: name of the index to restore; the largest that can be read when not given")]
    string? DrillIndex => TryGetValue(() => DrillIndex);

    [Parameter("Connect: the port on 127.0.0.1; 9200 when not given")]
    string? ConnectPort => TryGetValue(() => ConnectPort);

    [Parameter("Curl: the path; a word behind Curl does as well")]
    [Follows(nameof(Curl))]
    string CurlPath => TryGetValue(() => CurlPath) ?? "/";

    [Parameter("Logs: name of the slot; all when not given")]
    string? LogsOf => TryGetValue(() => LogsOf);

    [Parameter("Rollback: believes ECS alone while Elasticsearch does not answer; only for a cluster that is down itself")]
    bool EcsAlone => TryGetValue<bool?>(() => EcsAlone) ?? false;

    Target IPlan.Plan => _ => _
        .Description(
            "What each stage would do: image, infrastructure, what AWS bills, the roll's order with reasons; changes nothing")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .Executes(() => Session.ShowAsync("Plan", async (_, cancellation) =>
        {
            var since = EarlierResult.OfPlan(Session.Settings.Root, Since);
            Session.Reports.ShowPlan(
                since is null
                    ? await Session.Preview.PlanAsync(new Progress<StageProgress>(), cancellation)
                    : await Session.Preview.CompareAsync(since, cancellation));
        }));

    Target Status => _ => _
        .Description(
            "Zones × slots: health, roles, master, version, digest, revision, disk, heap, uptime; --watch goes on, --json for programs; "
            + "changes nothing")
        .Executes(() => Session.ShowStatusAsync(Watch, Json));

    Target Logs => _ => _
        .Description("What the slots' containers wrote within the last hour, from CloudWatch Logs; --logs-of for one slot; changes nothing")
        .Executes(() => Session.ShowAsync(nameof(Logs), async (_, cancellation) =>
        {
            var lines = await (await Session.ClusterAsync(cancellation)).LogsAsync(LogsOf, cancellation);
            foreach (var line in lines) Console.WriteLine(Redaction.Shared.Apply($"{line.At:HH:mm:ss.fff} {line.Slot} {line.Text}"));
            if (lines.Count == 0) Console.WriteLine("nothing was written within the last hour");
        }));

    Target Curl => _ => _
        .Description("Asks the cluster by hand, as a user who may only read, e.g. ./build.sh Curl /_cat/nodes")
        .Executes(() => Session.ShowAsync(nameof(Curl), async (_, cancellation) =>
            Console.WriteLine((await new Curl(await Session.ClusterAsync(cancellation)).RunAsync(CurlPath, cancellation)).TrimEnd())));

    Target Snapshot => _ => _
        .Description("Registers and verifies the snapshot repository, takes a snapshot of everything and waits until it is complete")
        .Executes(() => RunStage(
            nameof(Snapshot),
            Changing((cluster, progress, cancellation) => new Snapshot(Session.Context, cluster).RunAsync(progress, cancellation)),
            Session.Tell(
                nameof(Snapshot),
                "would register the snapshot repository unless it is there, take a snapshot of everything and verify it")));

    Target RestoreDrill => _ => _
        .Description(
            "Restores one index of the newest snapshot under another name, compares it with the original, removes it; --drill-index NAME")
        .Executes(() => RunStage(
            nameof(RestoreDrill),
            Changing((cluster, progress, cancellation) =>
                new RestoreDrill(Session.Context, cluster, DrillIndex).RunAsync(progress, cancellation)),
            Session.Tell(
                nameof(RestoreDrill),
                "would restore one index under a name beginning with quorum-restored-, compare it and remove it")));

    Target RotateSecrets => _ => _
        .Description("New passwords, then new certificates of a new CA in two rolls; goes on where it was when it was ended")
        .Executes(() => RunStage(
            nameof(RotateSecrets),
            Changing((cluster, progress, cancellation) => new RotateSecrets(Session.Context, cluster).RunAsync(progress, cancellation)),
            Looking((cluster, _, cancellation) => new RotateSecrets(Session.Context, cluster).PreviewAsync(cancellation))));

    Target Verify => _ => _
        .Description(
            "Checks what a deployment needs, with the task execution role's own rights: a tree of [OK] [NG] [SKIP]; changes nothing")
        .Executes(async () =>
        {
            try
            {
                await RunStage(nameof(Verify), Verifying(write: true), Session.Keeping(Verifying(write: false)));
            }
            finally
            {
                Session.Reports.ShowVerify();
            }
        });

    Target Connect => _ => _
        .Description("A way to the private cluster: opens a port on 127.0.0.1 until Ctrl+C (ssm), or prints the curl line (direct)")
        .Executes(() => RunStage(
            nameof(Connect),
            Looking((cluster, _, cancellation) =>
            {
                Session.EndsByInterrupt();
                return new Connect(Session.Context, cluster, ConnectPort, Console.WriteLine).RunAsync(cancellation);
            })));

    Target RefreshInstances => _ => _
        .Description(
            "Replaces instances of an earlier AMI, instance type or user data, slot by slot in a roll's order under its rules "
            + "and write proof")
        .Executes(() => RunStage(
            nameof(RefreshInstances),
            Changing((cluster, progress, cancellation) => new RefreshInstances(Session.Context, cluster).RunAsync(progress, cancellation)),
            Looking((cluster, _, cancellation) => new RefreshInstances(Session.Context, cluster).PreviewAsync(cancellation))));

    Target Rollback => _ => _
        .Description("Rolls the slots back to what they ran before the last roll, under the same rules and write proof; then Smoke")
        .Triggers<ISmokeTestCluster>(test => test.Smoke)
        .Executes(() => RunStage(
            nameof(Rollback),
            Changing((cluster, progress, cancellation) =>
                new Rollback(Session.Context, cluster, EcsAlone).RunAsync(progress, cancellation)),
            Looking((cluster, _, cancellation) => new Rollback(Session.Context, cluster).PreviewAsync(cancellation))));

    private Func<IProgress<StageProgress>, CancellationToken, Task<StageRun<VerifyResult>>> Verifying(bool write) =>
        Looking((cluster, progress, cancellation) => new Verify(Session.Context, cluster).RunAsync(write, progress, cancellation));
}
