using Pulumi;
using Pulumi.Aws.Iam;

namespace Quorum.Infra.Components;

/// <summary>
/// GitHub's workflows without stored keys: a deploy role for one environment of one repository, and a role for the nightly smoke test that
/// changes nothing. Trust names the subject in both of GitHub's forms: the immutable one (owner and repository with their ids), and the one
/// by names, which older repositories have. The repository's id is a condition of its own, so that whoever takes over a name that was given
/// up does not get in.
/// </summary>
public sealed class GitHubTrust : Part
{
    private const string Issuer = "token.actions.githubusercontent.com";

    /// <summary>GitHub environment of nightly.yml: a job with an environment has it, and not the branch, in its subject.</summary>
    private const string NightlyEnvironment = "nightly";

    /// <summary>As long as GitHub lets a job run: credentials that end in the middle of a roll would leave a slot down.</summary>
    private const int DeploySessionSeconds = 6 * 3600, DefaultSessionSeconds = 3600;

    /// <summary>GitHub environment of plan.yml. Any branch may use it, so a role trusts it only when asked to.</summary>
    private const string PlanEnvironment = "plan";

    public GitHubTrust(InfraConfig config, Access access, Output<MadeArns> made, Resource parent)
        : base("GitHubTrust", "github", config, parent)
    {
        var provider = Output.Create(ProviderArn(config));
        if (config.CreateGitHubProvider)
            provider = new OpenIdConnectProvider("github-provider", new()
            {
                Url = $"https://{Issuer}",
                ClientIdLists = "sts.amazonaws.com",
                Tags = Tags("github-provider"),
            }, Child).Arn;
        var state = new StateRights(config, Deployment.Instance.StackName);
        DeployRole = AddRole(
            "deploy", provider, [$"environment:{config.GitHubEnvironment}"], "GitHub's deploy workflow", DeploySessionSeconds);
        AddPolicy("deploy", DeployRole, Output.Tuple(access.ExecutionRole.Arn, access.TaskRole.Arn)
            .Apply(roles => DeployPolicies.Deploy(config, roles.Item1, roles.Item2)));
        AddManagedPolicy("provision-ec2", DeployRole, "ProvisionInfra: network, machines, volumes, key",
            made.Apply(arns => DeployPolicies.ProvisionEc2(config, arns)));
        AddManagedPolicy("provision-named", DeployRole, "ProvisionInfra: what carries the cluster's name",
            made.Apply(arns => DeployPolicies.ProvisionNamed(config, arns)));
        AddManagedPolicy("provision-state", DeployRole, "ProvisionInfra: Pulumi's state, and reading what it is compared with",
            made.Apply(arns => DeployPolicies.ProvisionState(config, state, arns)));
        // The deploy environment as well: refresh.yml has its region from there, and the deploy role may do all of this anyway.
        string[] looking =
            [$"environment:{NightlyEnvironment}", $"ref:refs/heads/{config.GitHubBranch}", $"environment:{config.GitHubEnvironment}"];
        if (config.GitHubPlans) looking = [.. looking, $"environment:{PlanEnvironment}"];
        NightlyRole = AddRole("nightly", provider, looking, "GitHub's nightly smoke test: changes nothing", DefaultSessionSeconds);
        AddPolicy("nightly", NightlyRole, made.Apply(arns => DeployPolicies.Nightly(config, state, arns)));
        RegisterOutputs();
    }

    public static string ProviderArn(InfraConfig config) => $"arn:aws:iam::{config.AccountId}:oidc-provider/{Issuer}";

    public Role DeployRole { get; }

    public Role NightlyRole { get; }

    internal void LetDeployKibana(Role role, Network network) => AddManagedPolicy(
        KibanaRights.PolicyName, DeployRole, "Kibana's image, service and tunnel",
        Output.All(network.PrivateSubnets.Select(subnet => subnet.Id).Prepend(role.Arn))
            .Apply(ids => KibanaRights.Deploy(Config, ids[0], [.. ids.Skip(1)])));

    private Role AddRole(
        string name, Output<string> provider, string[] subjects, string description, int sessionSeconds) => new($"role-{name}", new()
        {
            Name = Config.RoleName(name),
            Description = description,
            MaxSessionDuration = sessionSeconds,
            AssumeRolePolicy = provider.Apply(arn => Policy.Document(Policy.Allow(null, "sts:AssumeRoleWithWebIdentity", [],
                ("StringEquals", $"{Issuer}:aud", ["sts.amazonaws.com"]),
                ("StringEquals", $"{Issuer}:repository_id", [Config.GitHubRepository.Split('@')[^1]]),
                ("StringEquals", $"{Issuer}:sub", [.. subjects.SelectMany(subject => new[]
            {
                $"repo:{Config.GitHubRepository}:{subject}", $"repo:{ByName(Config.GitHubRepository)}:{subject}",
            })])) with
            { Principal = ("Federated", arn) })),
            Tags = Tags($"role-{name}"),
        }, Child);

    // owner@1/name@2 → owner/name
    private static string ByName(string immutable) => string.Join('/', immutable.Split('/').Select(part => part.Split('@')[0]));

    private void AddManagedPolicy(string name, Role role, string description, Output<string> document)
    {
        var policy = new Pulumi.Aws.Iam.Policy($"policy-{name}", new()
        {
            Name = Config.RoleName(name),
            Description = description,
            PolicyDocument = document,
            Tags = Tags($"policy-{name}"),
        }, Child);
        _ = new RolePolicyAttachment($"policy-{name}-attached", new() { Role = role.Name, PolicyArn = policy.Arn }, Child);
    }
}
