using Nuke.Common;
using Quorum.Pipeline;
using Quorum.Settings;

namespace Quorum.Build;

/// <summary>
/// Declares <c>Plan</c> apart from its body. The engine has a property of this name (--plan) and ignores a component's member that is named
/// like a property of the build class, but it takes an explicit implementation.
/// </summary>
public interface IPlan
{
    Target Plan { get; }
}

/// <summary>Looking at the cluster.</summary>
public interface IInspect : ILocalCloud, IPlan
{
    [Parameter("Status: refreshes the screen every two seconds, until Ctrl+C")]
    sealed bool Watch => TryGetValue<bool?>(() => Watch) ?? false;

    [Parameter("Status: as JSON, on the output and in artifacts/status.json")]
    sealed bool Json => TryGetValue<bool?>(() => Json) ?? false;

    [Parameter("Curl: the path; it may also follow Curl directly")]
    [Follows(nameof(Curl))]
    sealed string CurlPath => TryGetValue(() => CurlPath) ?? "/";

    [Parameter("Logs: name of the slot; all when not given")]
    sealed string? LogsOf => TryGetValue(() => LogsOf);

    Target IPlan.Plan => _ => _
        .Description(
            "What each stage would do: image, infrastructure, what AWS bills, the roll's order with reasons; changes nothing")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .Executes(() => Session.ShowAsync("Plan", async (_, cancellation) =>
            Session.Reports.ShowPlan(await new Plan(Session.Context).RunAsync(Since, cancellation))));

    Target Status => _ => _
        .Description(
            "Zones × slots: health, roles, master, version, digest, revision, disk, heap, uptime; --watch refreshes, --json for programs; "
            + "changes nothing")
        .Executes(() => Session.ShowAsync(nameof(Status), async (_, cancellation) =>
        {
            if (Watch) Session.EndsByInterrupt();
            await new Status(Session.Context, await Session.ClusterAsync(cancellation), Watch, Json)
                .RunAsync(DataOutput.Screen, cancellation);
        }));

    Target Logs => _ => _
        .Description("What the slots' containers wrote within the last hour, from CloudWatch Logs; --logs-of for one slot; changes nothing")
        .Executes(() => Session.ShowAsync(nameof(Logs), async (_, cancellation) =>
            await new RecentLogs(await Session.ClusterAsync(cancellation), LogsOf)
                .RunAsync(DataOutput.Writer.WriteLine, Console.Error.WriteLine, cancellation)));

    Target Curl => _ => _
        .Description("Asks the cluster by hand, as a user who may only read, e.g. ./build.sh Curl /_cat/nodes")
        .Executes(() => Session.ShowAsync(nameof(Curl), async (_, cancellation) =>
            DataOutput.Writer.WriteLine(
                (await new Curl(await Session.ClusterAsync(cancellation)).RunAsync(CurlPath, cancellation)).TrimEnd())));
}
