using System.Text.Json.Nodes;
using Quorum.LocalCloud.Apply;
using Quorum.Scenarios.Base.Stack.Company;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>Tests the Pulumi states that earlier releases left behind after a failed update.</summary>
[FromNothing]
public sealed class ReleasedRepairTests : CompanyScenario
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Tag_ThatARefreshSavedAsOurs_StaysWhileTheTeamsPreviousTagIsRemoved()
    {
        await Lab.MustAsync("ProvisionInfra");
        foreach (var resource in Account.Graph.Resources.ToList()) ChangeOutsideStack(resource, AddTheTeamsTag);
        ChangeOutsideStack(LiveResource("es-a1-data"), inputs => inputs["tags"]!["Backup"] = "daily");
        SaveLegacyRefreshedState();

        var run = await Lab.MustAsync("ProvisionInfra");

        Assert.Equal("daily", LiveResource("es-a1-data").Tags().GetValueOrDefault("Backup"));
        Assert.DoesNotContain("Owner", LiveResource("es-a1-data").Tags().Keys);
        Assert.Contains("tags added by others: kept", run.Output);

        static void AddTheTeamsTag(JsonObject inputs) => StackCase.SetTag(inputs, "Owner", "search");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Key_ThatARefreshDroppedFromTheState_IsAdoptedOnceItIsRescued()
    {
        Set("kmsKey", "own");
        await Lab.MustAsync("ProvisionInfra");
        ChangeOutsideStack(LiveResource("key"), inputs => inputs[LookupArea.KeyStateInput] = "PendingDeletion");
        SaveLegacyRefreshedState(omittedResource: "key");

        Assert.Contains("aws kms cancel-key-deletion", (await Lab.RunAsync("ProvisionInfra")).Output);
        ChangeOutsideStack(LiveResource("key"), inputs => inputs.Remove(LookupArea.KeyStateInput));
        var advice = PrintedAdvice.First((await Lab.RunAsync("ProvisionInfra --dry-run")).Output)!;

        Assert.Contains("key: adopted", (await Lab.MustAsync(advice.Commands[0])).Output);
        Assert.Single(Account.Graph.OfType(ResourceTypes.KmsKey));
        Assert.Contains("nothing to change", (await Lab.MustAsync("ProvisionInfra")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Volume_ThatWasAdoptedAndStayedMarkedForDeletion_Stays()
    {
        await Lab.MustAsync("ProvisionInfra");
        EditResources(resources =>
        {
            var duplicate = FindByName(resources, "es-a1-data").DeepClone();
            duplicate["isSuperseded"] = true;
            resources.Add(duplicate);
        });

        Assert.DoesNotContain("would delete", (await Lab.MustAsync("ProvisionInfra --dry-run")).Output);
        Assert.DoesNotContain("will delete", (await Lab.MustAsync("ProvisionInfra --allow es-a1-data")).Output);
        Assert.Contains("nothing to change", (await Lab.MustAsync("ProvisionInfra")).Output);
    }

    [Theory]
    [InlineData("ProvisionInfra")]
    [InlineData(StackChange.Destroy)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Role_ThatExistsButStayedPendingReplacement_IsAdopted(string command)
    {
        await Lab.MustAsync("ProvisionInfra");
        EditResources(resources => FindByName(resources, "role-task")["isPendingReplacement"] = true);

        Assert.Contains("role-task: adopted", (await Lab.MustAsync(command)).Output);
    }

    [Fact]
    public async Task Key_ThatAFailedUpdateSavedOnlyInTheOutputs_DoesNotBlockTheRevert()
    {
        await Lab.MustAsync("ProvisionInfra");
        EditState(state => state["outputs"]!["kmsKeyArn"] = Rules.Key);

        await Lab.MustAsync("ProvisionInfra");
    }

    private static JsonNode FindByName(JsonArray resources, string name) => resources.Single(resource => $"{resource!["name"]}" == name)!;

    private void SaveLegacyRefreshedState(string? omittedResource = null)
    {
        var file = Path.Combine(Lab.Copy.LocalFolder, "applied-graph.json");
        var state = JsonNode.Parse(File.ReadAllText(file))!;
        state["outputs"]!["quorumRelease"] = "1.3.0";

        var resources = state["resources"]!.AsArray();
        resources.RemoveAll(resource => $"{resource!["name"]}" == omittedResource);
        foreach (var resource in resources.Where(each => (bool)each!["custom"]!))
            resource!["inputs"] = Account.Find($"{resource["urn"]}")!.Inputs.DeepClone();

        File.WriteAllText(file, state.ToJsonString());
    }
}
