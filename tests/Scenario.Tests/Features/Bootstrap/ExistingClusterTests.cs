using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack;

namespace Quorum.Scenarios.Features.Bootstrap;

/// <summary>The profile staging describes the cluster that the lab has provisioned, and leaves most values unset.</summary>
public sealed class ExistingClusterTests : BootstrapScenario
{
    private const string GitHub = "gitHubRepository=octo-org@1234/octo-repo@5678;iamPath=/team/";
    private const string Again = $"Bootstrap --profile staging --confirm {Lab.ClusterName}";
    private const string Role = $"arn:aws:iam::000000000000:role/team/{Lab.ClusterName}-eu-central-1";

    [Theory]
    [InlineData("gitHubEnvironment=staging", "staging:DEPLOY staging:NIGHTLY")]
    [InlineData("gitHubEnvironment=staging;gitHubPlans=true", "staging:DEPLOY staging:NIGHTLY plan:NIGHTLY")]
    [InlineData("natGateways=one", "production:DEPLOY nightly:NIGHTLY")]
    public async Task Bootstrap_AfterTheFirstDeployment_OnlyPrintsTheVariables(string options, string roles)
    {
        await ProvisionAsync($"{GitHub};{options}");

        var output = await UnchangedAsync(Again);

        var expected = roles.Split(' ').Select(role => role.Split(':')).GroupBy(role => role[0], role => role[1]).SelectMany(CommandsOf);
        Assert.Contains($"\n{string.Join('\n', expected)}\n", output);
        Assert.Equal(roles.Contains("production"), output.Split("AWS_REGION")[0].Contains("PRODUCTION_BY_HAND"));
        DeniedActions.Add("iam:GetRole");
        Assert.Contains("permissions (iam:GetRole)", await RefusedAsync(Again));

        static IEnumerable<string> CommandsOf(IGrouping<string, string> environment) => environment
            .Select(role => (Name: $"{role}_ROLE_ARN", Value: $"{Role}-{role.ToLowerInvariant()}"))
            .Prepend((Name: "AWS_ACCOUNT_ID", Value: "000000000000"))
            .Prepend((Name: "AWS_REGION", Value: "eu-central-1"))
            .Select(each => $"gh variable set {each.Name} --env {environment.Key} --body {each.Value} --repo octo-org/octo-repo");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Cluster_ThatIsSwitchedOff_IsLeftAloneEvenWithoutItsRecord(bool hasRecord)
    {
        await ProvisionAsync(GitHub);
        await Lab.MustAsync($"Destroy --confirm {Lab.ClusterName}");
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        if (!hasRecord) await StackRecord.None.WriteAsync(aws.Ssm, Lab.Settings);

        Assert.Contains("has no roles for GitHub", await UnchangedAsync(Again));
    }

    [Fact]
    public async Task Cluster_WhoseFirstUpdateHasOnlyBegun_IsLeftAlone()
    {
        await OpenAccountAsync();
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await new StackRecord(new("staging", ""), []).WriteAsync(aws.Ssm, Lab.Settings);
        WriteStaging("", Lab.ClusterName);

        Assert.Contains("exists", await UnchangedAsync(Again));
    }

    [Fact]
    public async Task Cluster_InTheRegionThatTheProfileInherits_KeepsItsProfile()
    {
        await ProvisionAsync(GitHub);

        Assert.Contains("exists in eu-central-1", await RefusedAsync($"{Again} --deploy-region eu-west-1"));
    }

    private async Task ProvisionAsync(string options)
    {
        Lab.Set("InfraOptions", options);
        await OpenAccountAsync("ProvisionInfra");
        Lab.Copy.Write(BaseLockFile, """{ "images": {} }""");
        WriteStaging("\"DeployAccount\": \"000000000000\"", Lab.ClusterName);
    }
}
