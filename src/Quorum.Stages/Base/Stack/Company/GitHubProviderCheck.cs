using System.Xml.Linq;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Quorum.Base.Stack.Company;

/// <summary>Looks for GitHub's OIDC provider before an update creates it, because an account can have only one.</summary>
/// <param name="createSignedClient">Creates an HTTP client that signs requests for the given AWS service.</param>
internal sealed class GitHubProviderCheck(
    QuorumSettings settings, Func<string, HttpClient> createSignedClient, CancellationToken cancellation)
{
    private const string ApiAction = "GetOpenIDConnectProvider";

    public static Remedy ExistingProviderRemedy =>
        $"to use GitHub's existing provider, set \"createGitHubProvider\": false in {InfraOptions.Parameter}, then run {Advice.Rerun}";

    /// <returns>A warning if the provider could not be looked up.</returns>
    /// <exception cref="StageException">The account has the provider, and it is not this cluster's.</exception>
    public async Task<string?> RequireAsync(StackPlan plan)
    {
        if (!plan.Creates.Any(create => create is { Type: AwsTypes.GitHubProvider, Name: "github-provider" })) return null;

        return await AwsFailures.OrElse<string?>(
            NotCheckedWarning,
            async () => await AwsFailures.Classify($"iam:{ApiAction}", IsForeignAsync, cancellation) ? throw AlreadyExistsError() : null);
    }

    private static string NotCheckedWarning(Exception failure) =>
        $"not checked: whether the account already has GitHub's OIDC provider ({failure.Message}). "
        + $"If the account forbids OIDC providers, remove the option gitHubRepository; see {Advice.Docs("getting-to-aws")}";

    private static StageException AlreadyExistsError() => new(
        "The stack update was refused. It would create GitHub's OIDC provider, but the account already has it. "
            + "The existing resource is not adopted into the stack, because other repositories may use it.",
        ExistingProviderRemedy);

    private async Task<bool> IsForeignAsync() =>
        await FindAsync() is { } provider && QueryCall.Find(provider, "Tags")?.Elements().Any(IsOurTag) != true;

    /// <returns>Null if the account has no provider for GitHub.</returns>
    public async Task<XElement?> FindAsync()
    {
        var arn = GitHubTrust.ProviderArn(settings.Infra);
        using var http = createSignedClient(QueryApi.Iam.Service);
        return await QueryApi.Iam.FindAsync(
            http, ApiAction, [new("OpenIDConnectProviderArn", arn)], $"{ApiAction}Result", notFound: ["NoSuchEntity"], cancellation);
    }

    private bool IsOurTag(XElement tag) =>
        QueryCall.Text(tag, "Key") == TaggedInstances.ClusterTag && QueryCall.Text(tag, "Value") == settings.ClusterName;
}
