using System.Text.Json.Nodes;
using Quorum.Base.Cluster;
using Quorum.Build.Engine;
using Quorum.Features.Images;
using Quorum.Foundation;

namespace Quorum.Build;

/// <summary>
/// Gives your own targets the cluster, and this run's results so far. Use it while a target executes, in any build that has one of
/// Quorum's targets. Secrets are masked in its texts.
/// </summary>
public static class CurrentRun
{
    /// <summary>The profile's name, such as <c>staging</c>. It is <c>local</c> without <c>--profile</c>.</summary>
    public static string Profile => Session.Settings.Profile;

    /// <summary>The cluster's name.</summary>
    public static string ClusterName => Session.Settings.ClusterName;

    /// <summary>Whether the run has <c>--dry-run</c>.</summary>
    public static bool IsDryRun => Session.IsDryRun;

    /// <summary>Is cancelled by Ctrl+C, or when the job is cancelled. Your target then has a minute to end.</summary>
    public static CancellationToken Cancellation => Session.Interrupted;

    /// <summary>The image that <c>PushToEcr</c> has pushed or found, as <c>repository@digest</c>. Null if it has not.</summary>
    public static string? Image => Session.Results.Images.Pushed?.ByDigest;

    /// <summary>Whether no target has failed so far.</summary>
    public static bool Succeeded => Session.Report.Succeeded;

    /// <summary>One line that says what has happened to which cluster, at which commit.</summary>
    public static string Headline => Redaction.Shared.Apply(Session.Report.Headline);

    /// <summary>The targets that have finished, including your own, in the order in which they ran.</summary>
    public static IReadOnlyList<FinishedStage> Stages => [.. Session.Report.Stages.Select(outcome => new FinishedStage(outcome))];

    private static BuildSession Session => QuorumRun.Session;

    /// <summary>
    /// Returns a client for the cluster, which takes paths such as <c>_cat/indices</c>. It connects as the target <c>Connect</c> does, and
    /// tries the next node if one is down. It returns a response of any status, and in a dry run it throws instead of sending a write.
    /// A target's first write takes the cluster's lock until that target ends.
    /// </summary>
    /// <param name="login"><c>elastic</c>, or the name of an application or a person.</param>
    public static Task<HttpClient> ConnectAsync(string login) => Session.ConnectAsync(login);

    /// <summary>Returns the outputs of the deployed Pulumi stack, such as <c>logGroup</c>, with those that your own code adds.</summary>
    public static Task<JsonObject> ReadStackOutputsAsync() => Session.ReadAsync(async run =>
    {
        // This explains the failure if nothing is deployed yet.
        await run.ClusterAsync();
        var stack = await run.Context.CreateProvisionStage().ReadAsync(run.Settings, run.Cancellation);
        return JsonObject.Create(stack.Graph.Outputs)!;
    });
}
