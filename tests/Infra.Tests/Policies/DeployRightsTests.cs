using System.IO.Enumeration;
using System.Text.Json;
using Quorum.Infra.Components;
using static Infra.Tests.Policies.RolePolicies;

namespace Infra.Tests.Policies;

/// <summary>The deploy role can do what Pulumi does for ProvisionInfra, and little else.</summary>
public sealed class DeployRightsTests
{
    /// <summary>Type → create, read, update, delete or "by hand" → actions.</summary>
    private static readonly Dictionary<string, Dictionary<string, string[]>> Required = Configs.Data("required-actions.txt").Split('\n')
        .Where(line => line.Length > 0 && line[0] != '#').Select(line => line.Split(" | ")).ToDictionary(
            parts => parts[0],
            parts => parts[1..].ToDictionary(
                part => part.StartsWith("by hand") ? "by hand" : part.Split(' ')[0],
                part => part.Split(' ').Where(word => word.Contains(':')).ToArray()));

    [Fact]
    public async Task DeployRole_EveryTypeInTheGraph_CanBeCreatedReadUpdatedAndDeleted()
    {
        var types = (await Configs.Full.GraphAsync()).Resources.Where(resource => resource.Custom).Select(resource => resource.Type);
        Assert.Equal(types.Distinct().Order(StringComparer.Ordinal), Required.Keys.Order(StringComparer.Ordinal));
        var allowed = (await Full).Actions("deploy");
        Assert.All(Required, type =>
        {
            string[] verbs = ProvisioningRights.ByHand.Contains(type.Key) ? ["by hand", "read"] : ["create", "delete", "read", "update"];
            Assert.Equal(verbs, type.Value.Keys.Order(StringComparer.Ordinal));
            foreach (var (verb, actions) in type.Value)
                Assert.All(actions, action => Assert.Equal(verb != "by hand", allowed.Any(pattern => Covers(pattern, action))));
        });
    }

    [Theory]
    [InlineData("own", "arn:aws:iam::000000000000:policy/quorum-test-eu-west-1-boundary")]
    [InlineData("off", null)]
    [InlineData("arn:aws:iam::000000000000:policy/limits/teams", "arn:aws:iam::000000000000:policy/limits/teams")]
    public async Task Boundary_OfTheClustersRoles_IsTheOneThatIsAskedFor(string boundary, string? carried)
    {
        var graph = await (Configs.Full with { PermissionsBoundary = boundary }).GraphAsync();
        Assert.Equal(boundary == "own", graph.Resources.Any(resource => resource.Name == "policy-boundary"));
        // The workflows' roles may do what no role of the cluster may, so only the account's boundary fits them.
        var ofWorkflows = boundary == "own" ? null : carried;
        Assert.All(graph.OfType("aws:iam/role:Role"), role =>
            Assert.Equal(role.Name is "role-deploy" or "role-nightly" ? ofWorkflows : carried, role.Text("permissionsBoundary")));
    }

    [Fact]
    public async Task HttpsCertificate_InSecretsManager_IsReadByTheDeployRoleAlone()
    {
        var config = Configs.Full with { HttpsCertificate = "/aws/reference/secretsmanager/search" };
        var policies = await ReadAsync(config);
        Assert.Equal(["deploy"], Who("ssm:GetParameter", $"parameter{config.HttpsCertificate}"));
        Assert.Equal(["deploy"], Who("secretsmanager:GetSecretValue", "secret:search-a1B2c3"));
        Assert.Empty(Who("secretsmanager:GetSecretValue", "secret:search-other-a1B2c3"));

        IEnumerable<string> Who(string action, string resource) =>
            Of.Keys.Where(role => policies.Allows(role, action, config.Arn(action.Split(':')[0], resource)));
    }

    [Fact]
    public async Task Boundary_ComparedWithTheRoles_IsTheirRightsAndNothingElse()
    {
        var policies = await Full;
        var ofRoles = Rights("policy-instance", "policy-execution", "policy-task", "policy-bastion").ToList();
        var ofBoundary = Rights("policy-boundary").ToList();

        Assert.Empty(ofBoundary.Except(ofRoles));
        Assert.All(ofRoles, right => Assert.Contains(ofBoundary, bound =>
            bound.Action == right.Action && bound.Terms == right.Terms && Covers(bound.Resource, right.Resource)));

        IEnumerable<(string Action, string Resource, string Terms)> Rights(params string[] names) =>
            from statement in policies.Statements(names)
            let rest = statement.EnumerateObject().Where(part => part.Name is not ("Sid" or "Action" or "Resource"))
            from action in Texts(statement, "Action")
            from resource in Texts(statement, "Resource")
            select (action, resource, string.Join(' ', rest));
    }

    [Theory]
    [InlineData("aws", false, false)]
    [InlineData("own", true, true)]
    [InlineData("arn:aws:kms:eu-west-1:000000000000:key/1234", true, false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task DeployRole_Keys_OnlyAsFarAsTheConfigurationAsks(string key, bool uses, bool compares)
    {
        var allowed = (await ReadAsync(Configs.Full with { KmsKey = key })).Actions("deploy");
        Assert.Equal((uses, compares), (allowed.Contains("kms:CreateGrant"), allowed.Contains("kms:GetKeyPolicy")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Policies_LongestNames_FitIamsSizesAndHaveEachSidOnce(bool kibana)
    {
        const int managedPolicy = 6144, inlinePoliciesOfARole = 10_240, policyName = 128;
        var longest = Configs.LongestNames;
        var graph = await (kibana ? longest with { Kibana = true, RepositoryName = longest.RepositoryName[7..] } : longest).GraphAsync();
        Assert.All(graph.OfType("aws:iam/policy:Policy"), policy =>
        {
            Assert.InRange(policy.Text("policy")!.Length, 1, managedPolicy);
            Assert.InRange(policy.Text("name")!.Length, 1, policyName);
        });
        Assert.All(graph.OfType("aws:iam/rolePolicy:RolePolicy").GroupBy(policy => policy.Text("role")), role =>
            Assert.InRange(role.Sum(policy => policy.Text("policy")!.Length), 1, inlinePoliciesOfARole));
        Assert.All(Of.Values.SelectMany(policies => policies), policy =>
        {
            var sids = new RolePolicies(graph).Statements(policy).Select(statement => statement.GetProperty("Sid").GetString()!).ToList();
            Assert.Equal(sids.Distinct(), sids);
            Assert.All(sids, sid => Assert.All(sid, letter => Assert.True(char.IsAsciiLetterOrDigit(letter))));
        });
    }

    [Fact]
    public async Task NightlyRole_EveryAction_OnlyReadsOrRunsTheRead() => Assert.Equal(
        [
            "ecr:BatchCheckLayerAvailability", "ecr:BatchGetImage", "kms:Decrypt", "ssm:ResumeSession",
            "ssm:SendCommand", "ssm:StartSession", "ssm:TerminateSession", "ssmmessages:OpenDataChannel",
        ],
        (await Full).Actions("nightly").Where(action => !Reads(action)));

    /// <summary>What the reading role may do, the deploy role may: that who takes the one can take the other too is no new right.</summary>
    [Fact]
    public async Task NightlyRole_ComparedWithTheDeployRole_MayNothingMore()
    {
        var policies = await Full;
        var deploy = policies.Statements(Of["deploy"]);
        Assert.Empty(
            from statement in policies.Statements("policy-nightly")
            where !Denies(statement)
            from action in Texts(statement, "Action")
            from resource in Texts(statement, "Resource")
            where !deploy.Any(other => AllowsAsWell(other, statement, action, resource))
            select $"{action} on {resource}");
    }

    /// <summary>Of the rights for ProvisionInfra. The others are held against a whole run: see DeployRoleTests.</summary>
    [Fact]
    public async Task DeployRole_AnyStatementRemoved_TakesAwayACallThatIsMade()
    {
        // The program itself asks for the recommended AMI, and Status reads the console of an instance.
        // ECR asks for the right to retire grants of whoever makes a repository with a key.
        var calls = Required.Values.SelectMany(verbs => verbs.Where(verb => verb.Key != "by hand")).SelectMany(verb => verb.Value)
            .Append("ssm:GetParameter").Append("ec2:GetConsoleOutput").Append("kms:RetireGrant").Distinct().ToList();
        var policies = await Full;
        var statements = policies.Statements(Of["deploy"]);
        // StateRightsTests has the calls for Pulumi's state.
        var ofResources = policies.Statements("policy-provision-ec2", "policy-provision-named", "policy-provision-state")
            .Where(statement => !statement.GetProperty("Sid").GetString()!.Contains("TheState", StringComparison.Ordinal));
        Assert.DoesNotContain(ofResources, removed =>
        {
            var others = statements.Where(other => !JsonElement.DeepEquals(other, removed)).ToList();
            return !calls.Where(call => Texts(removed, "Action").Any(action => Covers(action, call))).Any(call =>
                Texts(removed, "Resource").Any(resource => !others.Any(other => AllowsAsWell(other, removed, call, resource))));
        });
    }

    // With the same conditions or none: another statement's condition may not hold where this one's does.
    private static bool AllowsAsWell(JsonElement other, JsonElement statement, string call, string resource) =>
        Texts(other, "Action").Any(action => Covers(action, call))
        && Texts(other, "Resource").Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, resource, ignoreCase: false))
        && (!other.TryGetProperty("Condition", out var condition)
            || (statement.TryGetProperty("Condition", out var own) && JsonElement.DeepEquals(condition, own)));

    private static bool Covers(string pattern, string action) => FileSystemName.MatchesSimpleExpression(pattern, action);

    private static bool Reads(string action) => action.Split(':')[1] is var verb
        && (verb.StartsWith("Describe") || verb.StartsWith("Get") || verb.StartsWith("List"));
}
