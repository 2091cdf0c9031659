using Quorum.Base.Clients.Changes;
using Quorum.LocalCloud.Ssm;
using Quorum.Scenarios.Base.Clients.Aws.Consistency;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>The record of the declared indices is damaged only if its parameters still disagree after SSM has caught up.</summary>
public sealed class IndexStoreTests : IndexScenario
{
    [Fact]
    public async Task Record_WhoseCopySsmShowsLate_IsReadByTheNextDeployment()
    {
        var stale = StaleSsm.Begin(Lab, StaleSsm.Lag);
        Lab.World.Do(() => Copies().ForEach(copy => stale.RecordChange(copy.Name, previousState: null)));

        await Lab.MustAsync("Deploy");

        Assert.NotEqual(0, stale.Count);
    }

    [Fact]
    public async Task Record_ThatStaysDamaged_StopsADeploymentBeforeItCreatesTheIndexAgain()
    {
        await Lab.SendAsync("DELETE", $"/{First}");
        Lab.World.Do(() => Copies().ForEach(copy => Lab.World.Get<ParameterStore>().Put(copy with { Kept = copy.Kept[1..] })));

        await MustFailAsync("Deploy", $"{RecordName.Indices} is damaged");

        Assert.Empty(await VersionsAsync());
    }

    private List<Parameter> Copies() =>
        [.. Lab.World.Get<ParameterStore>().All.Where(each => each.Name.Contains($"{RecordName.Indices}/", StringComparison.Ordinal))];
}
