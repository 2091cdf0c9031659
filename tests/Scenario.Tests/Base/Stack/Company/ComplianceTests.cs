using System.Text;
using Quorum.ApiModels;
using Quorum.Infra.Config;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Ssm;
using Quorum.Scenarios.Features.History;
using Quorum.Scenarios.Pipeline;

namespace Quorum.Scenarios.Base.Stack.Company;

/// <summary>
/// Everything that Quorum creates must comply with the company's account rules. The simulated account checks every resource and API call,
/// so the tests do not need to list them.
/// </summary>
public sealed class ComplianceTests : CompanyScenario
{
    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Life_OfAClusterUnderTheCompanysRules_IsDeniedNothing()
    {
        await SwitchRulesOnAsync();
        SetCompliantOptions();
        Lab.Set("Kibana", "true");
        await Lab.MustAsync("ProvisionInfra");

        await RunInWorkflowAsync("Deploy");
        Lab.Set("NodeGroups", """{"data":{},"cold":{"Roles":"data_cold","Count":2}}""");
        await RunInWorkflowAsync("Deploy");
        Lab.Set("NodeGroups", """{"data":{}}""");
        await RunInWorkflowAsync("Deploy");
        Lab.ConfigureRecovery("70mb");
        Assert.Contains("being pulled", await RunInWorkflowAsync("Deploy"));
        await RunInWorkflowAsync("RotateSecrets");
        await RunInWorkflowAsync("Drill --drill-kind instance");
        await RunInWorkflowAsync("Verify");

        // Only an administrator can delete roles. The company's rules also apply to administrators.
        await Lab.MustAsync($"Destroy --confirm {Lab.ClusterName}");

        // A command may continue after a denied call, so the test also checks the account's log.
        Assert.DoesNotContain("AccessDenied", RepositoryCopy.Read(Path.Combine(Lab.Settings.LocalFolder, "log.txt")));
    }

    [Theory]
    [FromNothing]
    [InlineData("tags", "{}", "the tag Cost Center")]
    [InlineData("iamPath", "/", "the path /teams/search/")]
    [InlineData("permissionsBoundary", "own", "the boundary")]
    [InlineData("kmsKey", "aws", "the key")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_WithoutOneOfTheOptions_IsDenied(string option, string value, string violation)
    {
        await SwitchRulesOnAsync();
        SetCompliantOptions();
        Set(option, value);

        var run = await Lab.RunAsync("Deploy");

        Assert.False(run.Succeeded);
        Assert.Contains($"{CompanyRules.DenialMessage}: it lacks {violation}", run.Output);
    }

    /// <summary>Test values are derived from the options' declarations, so a new option's resources are checked automatically.</summary>
    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Graph_WithAnyOption_ObeysTheRules()
    {
        var options = InfraConfigKeys.All.Select(key => key.Name).Except(CompliantOptions.Keys).Append("Kibana").ToList();
        var originalParameters = File.ReadAllText(Lab.PathOf(".nuke/parameters.json"));
        var types = new HashSet<string>();
        foreach (var edit in Edits.All.Where(edit => options.Contains(edit.Name.Split('=')[0])))
        {
            Lab.Copy.Write(".nuke/parameters.json", originalParameters);
            SetCompliantOptions();
            edit.Apply(Lab);

            using var json = new MemoryStream(Encoding.UTF8.GetBytes(await GraphExport.ExportAsync(Lab.Settings.Infra, "dev")));
            var resources = (await Graph.ReadAsync(json)).Resources;
            Assert.Empty(resources.SelectMany(each => Rules.Check(each).Select(violation => $"{edit}: {each.Name} lacks {violation}")));
            types.UnionWith(resources.Select(resource => resource.Type));
        }

        Assert.Superset(new HashSet<string> { "quorum:index:KibanaBalancer", "quorum:index:Sharing", "quorum:index:AlarmTopic" }, types);
    }

    [Fact]
    public async Task Tags_AddedToARunningCluster_ReachWhatIsOutsideTheStackAndRestartNothing()
    {
        var tasks = await Lab.TasksAsync();
        var parameters = Lab.World.Get<ParameterStore>().All.Select(parameter => parameter.Name).ToList();
        Set("tags", CompliantOptions["tags"]);
        using var requests = new SentRequests(Lab.Settings.LocalEndpoint);

        await Lab.MustAsync("Deploy");

        var tagRequests = requests.All.Where(sent => sent.Operation is "TagResource" or "AddTagsToResource").ToList();
        Assert.Equal(3, tagRequests.DistinctBy(sent => sent.Service).Count());
        Assert.Empty(tagRequests.SelectMany(sent => ApiModel.Of(sent.Service).Problems(sent.Operation, sent.Request)));
        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.Equal(Rules.Tags["Owner"], LiveResource("es-a1-data").Tags()["Owner"]);
        var tagCalls = (await DeployRoleTests.Run.RecordedAsync(Lab))
            .Where(call => call.Action.Split(':')[1] is "TagResource" or "AddTagsToResource")
            .ToList();
        string[] nonStackNames = [.. parameters, .. Lab.Revisions(tasks), "/es-a1", Lab.Settings.RepositoryName];
        Assert.All(nonStackNames, name => Assert.Contains(tagCalls, call => call.Resource.EndsWith(name, StringComparison.Ordinal)));
    }

    [Theory]
    [FromNothing]
    [InlineData("iamPath", "/teams/other/", "IAM cannot change the path")]
    [InlineData("iamPath", "/", "IAM cannot change the path")]
    [InlineData("kmsKey", "aws", "remain encrypted with")]
    [InlineData("kmsKey", "own", "es-a1")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task PathOrKey_OfAClusterThatExists_CannotChange(string option, string value, string reason)
    {
        SetCompliantOptions();
        await Lab.MustAsync("ProvisionInfra");
        var before = Account.Graph.Resources.Select(resource => resource.InputHash()).ToList();
        Set(option, value);

        var run = await Lab.RunAsync("ProvisionInfra --allow role-deploy");

        Assert.False(run.Succeeded);
        Assert.Contains(reason, run.Output);
        Assert.Equal(before, Account.Graph.Resources.Select(resource => resource.InputHash()));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Path_ChangedBetweenDestroyAndDeploy_KeepsTheData()
    {
        await Lab.CreateIndexAsync("kept");
        Set("iamPath", Rules.IamPath);

        await Lab.MustAsync($"Destroy --confirm {Lab.ClusterName}");
        await Lab.MustAsync("Deploy");

        Assert.Equal(Rules.IamPath, LiveResource("role-instance").Text("path"));
        Assert.Equal(2, await Lab.StartedCopiesAsync("kept"));
    }

    private void SetCompliantOptions()
    {
        Set("gitHubRepository", "octo-org@1234/octo-repo@5678");
        foreach (var (option, value) in CompliantOptions) Set(option, value);
    }
}
