using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.LocalCloud.Ssm;
using Quorum.Scenarios.Base.Clients.Aws.Consistency;
using Quorum.Scenarios.Operations.Rollback;

namespace Quorum.Scenarios.Base.Cluster.Deployments;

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
    public async Task History_WhoseCopiesSsmShowsLate_IsNotCalledDamaged()
    {
        var expected = await OutputOfAsync("History");
        var stale = StaleSsm.Begin(Lab, StaleSsm.Lag);
        Lab.World.Do(() => ParametersOf(RecordName.History).ForEach(copy => stale.RecordChange(copy.Name, previousState: null)));

        Assert.Equal(expected, await OutputOfAsync("History"));
        Assert.NotEqual(0, stale.Count);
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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Commit_ThatRelease160Left_IsClearedAndNeverEndsARollback(bool isKilledBetweenTheWrites)
    {
        await Lab.MustAsync("Rollback");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var commit = Team.Head;
        Team.RewriteRecord(text => $$"""{"mirrored":["{{ShortHash.Of("")}}","{{ShortHash.Of(commit)}}"],{{text[1..]}}""");
        await context.Records.WriteAsync(RecordName.DeployedCommit, commit, Lab.Cancellation);

        await Lab.MustAsync("Status");
        await Lab.MustAsync("Plan");
        Assert.Equal(commit, await context.Records.ReadAsync(RecordName.DeployedCommit, Lab.Cancellation));

        Assert.Contains("the nodes were rolled back", await DeployAsync(() => Team.SetRetention(days: 390)));
        Assert.Equal("none", await context.Records.ReadAsync(RecordName.DeployedCommit, Lab.Cancellation));
        if (isKilledBetweenTheWrites) await RepeatTheFirstWriteWithoutTheSecondAsync();

        Assert.Contains("the nodes were rolled back", await DeployAsync());
        Assert.Contains("the nodes were rolled back", await DeployAsync(() => Team.SetRetention(days: 400)));
        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
        Assert.DoesNotContain("mirrored", await context.Records.ReadAsync(RecordName.Deployed, Lab.Cancellation));

        async Task RepeatTheFirstWriteWithoutTheSecondAsync()
        {
            var records = new DeploymentRecords(context.Records);
            var current = await records.ReadAsync(Lab.Cancellation);
            await records.WriteAsync(current with { Commit = commit }, current.Record, Lab.Cancellation);
            await context.Records.WriteAsync(RecordName.DeployedCommit, commit, Lab.Cancellation);
        }
    }

    /// <summary>Writes the history as release 1.4.0 does, which keeps only the fields that it knows.</summary>
    private async Task DropTheEntriesAsync()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var stored = await new DeploymentRecords(context.Records).ReadAsync(Lab.Cancellation);
        var current = new StoredHistory { Entries = stored.Record.History.Entries, Manifests = stored.Record.History.Manifests };
        var history = current.WithSummary() with { Entries = null };
        var pointer = await new HistoryStore(context.Records).WriteAsync(history, stored.Head.History, Lab.Cancellation);
        Team.RewriteRecord(_ => HistoryStore.TextOf(stored.Head with { History = pointer }));
    }

    private void CorruptParameter(string record)
    {
        var parameters = Lab.World.Get<ParameterStore>();
        foreach (var parameter in ParametersOf(record)) Lab.World.Do(() => parameters.Put(parameter with { Kept = parameter.Kept[1..] }));
    }

    private List<Parameter> ParametersOf(string record) =>
        [.. Lab.World.Get<ParameterStore>().All.Where(each => $"{each.Name}/".Contains($"{record}/"))];
}
