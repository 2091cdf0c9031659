using Quorum.Scenarios.Operations.Rollback;

namespace Quorum.Scenarios.Features.History;

/// <summary>Tests what the history says about a deployment that meets a colleague's Pulumi lock.</summary>
[Trait(Tier.Name, Tier.EveryCommit)]
public sealed class LockedStackTests : IncidentScenario
{
    private const string GrowVolumes = "Deploy --volume-size 120";

    private string LockFile => Path.Combine(Lab.Copy.LocalFolder, "stack.lock");

    [Fact]
    public async Task Push_AfterADeploymentThatTheLockStopped_HasNothingToUndo()
    {
        await FailAtTheLockAsync();

        var (history, status) = (await OutputOfAsync("History"), await OutputOfAsync("Status"));
        await DeployAsync();

        Assert.Contains("not applied: VolumeSize", history);
        Assert.DoesNotContain("possibly applied", history);
        Assert.DoesNotContain("uncommitted", status);
    }

    [Fact]
    public async Task Push_AfterAnInterruptedUpdateWhoseRetryTheLockStopped_IsStillRefused()
    {
        await Lab.WhileRefusingAsync("es-c1-data", () => Lab.RunAsync(GrowVolumes));
        await FailAtTheLockAsync();

        var push = await PushAsync();

        Assert.False(push.Succeeded, push.Output);
        Assert.Contains("VolumeSize 120", push.Output);
    }

    private async Task FailAtTheLockAsync()
    {
        Lab.Copy.Write(LockFile, $"created by ops@desk (pid 7) at {Lab.Clock.Now.UtcDateTime:s}Z");
        Assert.Contains("is locked by ops@desk", (await Lab.FailureOfAsync(GrowVolumes)).Summary);
        File.Delete(LockFile);
    }
}
