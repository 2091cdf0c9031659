using System.Text.Json.Nodes;
using Build.Tests.Aws;
using Quorum.Base.Stack.Graph;
using Quorum.GitHub;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Iam;

namespace Build.Tests.Workflows;

/// <summary>Plays the workflows, and evaluates each job's request for a role against the trust policy that the stack declares.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class JobTrustTests
{
    private const string Main = "refs/heads/main", Issuer = "token.actions.githubusercontent.com";

    /// <summary>The roles that the guide gives each GitHub environment, with the cluster that each role belongs to.</summary>
    private static readonly (string Environment, string Role, string Cluster)[] Variables =
    [
        ("staging", "deploy", "staging"), ("staging", "nightly", "staging"), ("plan", "nightly", "staging"),
        ("production", "deploy", "production"), ("nightly", "nightly", "production"),
    ];

    [Theory]
    [InlineData("deploy.yml", "push", Main, "production/deploy staging/deploy", "")]
    [InlineData("deploy.yml", "workflow_dispatch", Main, "production/deploy staging/deploy", "")]
    [InlineData("nightly.yml", "schedule", Main, "nightly/nightly staging/deploy", "")]
    [InlineData("refresh.yml", "schedule", Main, "nightly/nightly staging/nightly", "")]
    [InlineData("plan.yml", "pull_request", "refs/pull/7/merge", "plan/nightly", "")]
    [InlineData("nightly.yml", "workflow_dispatch", "refs/heads/feature", "nightly/nightly", "staging/deploy")]
    public async Task Jobs_OfAWorkflow_GetTheDeployRoleOnlyOnTheMainBranch(
        string workflow, string trigger, string gitRef, string granted, string refused)
    {
        using var repository = await PlayedRepository.CreateAsync();
        (repository.EventName, repository.Ref) = (trigger, gitRef);
        repository.Event["pull_request"] = new JsonObject
        {
            ["head"] = new JsonObject { ["repo"] = new JsonObject { ["full_name"] = SimulatedCheckout.OwnRepository } },
        };
        foreach (var (environment, role, _) in Variables)
        {
            repository.Set(environment, "AWS_REGION", AwsAccount.Region);
            repository.Set(environment, "AWS_ACCOUNT_ID", AwsAccount.Id);
            repository.Set(environment, $"{role.ToUpperInvariant()}_ROLE_ARN", $"arn:aws:iam::{AwsAccount.Id}:role/{environment}/{role}");
        }

        var steps = (await repository.PlayAsync(workflow)).SelectMany(job => job.Steps);

        var requests = steps.Select(step => step.With["role-to-assume"]?.ToString().Split(":role/")[1]).OfType<string>();
        var isGranted = new SortedDictionary<string, bool>(StringComparer.Ordinal);
        foreach (var request in requests.Distinct()) isGranted[request] = await IsGrantedAsync(request, gitRef);
        Assert.Equal(granted, string.Join(' ', isGranted.Keys.Where(request => isGranted[request])));
        Assert.Equal(refused, string.Join(' ', isGranted.Keys.Where(request => !isGranted[request])));
    }

    private static async Task<bool> IsGrantedAsync(string request, string gitRef)
    {
        var (environment, role, cluster) = Variables.Single(each => $"{each.Environment}/{each.Role}" == request);
        var config = new InfraConfig
        {
            ClusterName = cluster,
            Region = AwsAccount.Region,
            AccountId = AwsAccount.Id,
            GitHubRepository = AwsAccount.Repository,
            GitHubEnvironment = cluster,
            GitHubPlans = cluster == "staging",
        };
        var trust = ResourceGraph.Parse(await GraphExport.ExportAsync(config, cluster)).Named($"role-{role}")!.Text("assumeRolePolicy")!;
        var claims = GitHubTokens.Claims(environment);
        claims["ref"] = gitRef;
        var context = claims.ToDictionary(claim => $"{Issuer}:{claim.Key}", claim => $"{claim.Value}");
        var provider = $"arn:aws:iam::{AwsAccount.Id}:oidc-provider/{Issuer}";
        return PolicyEvaluator.Evaluate([trust], "sts:AssumeRoleWithWebIdentity", "*", context, [provider]) == Ruling.Allowed;
    }
}
