using System.Text.Json.Nodes;
using Quorum.LocalCloud.Apply;
using static Quorum.Scenarios.Base.Stack.StackChange;

namespace Quorum.Scenarios.Base.Stack;

// Scenarios in which the account's policies and tools interfere, or a replacement is left unfinished.
public abstract partial class StackFailureScenarios
{
    private const string ProvisionWithOwnKey = $"{Provision} --infra-options kmsKey=own";

    [Fact]
    public async Task Provider_ThatMayNeitherBeCreatedNorRead_IsForgottenAsAdvised()
    {
        using var engine = await BeginAsync();
        await Lab.MustAsync(Provision);
        using var http = Client();
        await http.PutAsync($"denied-types/{GraphRoles.ProviderType}", null);
        await FailsAsync($"{Provision} --infra-options {GitHubOption}", "iam:CreateOpenIdConnectProvider");

        var blocked = await FailsAsync(Provision, "--allow forget-");
        var run = await Lab.MustAsync(PrintedAdvice.AllCommands(blocked.Output).Last(words => words.Contains("--allow")));

        Assert.Contains("may exist in AWS", run.Output);
        await Lab.MustAsync(DestroyAll);
        Assert.Empty(await NamesAsync());
    }

    [Theory]
    [InlineData("yes")]
    [InlineData("no")]
    public async Task Tag_AddedWhileAVolumeIsCreated_Stays(string refresh)
    {
        using var engine = await BeginAsync();
        using var http = Client();
        await http.PutAsync("tagged-at-creation/es-a1-data", null);
        await Lab.MustAsync(Provision);

        var run = await Lab.MustAsync($"{Provision} --infra-options refresh={refresh}");

        Assert.NotNull((await ResourceAsync("es-a1-data"))["Inputs"]!["tags"]![Provider.CompanyToolTag]);
        Assert.Contains("tags added by others: kept", run.Output);
        Assert.DoesNotMatch(@"\d (updated|changed)", run.Output);
    }

    [Fact]
    public async Task Key_ScheduledForDeletionWhileSomebodyAddsATag_StopsThatRun()
    {
        using var engine = await BeginAsync();
        await Lab.MustAsync(ProvisionWithOwnKey);
        await ChangeByHandAsync("es-a1-data", inputs => inputs["tags"]!["Backup"] = "daily");
        await ChangeByHandAsync("key", inputs => inputs[LookupArea.KeyStateInput] = "PendingDeletion");

        await FailsAsync($"{ProvisionWithOwnKey} --dry-run", "aws kms cancel-key-deletion");
        await FailsAsync(ProvisionWithOwnKey, "aws kms cancel-key-deletion");
    }

    [Fact]
    public async Task Role_ThatWasDeletedForItsReplacementAndExistsAgain_IsAdopted()
    {
        using var engine = await BeginAsync();
        await Lab.MustAsync(Provision);
        var role = await ResourceAsync("role-task");
        await ChangeByHandAsync("role-task", inputs => inputs["path"] = "/former/");
        using var http = Client();
        await http.PutAsync("lost-creates/role-task", null);

        Assert.Contains("role-task: adopted", (await Lab.MustAsync(Provision)).Output);
        Assert.True(JsonNode.DeepEquals(role["Inputs"], (await ResourceAsync("role-task"))["Inputs"]));
        Assert.Contains("nothing to change", (await Lab.MustAsync(Provision)).Output);
    }

    [Fact]
    public async Task Volumes_WhoseReplacementFailsAndIsReverted_AreAdoptedAndStay()
    {
        const string revert = $"{Provision} --allow key+key-alias";
        using var engine = await BeginAsync();
        await Lab.MustAsync(Provision);
        var before = await NamesAsync();
        await FailsAsync(ReplaceVolumes, "VolumeInUse");
        var refusal = await Lab.RunAsync(revert);

        var newVolumes = (await ResourcesAsync()).Where(each => $"{each["Name"]}".EndsWith("-data")).TakeLast(3).ToList();
        foreach (var volume in newVolumes) await SendAsync("delete", volume);
        var planned = await Lab.RunAsync($"{revert} --dry-run");
        var run = await Lab.MustAsync(revert);

        Assert.All(newVolumes, volume => Assert.Contains($"aws ec2 delete-volume --volume-id {volume["Id"]}", refusal.Output));
        Assert.Contains("would adopt: Volume es-a1-data, es-b1-data, es-c1-data", planned.Output);
        Assert.Contains("es-a1-data: adopted", run.Output);
        Assert.Equal(before, await NamesAsync());
        Assert.Contains("nothing to change", (await Lab.MustAsync(Provision)).Output);
    }
}
