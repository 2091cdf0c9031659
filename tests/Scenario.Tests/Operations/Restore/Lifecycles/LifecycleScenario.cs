using System.Text.RegularExpressions;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>A scenario in which ILM runs. <see cref="EndToEnd.LifecycleEndToEnd"/> lists those that also run on real nodes.</summary>
public abstract class LifecycleScenario : LabScenario
{
    /// <summary>A version that has <c>index.lifecycle.skip</c>. The lab's default version lacks it.</summary>
    internal static Shape WithIlmSkipSupport => Shape.Deployed.With(("ElasticsearchVersion", Lab.DefaultVersion));

    internal Ilm Ilm => new(Lab);

    /// <summary>Runs the printed command that detaches a policy.</summary>
    internal Task DetachAsAdvisedAsync(LabRun run)
    {
        var advised = Regex.Match(run.Output, @"Curl \S*/_ilm/remove.* --curl-as elastic");
        Assert.True(advised.Success, run.Output);
        return Lab.MustAsync($"{advised.Value} --confirm {Lab.ClusterName}");
    }
}
