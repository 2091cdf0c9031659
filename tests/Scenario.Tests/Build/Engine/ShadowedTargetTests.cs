using Nuke.Common.Execution;
using Quorum.Build;
using Quorum.Build.Engine;
using Quorum.Foundation;
using Target = Nuke.Common.Target;

namespace Quorum.Scenarios.Build.Engine;

public sealed class ShadowedTargetTests
{
    private interface IOurs
    {
        Target Export => _ => _;

        Target Announce => _ => _;

        string Update => "not a target";
    }

    [Fact]
    public void Plan_IsRefusedOnlyIfQuorumsTargetWouldReplaceATeamsTarget()
    {
        ExecutableTarget[] harmless = [new() { Name = nameof(IOurs.Announce) }, new() { Name = nameof(IOurs.Update) }];
        ExecutableTarget shadowed = new() { Name = nameof(IOurs.Export) };

        var refusal = Assert.Throws<StageException>(() => OwnTargets.RefuseShadowedTargets(typeof(OurBuild), [.. harmless, shadowed]));

        Assert.Contains("a target named Export", refusal.Message);
    }

    private abstract class OurBuild : QuorumBuild, IOurs;
}
