using System.Text.Json.Nodes;

namespace Quorum.Scenarios.Base.Stack.Company;

/// <summary>The deploy role trusts one branch, and is the only role of the workflows that reads logs.</summary>
public sealed class WorkflowRoleTests : CompanyScenario
{
    private const string RefClaim = "token.actions.githubusercontent.com:ref", Trust = "assumeRolePolicy";

    private string? TrustedRef => ConditionsOf(LiveResource("role-deploy").Text(Trust)!)[RefClaim]?.ToJsonString().Trim('[', ']', '"');

    [Fact]
    public async Task Logs_InAWorkflow_AreReadOnlyByTheDeployRole()
    {
        var nightly = await TryInWorkflowAsync("Logs", "nightly");

        Assert.True(!nightly.Succeeded && nightly.Output.Contains("logs:FilterLogEvents"), nightly.Output);
        await RunInWorkflowAsync("Logs");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Workflow_BeforeAnAdministratorHasAppliedTheTrust_ChangesNothingAndNoNodeRestartsLater()
    {
        TrustEveryBranch();
        Lab.Commit("Update Quorum");
        var tasks = await Lab.TasksAsync();
        Set("logRetentionDays", "90");

        var refused = await TryInWorkflowAsync("Deploy");

        Assert.True(!refused.Succeeded && refused.Output.Contains("an administrator must apply"), refused.Output);
        Assert.Null(TrustedRef);
        Assert.DoesNotContain(Account.Graph.Resources, resource => resource.Number("retentionInDays") == 90);
        await Lab.MustAsync("ProvisionInfra");
        await RunInWorkflowAsync("Deploy");
        Assert.Equal("refs/heads/main", TrustedRef);
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Theory]
    [InlineData("master")]
    [InlineData("main")]
    public async Task Provision_OfTheTrustInARepositoryWithoutMain_IsRefusedUntilTheProfileNamesABranch(string named)
    {
        TrustEveryBranch();
        Lab.Commit("Update Quorum");
        Lab.Git("branch", "--move", "master");
        Lab.Git("branch", "main-2");

        foreach (var command in (string[])["Plan", "ProvisionInfra"])
        {
            var run = await Lab.RunAsync(command);

            Assert.True(!run.Succeeded && run.Output.Contains("\"gitHubBranch\": \"master\""), run.Output);
        }

        Assert.Null(TrustedRef);
        Set("gitHubBranch", named);
        await Lab.MustAsync("ProvisionInfra");
        Assert.Equal($"refs/heads/{named}", TrustedRef);
    }

    [Fact]
    public async Task Provision_WithTheBranchsFullRef_TrustsThatBranch()
    {
        Set("gitHubBranch", "refs/heads/release/1");

        await Lab.MustAsync("ProvisionInfra");

        Assert.Equal("refs/heads/release/1", TrustedRef);
    }

    /// <summary>The weekly workflow runs on the default branch, whose profile may differ from the deployed one.</summary>
    [Fact]
    public async Task Smoke_InTheWeeklyWorkflow_ReportsTheBranchThatTheDeployedRoleTrusts()
    {
        Set("gitHubBranch", "release/1");
        await Lab.MustAsync("ProvisionInfra");
        Set("gitHubBranch", "main");

        await RunInWorkflowAsync("Smoke --write-probe false", "nightly");

        Assert.Matches(@"(?m)^trusted-branch(=|<<\S+\s+)release/1\r?$", Lab.LastStepOutputs());
    }

    [Fact]
    public async Task Provision_ThatKeepsTheTrustedBranch_NeedsNoBranchMain()
    {
        Lab.Commit("Start the cluster");
        Lab.Git("branch", "--move", "feature");
        Set("gitHubEnvironment", "live");

        await Lab.MustAsync("ProvisionInfra");
    }

    [Fact]
    [FromNothing]
    public async Task Provision_InARepositoryWithoutMain_IsRefusedOnlyWithADeployRole()
    {
        Lab.Commit("Start the cluster");
        Lab.Git("branch", "--move", "trunk");

        await Lab.MustAsync("ProvisionInfra");
        var run = await Lab.RunAsync($"ProvisionInfra --infra-options {StackChange.GitHubOption}");

        Assert.True(!run.Succeeded && run.Output.Contains("\"gitHubBranch\": \"trunk\""), run.Output);
    }

    private static JsonObject ConditionsOf(string trust) => ConditionsOf(JsonNode.Parse(trust)!);

    private static JsonObject ConditionsOf(JsonNode trust) => trust["Statement"]![0]!["Condition"]!["StringEquals"]!.AsObject();

    /// <summary>Gives the deploy role the trust policy of the releases before 2.0.0, in the account and in the stack.</summary>
    private void TrustEveryBranch()
    {
        var trust = JsonNode.Parse(LiveResource("role-deploy").Text(Trust)!)!;
        ConditionsOf(trust).Remove(RefClaim);
        ChangeOutsideStack(LiveResource("role-deploy"), inputs => inputs[Trust] = trust.ToJsonString());
        EditResources(all => all.Single(resource => $"{resource!["name"]}" == "role-deploy")!["inputs"]![Trust] = trust.ToJsonString());
    }
}
