using System.Text.Json.Nodes;
using Quorum.Scenarios.Features.Snapshots;
using Quorum.Scenarios.Operations.Moving;
using Quorum.Scenarios.Operations.Restore;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>
/// Follows the pages that deploy a cluster before they bring its data. A scheduled snapshot saves the empty declared index in between.
/// </summary>
public sealed class RecoveryTests : IndexScenario
{
    internal override Shape Shape => Shape.Deployed.With(("InfraOptions", BackedUpCluster.Options))
        .Then("declared index", DeclareAndFillAsync);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task LostRegion_GetsItsDeclaredIndexBack(bool wasRebuilt)
    {
        if (wasRebuilt) await Lab.MustAsync(await ChangeTypeAsync(Lab));
        var documents = await SearchAsync();
        await Lab.AdvanceTimeAsync(BackedUpCluster.Interval);
        await Lab.MustAsync("LocalDown");
        Directory.Move(Lab.Settings.LocalFolder, Lab.PathOf(".nuke/temp/lost"));
        var page = new Page("docs/runbooks/region-lost.md");
        Lab.EditAsShownOn(page);
        foreach (var command in (string[])["Bootstrap", "ProvisionInfra", "Verify", "Deploy"])
            await Lab.MustAsync(page.Take($"./build.sh {command} --profile prod"));
        await TakeScheduledSnapshotAsync();

        var listed = await Lab.RunAsync(page.Take("./build.sh RestoreData --profile prod --restore-from backup"));
        await Lab.RunPrintedAsync(listed, "eu-central-1");

        await RequireRecoveredAsync(documents);
    }

    [Fact]
    public async Task ClusterThatIsFormedAnew_RestoresTheSnapshotWithTheDocuments()
    {
        var documents = await SearchAsync();
        await FormAnewAsync();

        await Lab.MustAsync($"RestoreData --confirm {Lab.ClusterName}");

        await RequireRecoveredAsync(documents);
    }

    [Fact]
    public async Task Index_ThatWasWrittenTo_IsNotReplaced_EvenIfItIsEmptyAgain()
    {
        await FormAnewAsync();
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/new", "{}");
        await Lab.SendAsync("DELETE", $"/{Alias}/_doc/new");
        var uuid = await SettingAsync(First, "index.uuid");

        await MustFailAsync($"RestoreData --restore-indices {First} --confirm {Lab.ClusterName}", First);

        Assert.Equal(uuid, await SettingAsync(First, "index.uuid"));
    }

    [Fact]
    public async Task Write_BetweenThePlanAndTheBlock_StopsTheRestore_AndStays()
    {
        await FormAnewAsync();
        var runner = new Runner { WriteLatency = TimeSpan.FromSeconds(1) };
        var isPlanned = false;
        LabRun? restore = null;
        var hooks = new RunHooks { OnOutput = text => isPlanned |= text.Contains("which nobody has written to", StringComparison.Ordinal) };

        var running = runner.RunAsync(async () => restore = await Lab.RunAsync(["RestoreData", "--confirm", Lab.ClusterName], hooks));
        while (!isPlanned && !running.IsCompleted) await Lab.Clock.Delay(TimeSpan.FromMilliseconds(50), Lab.Cancellation);
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/new", "{}");
        await running;

        AssertSays(restore!, $"a client has just written to {First}");
        await RequireUsableAsync(["new v1"]);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Staging_GetsProdsDeclaredIndexAgainAndAgain()
    {
        const string prod = $"--profile {Lab.DefaultProfile}";
        var page = new Page("docs/guides/refresh-staging.md");
        var refresh = page.Take(page.Commands[^1]).Select(word => word.Replace("quorum-prod", Lab.ClusterName)).ToArray();
        var documents = await SearchAsync();
        await Lab.MustAsync("Snapshot");
        const string options = $"snapshotInterval=30m;restoreFrom={Lab.ClusterName}-snapshots-123456789012-eu-central-1";
        Lab.AddProfile("copy", ("ClusterName", "quorum-staging"), ("InfraOptions", options));
        await Lab.MustAsync("Deploy --profile copy");
        await TakeScheduledSnapshotAsync();

        await Lab.MustAsync(refresh);
        await RequireRecoveredAsync(documents);

        await Lab.MustAsync($"Status {prod}");
        await Lab.MustAsync(await ChangeTypeAsync(Lab));
        documents = await SearchAsync();
        await Lab.MustAsync([.. refresh, "--profile", "copy"]);
        await RequireRecoveredAsync(documents);
        Assert.Equal(Second, await HolderAsync());
    }

    [Theory]
    [InlineData(Alias, true)]
    [InlineData(First, true)]
    [InlineData("catalogue_v7", true)]
    [InlineData("catalogue_v7", false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Move_ReplacesTheEmptyIndex_AndDeployLeavesItAloneBetweenTheRounds(string index, bool hasAddress)
    {
        await FormAnewAsync();
        await using var old = await OldLab.StartNextToAsync(Lab);
        var definition = JsonNode.Parse(File.ReadAllText(Lab.PathOf(FilePath)))!.AsObject();
        if (index != Alias) definition["aliases"] = new JsonObject { [Alias] = new JsonObject() };
        await old.Client.SendAsync("PUT", $"/{index}", definition);
        var move = $"MoveIn --move-from {await old.AddRepositoryAsync("backups")}";
        if (hasAddress) move += $" --move-old-cluster {old.Address}";

        await MoveAsync("1", "");
        await Lab.MustAsync("Deploy");
        Assert.DoesNotContain($"index {Alias}", (await Lab.RunAsync("Status")).Output);
        await MoveAsync("2", "--move-last");

        await RequireRecoveredAsync(["1 v1", "2 v1"]);
        Assert.Equal(index, await HolderAsync());

        async Task MoveAsync(string round, string options)
        {
            await old.Client.SendAsync("PUT", $"/{Alias}/_doc/{round}", "{}");
            await old.Client.UntilGreenAsync();
            await old.SnapshotAsync("backups", $"round-{round}");
            var arguments = PrintedAdvice.SplitArguments($"{move} --move-snapshot round-{round} {options}");
            var run = await Lab.RunAsync(arguments, old.CredentialHooks);
            Assert.True(run.Succeeded, run.Output);
        }
    }

    private async Task FormAnewAsync()
    {
        await Lab.MustAsync("Snapshot");
        await Lab.MustAsync($"Destroy --confirm {Lab.ClusterName} --delete-data es-a1-data+es-b1-data+es-c1-data");
        await Lab.MustAsync("Deploy");
        await TakeScheduledSnapshotAsync();
    }

    private async Task TakeScheduledSnapshotAsync()
    {
        Assert.Empty(await SearchAsync());
        var earlier = await Lab.SnapshotNamesAsync(BackedUpCluster.OwnRepository);
        await Lab.AdvanceTimeAsync(BackedUpCluster.Interval);
        Assert.NotEmpty((await Lab.SnapshotNamesAsync(BackedUpCluster.OwnRepository)).Except(earlier));
    }

    private async Task RequireRecoveredAsync(string[] documents)
    {
        await RequireUsableAsync(documents);
        await Lab.MustAsync("Deploy");
        Assert.Equal(documents, await SearchAsync());
    }
}
