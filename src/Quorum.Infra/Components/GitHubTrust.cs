using Pulumi;
using Pulumi.Aws.Iam;
using Quorum.Infra.Kibana;

namespace Quorum.Infra.Components;

/// <summary>
/// Lets GitHub workflows use AWS without stored keys. Only a job in one GitHub environment, on one branch of one repository, may assume the
/// deploy role. The nightly smoke test uses a separate, read-only IAM role.
/// </summary>
/// <remarks>
/// The trust policy accepts both forms of GitHub's subject claim: the immutable form with owner and repository IDs, and the name-only form
/// that older repositories use. A separate condition checks the repository ID, so that someone who takes over an abandoned repository name
/// cannot assume the role.
/// </remarks>
internal sealed class GitHubTrust : Part
{
    private const string Issuer = "token.actions.githubusercontent.com";

    /// <summary>
    /// The GitHub environment of nightly.yml. When a job uses an environment, its OIDC subject contains the environment instead of the
    /// branch.
    /// </summary>
    private const string NightlyEnvironment = "nightly";

    /// <summary>
    /// A deploy session lasts as long as GitHub lets a job run, because credentials that expire during a roll would
    /// leave a slot down.
    /// </summary>
    private const int DeploySessionSeconds = 6 * 3600, DefaultSessionSeconds = 3600;

    /// <summary>
    /// The GitHub environment in which pull requests run Plan. Its jobs run unreviewed code, so they may assume the read-only IAM role only
    /// if the option <c>gitHubPlans</c> is true.
    /// </summary>
    private const string PlanEnvironment = "plan";

    public GitHubTrust(InfraConfig config, Access access, Output<MadeArns> made, Resource parent)
        : base("GitHubTrust", "github", config, parent)
    {
        var providerArn = config.CreateGitHubProvider ? AddProvider().Arn : Output.Create(ProviderArn(config));
        var state = new StatePermissions(config, Deployment.Instance.StackName);
        DeployRole = AddDeployRole(providerArn, access, state, made);
        NightlyRole = AddNightlyRole(providerArn, state, made);
        RegisterOutputs();
    }

    public static string ProviderArn(InfraConfig config) => $"arn:aws:iam::{config.AccountId}:oidc-provider/{Issuer}";

    public Role DeployRole { get; }

    public Role NightlyRole { get; }

    private string BranchRef => InfraConfig.BranchRefPrefix + Config.GitHubBranch;

    internal void GrantKibanaDeploy(Role role, Network network)
    {
        var subnetIds = network.PrivateSubnets.Select(subnet => subnet.Id);
        var roleThenSubnets = Output.All(subnetIds.Prepend(role.Arn));
        var document = roleThenSubnets.Apply(ids => KibanaPermissions.Deploy(Config, ids[0], [.. ids.Skip(1)]));
        AddManagedPolicy(KibanaPermissions.PolicyName, DeployRole, "Kibana's image, service and tunnel", document);
    }

    private OpenIdConnectProvider AddProvider() => new("github-provider", new()
    {
        Url = $"https://{Issuer}",
        ClientIdLists = "sts.amazonaws.com",
        Tags = Tags("github-provider"),
    }, Child);

    private Role AddDeployRole(Output<string> providerArn, Access access, StatePermissions state, Output<MadeArns> made)
    {
        string[] subjects = [$"environment:{Config.GitHubEnvironment}"];

        // The subject does not show the branch, and a workflow on any branch can name the environment.
        var trust = providerArn.Apply(arn => TrustPolicy(arn, subjects, ("StringEquals", $"{Issuer}:ref", [BranchRef])));
        var role = AddRole("deploy", trust, "GitHub's deploy workflow", DeploySessionSeconds);

        var pipelinePermissions = Output.Tuple(access.ExecutionRole.Arn, access.TaskRole.Arn)
            .Apply(roles => DeployPolicies.Deploy(Config, roles.Item1, roles.Item2));
        AddPolicy("deploy", role, pipelinePermissions);

        AddManagedPolicy("provision-ec2", role, "ProvisionInfra: network, machines, volumes, key",
            made.Apply(arns => DeployPolicies.ProvisionEc2(Config, arns)));
        AddManagedPolicy("provision-named", role, "ProvisionInfra: what carries the cluster's name",
            made.Apply(arns => DeployPolicies.ProvisionNamed(Config, arns)));
        AddManagedPolicy("provision-state", role,
            "ProvisionInfra: Pulumi's state, and reading what it is compared with",
            made.Apply(arns => DeployPolicies.ProvisionState(Config, state, arns)));
        return role;
    }

    private Role AddNightlyRole(Output<string> providerArn, StatePermissions state, Output<MadeArns> made)
    {
        List<string> subjects =
        [
            $"environment:{NightlyEnvironment}",
            $"ref:{BranchRef}",
            // Also let jobs in the deployment environment assume this read-only role. The weekly check for updates (refresh.yml) runs in
            // that environment and uses the role.
            $"environment:{Config.GitHubEnvironment}",
        ];
        if (Config.GitHubPlans) subjects.Add($"environment:{PlanEnvironment}");

        const string description = "GitHub's nightly smoke test: changes nothing";
        var role = AddRole("nightly", providerArn.Apply(arn => TrustPolicy(arn, subjects)), description, DefaultSessionSeconds);
        AddPolicy("nightly", role, made.Apply(arns => DeployPolicies.Nightly(Config, state, arns)));
        return role;
    }

    private Role AddRole(string name, Output<string> trust, string description, int sessionSeconds)
    {
        var args = RoleArgsOf(name, description, trust);
        args.MaxSessionDuration = sessionSeconds;

        // Give the workflows' roles a permissions boundary only if the team supplied one. The boundary that the stack creates allows only
        // what the nodes need, and would block the workflows.
        if (Config.TeamBoundaryArn is { } boundary) args.PermissionsBoundary = boundary;

        return new($"role-{name}", args, Child);
    }

    private string TrustPolicy(string providerArn, IReadOnlyList<string> subjects, params (string, string, string[])[] moreConditions)
    {
        var repositoryId = Config.GitHubRepository.Split('@')[^1];
        var assume = Policy.Allow(null, "sts:AssumeRoleWithWebIdentity", [],
        [
            ("StringEquals", $"{Issuer}:aud", ["sts.amazonaws.com"]),
            ("StringEquals", $"{Issuer}:repository_id", [repositoryId]),
            ("StringEquals", $"{Issuer}:sub", [.. subjects.SelectMany(WithAndWithoutIds)]),
            .. moreConditions,
        ]);
        return Policy.Document(assume with { Principal = ("Federated", providerArn) });
    }

    private string[] WithAndWithoutIds(string subject) =>
        [$"repo:{Config.GitHubRepository}:{subject}", $"repo:{WithoutIds(Config.GitHubRepository)}:{subject}"];

    /// <summary>Turns <c>owner@1/name@2</c> into <c>owner/name</c>.</summary>
    internal static string WithoutIds(string repository)
    {
        var names = repository.Split('/').Select(part => part.Split('@')[0]);
        return string.Join('/', names);
    }

    private void AddManagedPolicy(string name, Role role, string description, Output<string> document)
    {
        var policy = AddManagedPolicy(name, description, document);
        _ = new RolePolicyAttachment($"policy-{name}-attached", new()
        {
            Role = role.Name,
            PolicyArn = policy.Arn,
        }, Child);
    }
}
