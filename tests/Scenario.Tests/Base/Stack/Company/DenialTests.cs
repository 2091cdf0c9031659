using System.Text.Json.Nodes;
using Quorum.LocalCloud.Apply;

namespace Quorum.Scenarios.Base.Stack.Company;

/// <summary>The account denies a type of resource, or already has GitHub's OIDC provider.</summary>
[FromNothing]
public sealed class DenialTests : CompanyScenario
{
    private const string Provision = "ProvisionInfra", ProvisionWithGitHub = $"{Provision} --infra-options {StackChange.GitHubOption}";
    private const string ForgetConsent = "forget-github-provider";

    private HashSet<string> DeniedTypes => Lab.World.Get<Provider>().Denied.All;

    [Fact]
    public async Task Provider_ThatTheAccountDenies_IsForgottenOnlyByItsNameOnTheCommandLine()
    {
        await Lab.MustAsync(Provision);
        DeniedTypes.Add(GraphRoles.ProviderType);
        Assert.Matches("not checked.*OIDC provider", (await Lab.MustAsync($"{ProvisionWithGitHub} --dry-run")).Output);
        await FailsAsync(ProvisionWithGitHub, $"--allow {ForgetConsent}");

        Assert.Contains($"--allow {ForgetConsent}", (await Lab.MustAsync($"{Provision} --dry-run")).Output);
        await FailsAsync($"{Provision} --allow forget-github+{ForgetConsent}-2", "AccessDenied");
        Lab.Set("Allow", ForgetConsent);
        await FailsAsync(Provision, "AccessDenied");

        Assert.Contains("may exist in AWS", (await Lab.MustAsync($"{Provision} --allow {ForgetConsent}")).Output);
    }

    [Fact]
    public async Task Resource_ThatTheStackHasReadBefore_IsNeverForgotten()
    {
        await Lab.MustAsync(ProvisionWithGitHub);
        DeniedTypes.Add(GraphRoles.ProviderType);

        var output = await FailsAsync($"{ProvisionWithGitHub} --allow {ForgetConsent}", "github-provider: AccessDenied");

        Assert.Contains("to allow iam:GetOpenIdConnectProvider", output);
        Assert.Contains("\"refresh\": false", output);
        await Lab.MustAsync($"{ProvisionWithGitHub} refresh=false");
    }

    [Fact]
    public async Task Type_ThatMayBeNeitherCreatedNorRead_HasBothActionsInOneRequest()
    {
        await Lab.MustAsync("LocalUp");
        DeniedTypes.Add(ResourceTypes.LogGroup);

        var output = await FailsAsync(Provision, "to allow cloudwatch:CreateLogGroup, cloudwatch:GetLogGroup");

        Assert.Single(output.Split('\n'), line => line.Contains("administrator"));
        Assert.DoesNotContain("\"refresh\": false", output);
    }

    [Fact]
    public async Task Deletion_ThatTheAccountDenies_IsSkippedOnlyByItsNameOnTheCommandLine()
    {
        await Lab.MustAsync(Provision);
        Lab.World.Get<Provider>().Denied.Deletions.Add(ResourceTypes.LogGroup);
        var logGroups = Account.Graph.Resources.Where(each => each.Type == ResourceTypes.LogGroup).Select(group => group.Urn).ToList();

        var refusal = await FailsAsync(StackChange.Destroy, "stays in AWS");
        var advised = PrintedAdvice.AllCommands(refusal).Single(command => command.Contains("--allow"));
        Lab.Set("Allow", advised[^1]);
        await FailsAsync(StackChange.Destroy, "AccessDenied");
        await FailsAsync($"{StackChange.Destroy} --allow {advised[^1]}-2", "AccessDenied");
        var finished = await Lab.MustAsync(advised);

        Assert.Contains("stays in AWS", finished.Output);
        Assert.DoesNotContain(Account.Graph.Resources, resource => resource.Name == "vpc");
        Assert.Subset(Account.Keys.ToHashSet(), logGroups.ToHashSet());
        Assert.Contains("0 resources deleted", (await Lab.MustAsync(StackChange.Destroy)).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deletion_OfATypeThatMayNotBeReadEither_IsSkippedByFollowingTheAdvice()
    {
        await Lab.MustAsync(Provision);
        DeniedTypes.Add(ResourceTypes.LogGroup);

        await FailsAsync(StackChange.Destroy, "\"refresh\": false");
        Set("refresh", "false");
        var refusal = await FailsAsync(StackChange.Destroy, "stays in AWS");

        await Lab.MustAsync(PrintedAdvice.AllCommands(refusal).Single(command => command.Contains("--allow")));
    }

    [Theory]
    [InlineData("aws:iam/role:Role", "policy-boundary")]
    [InlineData(ResourceTypes.Subnet, "vpc")]
    [InlineData("aws:ec2/securityGroup:SecurityGroup", "vpc")]
    public async Task Deletion_ThatAForgottenResourceBlocks_IsSkippedByTheSameCommand(string deniedType, string blocked)
    {
        await Lab.MustAsync(Provision);
        Lab.World.Get<Provider>().Denied.Deletions.Add(deniedType);

        var refusal = await FailsAsync(StackChange.Destroy, "stays in AWS");
        var finished = await Lab.MustAsync(PrintedAdvice.AllCommands(refusal).Single(command => command.Contains("--allow")));

        Assert.Matches($@"{blocked} \(\S+\) stays in AWS", finished.Output);
        Assert.Contains(Account.Graph.Resources, resource => resource.Name == blocked);
        Assert.Contains("0 resources deleted", (await Lab.MustAsync(StackChange.Destroy)).Output);
    }

    [Fact]
    public async Task Deletion_ThatRolesOfAnEarlierRunBlock_IsSkippedOnlyByItsOwnName()
    {
        await Lab.MustAsync(Provision);
        Lab.World.Get<Provider>().Denied.Deletions.Add("aws:iam/role:Role");
        var roles = string.Join('+', Account.Graph.OfType("aws:iam/role:Role").Select(role => $"forget-{role.Name}"));

        await FailsAsync($"{StackChange.Destroy} --allow {roles}", "policy-boundary: DeleteConflict");
        await FailsAsync(StackChange.Destroy, "--allow forget-policy-boundary");

        await Lab.MustAsync($"{StackChange.Destroy} --allow forget-policy-boundary");
    }

    [Theory]
    [InlineData("es-a1-data")]
    [InlineData("snapshot-bucket")]
    [InlineData("key")]
    public async Task Deletion_OfAVolumeABucketOrAKey_IsNeverSkipped(string name)
    {
        Set("kmsKey", "own");
        await Lab.MustAsync(Provision);
        Lab.World.Get<Provider>().Denied.Deletions.Add(LiveResource(name).Type);
        const string all = "forget-es-a1-data+forget-es-b1-data+forget-es-c1-data+forget-snapshot-bucket+forget-key";

        var output = await FailsAsync($"{StackChange.DestroyAll} --allow {all}", "AccessDenied");

        Assert.DoesNotContain("stays in AWS", output);
    }

    [Fact]
    public async Task Destroy_AsTheDeployRole_IsRefusedBeforeItStopsANode()
    {
        Lab.Set("InfraOptions", StackChange.GitHubOption);
        await Lab.MustAsync("Deploy");
        var tasks = await Lab.TasksAsync();

        var refused = await TryInWorkflowAsync(StackChange.Destroy);

        Assert.Contains("the deploy role may not delete", refused.Output);
        Assert.NotEmpty(tasks);
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Fact]
    public async Task Deletion_ThatFailsForAnotherReason_IsNeverSkipped()
    {
        await Lab.MustAsync(Provision);
        Lab.World.Get<Provider>().RefusedResources.Add("vpc");

        Assert.DoesNotContain("stays in AWS", await FailsAsync($"{StackChange.Destroy} --allow forget-vpc", "LimitExceeded"));
    }

    [Theory]
    [InlineData("es-a1-data")]
    [InlineData("key")]
    public async Task VolumeOrKey_ThatWasImportedAndCannotBeRead_IsNeverForgotten(string name)
    {
        Set("kmsKey", "own");
        await Lab.MustAsync("LocalUp");
        Lab.World.Get<Provider>().LostResponses.Add(name);
        Lab.World.Get<Provider>().UnreadableResources.Add(name);

        Assert.DoesNotContain("forget-", await FailsAsync(Provision, $"{name}: ServiceUnavailable"));
        await FailsAsync($"{Provision} --allow forget-{name}", $"{name}: ServiceUnavailable");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Create_ThatWasKilledAndMayNotBeLookedUp_NamesThePermissionAndTheRemedy()
    {
        await Lab.MustAsync("LocalUp");
        DeniedTypes.Add("aws:ec2/natGateway:NatGateway");
        await new Testing.Machine.Runner { DiesAfterWrite = "nat-a" }.RunAsync(() => Lab.RunAsync(Provision));

        Assert.Contains("--allow forget-nat-a", await FailsAsync(StackChange.DestroyAll, "ec2:DescribeNatGateways"));
        await Lab.MustAsync($"{StackChange.DestroyAll} --allow forget-nat-a");
    }

    [Theory]
    [InlineData("team", "films")]
    [InlineData(GraphResource.ClusterTag, $"{Lab.ClusterName}-2")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Provider_OfOthers_StopsTheRunBeforeAnyChange(string tag, string value)
    {
        await Lab.MustAsync("LocalUp");
        var inputs = new JsonObject
        {
            ["url"] = "https://token.actions.githubusercontent.com",
            ["clientIdLists"] = new JsonArray("sts.amazonaws.com"),
            ["tags"] = new JsonObject { [tag] = value },
        };
        Lab.World.Do(() => Account.Put(new(GraphRoles.ProviderType, "theirs", "urn:theirs", inputs, Custom: true, "theirs")));
        Lab.Set("InfraOptions", StackChange.GitHubOption);

        foreach (var command in (string[])[Provision, $"{Provision} --dry-run", "Plan"])
            Assert.DoesNotMatch("delete it|add that tag", await FailsAsync(command, "\"createGitHubProvider\": false"));

        Assert.Single(Account.Keys);
        Set("createGitHubProvider", "false");
        await Lab.MustAsync(Provision);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Provider_OfThisClusterThatTheStackLacks_IsAdopted()
    {
        await Lab.MustAsync(ProvisionWithGitHub);
        EditResources(resources => resources.RemoveAll(resource => $"{resource!["name"]}" == "github-provider"));

        var run = await Lab.MustAsync(ProvisionWithGitHub);

        Assert.Contains("github-provider: adopted", run.Output);
        Assert.DoesNotContain("createGitHubProvider", run.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Provider_ThatOthersCreateAfterTheLookup_GetsTheSameAdvice()
    {
        await Lab.MustAsync(ProvisionWithGitHub);
        var foreignProvider = LiveResource("github-provider");
        foreignProvider.Inputs.Remove("tags");
        Lab.World.Do(() => Account.Remove(foreignProvider.Urn));
        EditResources(resources => resources.RemoveAll(resource => $"{resource!["name"]}" == foreignProvider.Name));

        var run = await Lab.RunAsync(PrintedAdvice.SplitArguments(ProvisionWithGitHub), new() { OnOutput = CreateDuringTheUpdate });

        Assert.Matches("(?s)AlreadyExists.*createGitHubProvider", run.Output);
        Assert.DoesNotMatch("delete it|add that tag", run.Output);

        void CreateDuringTheUpdate(string text)
        {
            if (text.Contains("updating")) Lab.World.Do(() => Account.Put(foreignProvider));
        }
    }

    private async Task<string> FailsAsync(string command, string expectedText)
    {
        var run = await Lab.RunAsync(command);
        Assert.True(!run.Succeeded && run.Output.Contains(expectedText), $"{command} was to fail with '{expectedText}':\n{run.Output}");
        return run.Output;
    }
}
