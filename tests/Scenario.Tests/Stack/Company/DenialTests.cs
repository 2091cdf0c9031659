using System.Text.Json.Nodes;
using Quorum.LocalCloud.Apply;

namespace Quorum.Scenarios.Stack.Company;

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
