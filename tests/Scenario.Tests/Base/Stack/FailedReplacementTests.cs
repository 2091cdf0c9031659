using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Resources;
using Quorum.Scenarios.Base.Stack.Company;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>An update has created new volumes, and could not delete the old ones because they are attached.</summary>
[FromNothing]
public sealed class FailedReplacementTests : CompanyScenario
{
    private List<string> VolumeIds => [.. Lab.World.Get<Inventory>().Volumes.Select(volume => volume.Id).Order()];

    [Fact]
    public async Task OldVolumes_OnceDetached_AreDeletedOnlyIfAllAreNamed()
    {
        var oldVolumeIds = await FailToReplaceAsync();
        var newVolumeIds = VolumeIds.Except(oldVolumeIds).ToList();
        await Lab.MustAsync(StackChange.Destroy);

        var refused = await Lab.RunAsync(StackChange.ReplaceVolumes.Replace("+es-b1-data", ""));
        Assert.Contains("es-b1-data", Assert.Single(refused.Output.Split('\n'), line => line.Contains("was to be replaced by")));
        Assert.Equal(6, VolumeIds.Count);

        await Lab.MustAsync(StackChange.ReplaceVolumes);
        Assert.Equal(newVolumeIds, VolumeIds);
        Assert.Contains("nothing to change", (await Lab.MustAsync(StackChange.ReplaceVolumes)).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Destroy_AfterTheNewVolumesWereDeleted_KeepsTheOldOnesForTheNextDeployment()
    {
        var oldVolumeIds = await FailToReplaceAsync();
        var provider = Lab.World.Get<Provider>();
        Lab.World.Do(() => Account.Graph.Resources.Where(provider.Successors.Contains).ToList().ForEach(provider.Delete));

        await Lab.MustAsync(StackChange.Destroy);
        await Lab.MustAsync("ProvisionInfra --allow key");

        Assert.Equal(oldVolumeIds, VolumeIds);
    }

    /// <returns>The ids of the old volumes.</returns>
    private async Task<List<string>> FailToReplaceAsync()
    {
        await Lab.MustAsync("ProvisionInfra");
        var oldVolumeIds = VolumeIds;
        Assert.Contains("VolumeInUse", (await Lab.RunAsync(StackChange.ReplaceVolumes)).Output);
        return oldVolumeIds;
    }
}
