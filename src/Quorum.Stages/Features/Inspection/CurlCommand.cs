using System.Text;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Inspection;

/// <summary>
/// Sends one request and prints the response. A write request takes the cluster's lock, requires confirmation and is recorded. A read
/// request needs none of these steps.
/// </summary>
internal sealed record CurlCommand(
    string? CurlPath, string? CurlMethod, string? CurlBody, string? CurlAs, string? Confirm) : Command
{
    private const string SearchAdvice = "leave out --curl-method: a search works as a GET with the same body";

    /// <summary>The name that <c>--confirm</c> needs, for the error about missing options.</summary>
    public string? ClusterName { get; init; }

    public override string Example => "/_cat/nodes";

    public override bool PrintsData => true;

    public override bool PrintsDocuments => CurlAs is not null;

    public override bool IsView => !CurlRequest.IsWrite(CurlMethod);

    public override Effect Effect => IsView ? Effect.Reads : Effect.ChangesCluster;

    /// <summary>
    /// Quorum does not save this command line for resuming after a crash. A single request cannot be resumed, and the request body must not
    /// be stored.
    /// </summary>
    public override bool IsRecorded => false;

    /// <summary>The command records its request itself, before it sends it.</summary>
    public override string? NameInHistory => null;

    // The body may come from a pipe, which can be read only once.
    private string? BodyText => field ??= CurlRequest.ReadBody(CurlBody);

    private CurlRequest Request => field ??= CurlRequest.Of(CurlPath, CurlMethod, BodyText);

    /// <summary>Names everything that a write without a user lacks, so that the user's next attempt is not refused again.</summary>
    private string MissingOptions
    {
        get
        {
            var user = $"--curl-as {LoginReader.Superuser}";
            if (Confirm is not null) return $"needs a user; add {user}, or name an application instead";
            if (new CurlRequest(HttpMethod.Get, CurlPath ?? "/").IsSearch) return $"counts as a write; add {user}, and {SearchAdvice}";

            return $"needs a user and a confirmation; add {user} --confirm {ClusterName ?? "CLUSTER"}. An application can be the user too";
        }
    }

    public override void Check() => CurlRequest.Check(CurlMethod, CurlBody, () => BodyText, CurlAs, MissingOptions);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var login = await LoginAsync(run, cluster);
        if (!IsView) return await WriteAsync(run, cluster, login);

        var response = await new CurlClient(cluster).ReadAsync(Request, login, run.Cancellation);
        run.Output.Print(response.TrimEnd());
        return StageOutcome.Unchanged(Name, "");
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        if (IsView) return await RunAsync(run);

        var login = await LoginAsync(run, await run.ClusterAsync());
        return StageOutcome.Planned(Name, $"would send {Describe(login)}");
    }

    private async Task<ClusterLogin?> LoginAsync(CommandRun run, ProvisionedCluster cluster)
    {
        var login = await new CurlClient(cluster).LoginAsync(CurlAs, run.Cancellation);
        await PrivateRoute.RequireAsync(run, cluster, CurlAs, login);
        return login;
    }

    private async Task<StageOutcome> WriteAsync(CommandRun run, ProvisionedCluster cluster, ClusterLogin? login)
    {
        if (!run.Settings.Consent.Confirms(Confirm))
        {
            if (Request.IsSearch)
                throw new StageException(
                    $"Nothing was sent: {Request} counts as a write because of its HTTP method.",
                    SearchAdvice);

            throw new StageException(
                $"Nothing was sent: {Request} changes the cluster, which requires --confirm with the cluster's name.",
                $"add --confirm {run.Settings.ClusterName} to the command");
        }

        await run.Context.Runs.BeginAsync($"{Name} {Request.WithoutIds}{(login is null ? "" : $" as {login.User}")}");

        var response = await new CurlClient(cluster).SendAsync(Request, login, run.Cancellation);
        run.Output.Print(Encoding.UTF8.GetString(response.Bytes).TrimEnd());

        var status = (int)response.Status;
        if (status < 300) return StageOutcome.Changed(Name, $"sent {Describe(login)}: {status}");

        // The error message omits Elasticsearch's reason, which may quote the request body.
        throw new StageException(
            $"Elasticsearch refused {Describe(login)}: {status} {response.Error().Type}.",
            "correct the request or --curl-as; the response above gives the reason");
    }

    private string Describe(ClusterLogin? login)
    {
        var size = Request.Body is null ? "" : $" with {Request.Body.Length} bytes";
        var user = login is null ? "" : $" as {login.User}";
        return Redaction.Shared.Apply($"{Request}{size}{user}");
    }
}
