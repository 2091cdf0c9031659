using Quorum.Base.Running;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Scenarios.Pipeline.Plan.Guards;

/// <summary>Only a first deployment is refused for sharing its ECR repository. A cluster that has run keeps the repository.</summary>
public sealed class SharedRepositoryGuardTests : LabScenario
{
    [Theory]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(false, false, true)]
    public async Task Repository_WithAnotherClustersImage_IsRefusedOnlyWithoutATraceOfAnEarlierRun(
        bool hasServices, bool isBootstrapped, bool isRefused)
    {
        if (!hasServices) await Lab.MustAsync($"Destroy --confirm {Lab.ClusterName}");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var retention = new ImageRetention(context.Aws.Ecr, Lab.Settings.RepositoryName) { Cluster = "other" };
        await retention.KeepAsync((await retention.TaggedAsync(Lab.Cancellation))[0], "quorum-1", Lab.Cancellation);
        if (!isBootstrapped) await context.Aws.Ssm.DeleteParameterAsync(new() { Name = $"{Lab.Settings.ParameterPath}/bootstrapped" });

        var failure = await Record.ExceptionAsync(
            () => SharedRepository.RequireOwnAsync(new(context, new(), new Progress<StageProgress>(), Lab.Cancellation)));

        Assert.Equal(isRefused ? typeof(StageException) : null, failure?.GetType());
    }
}
