using Quorum.Base.Input.Settings;

namespace Quorum.Build;

/// <summary>
/// Works around a name conflict between Quorum's <c>Plan</c> target and Nuke's <c>Plan</c> property (<c>--plan</c>). Nuke finds the target
/// only if it is an explicit interface implementation, so the target needs this separate interface.
/// </summary>
public interface IPlan
{
    Target Plan { get; }
}

/// <summary>The targets that inspect a cluster: Plan, Status, Logs and Curl.</summary>
public interface IInspect : ILocalCloud, IPlan
{
    [Parameter("Status: refreshes the screen every two seconds, until Ctrl+C")]
    sealed bool Watch => TryGetValue<bool?>(() => Watch) ?? false;

    [Parameter("Status, Plan, History, Deploy: prints the result as one JSON object, and all other text on standard error")]
    sealed bool Json => TryGetValue<bool?>(() => Json) ?? false;

    [Parameter("Curl: the request path, which you can also type directly after Curl")]
    [Follows(nameof(Curl))]
    sealed string CurlPath => TryGetValue(() => CurlPath) ?? "/";

    [Parameter("Curl: GET, HEAD, PUT, POST or DELETE; the last three need --curl-as and --confirm")]
    sealed string? CurlMethod => TryGetValue(() => CurlMethod);

    [Parameter("Curl: the body, as JSON or as @FILE of up to 128 MiB; a file keeps documents and passwords out of your shell's history")]
    sealed string? CurlBody => TryGetValue(() => CurlBody);

    [Parameter("Curl: the user to log in as (elastic, an application or a reader); defaults to a read-only user")]
    sealed string? CurlAs => TryGetValue(() => CurlAs);

    [Parameter("Logs: the slot whose logs to print, or kibana; defaults to all")]
    sealed string? LogsOf => TryGetValue(() => LogsOf);

    Target IPlan.Plan => _ => _
        .Description("Shows what Deploy would change, in which order, and what it costs")
        .DependsOn<ILocalCloud>(local => local.LocalUp)
        .Executes(() => Session.RunAsync(Session.Commands.Plan));

    Target Status => _ => _
        .Description("Shows the cluster's health, each node, and what to do about a problem; accepts --watch or --json")
        .Executes(() => Session.RunAsync(Session.Commands.Status));

    Target Logs => _ => _
        .Description("Prints the nodes' newest 200 log lines of the last hour; --logs-of selects one slot, and --since a period")
        .Executes(() => Session.RunAsync(Session.Commands.Logs));

    Target Curl => _ => _
        .Description("Sends a request to the cluster and prints the response, e.g. ./build.sh Curl /_cat/nodes")
        .Executes(() => Session.RunAsync(Session.Commands.Curl));
}
