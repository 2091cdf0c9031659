using Quorum.Clients.Changes;
using Quorum.Cluster.Deployments;
using Quorum.LocalCloud.Ssm;
using Quorum.Pipeline;

namespace Quorum.Scenarios.Histories.Incidents;

public sealed class DamagedHistoryTests : IncidentScenario
{
    private const string CopyA = RecordName.History + "/a", CopyB = RecordName.History + "/b";

    [Theory]
    [InlineData(RecordName.Deployed)]
    [InlineData(RecordName.History)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Damage_BeforeAndAfterARollback_NeitherBlocksNorEndsIt(string record)
    {
        CorruptParameter(record);
        await Lab.MustAsync("Rollback");
        CorruptParameter(record);

        Assert.Contains("the nodes were rolled back", await DeployAsync());

        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
        Assert.DoesNotContain("damaged", await DeployAsync(() => Lab.RemoveNodeSetting($"{Aspect.Recovery}")));
        Assert.DoesNotContain("rolled back from", await OutputOfAsync("Status"));
    }

    [Theory]
    [InlineData(CopyA)]
    [InlineData(CopyB)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Damage_OfOneCopyAfterARestart_DoesNotBlockRollback(string copy)
    {
        await Lab.MustAsync("Restart --slot-to-restart es-a1");
        CorruptParameter(copy);

        await Lab.MustAsync("Rollback");

        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
        Assert.Contains("rollback of deployment 4", await OutputOfAsync("History"));
    }

    [Fact]
    public async Task List_ThatRelease140HasRewritten_IsRebuiltBeforeAndAfterARollback()
    {
        var badCommit = Team.Head[..8];
        await DeployAsync(() => Team.SetRetention(days: 1));
        await DropTheEntriesAsync();

        var rollback = await OutputOfAsync($"Rollback {Confirm}");
        await DropTheEntriesAsync();

        Assert.Matches(@"(?s)\n4 .*cannot undo these later deployments:\n5 .*did not undo[^\n]*policy shop", rollback);
        Assert.Contains($"rolled back from commit {badCommit}", await DeployAsync());
        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
        Assert.Matches("deployed: .*policy shop", await OutputOfAsync("Status"));
    }

    /// <summary>Writes the history as release 1.4.0 does, which keeps only the fields that it knows.</summary>
    private async Task DropTheEntriesAsync()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var stored = await new DeploymentRecords(context.Records).ReadAsync(Lab.Cancellation);
        var history = StoredHistory.Of(stored.Record, writes: 0) with { Entries = null };
        var pointer = await new HistoryStore(context.Records).WriteAsync(history, stored.Legacy.History, Lab.Cancellation);
        Team.RewriteRecord(_ => HistoryStore.TextOf(stored.Legacy with { History = pointer }));
    }

    private void CorruptParameter(string record)
    {
        var parameters = Lab.World.Get<ParameterStore>();
        foreach (var parameter in parameters.All.Where(each => $"{each.Name}/".Contains($"{record}/")).ToList())
            Lab.World.Do(() => parameters.Put(parameter with { Kept = parameter.Kept[1..] }));
    }
}
