using Quorum.Base.Cluster.Security;
using Quorum.LocalCloud.Ssm;
using Quorum.Operations.Rotation;
using Quorum.Scenarios.Base.Clients.Aws.Consistency;
using Quorum.Scenarios.Features.Certificates;

namespace Quorum.Scenarios.Operations.Rotation;

/// <summary>A rotation drops the old CA only when ECS shows that no slot needs it.</summary>
public sealed class RotationGuardTests : LabScenario
{
    private const string TlsStateSuffix = "/tls/state", SecondRollMessage = "roll 2 of 3";

    private ParameterStore Parameters => Lab.World.Get<ParameterStore>();

    private int TrustedCaCount => ClusterCertificates.CaNames(Parameters.Value($"{Lab.Settings.ParameterPath}/ca-certificate")!).Count;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RotateSecrets_WhileSsmReturnsTheFormerStep_SkipsNoRoll()
    {
        StaleSsm.Begin(Lab, StaleSsm.Lag, nameSuffix: TlsStateSuffix);

        var run = await Lab.MustAsync("RotateSecrets");

        Assert.DoesNotContain("once more", run.Output);
        await AssertThreeRollsAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RotateSecrets_WhoseSecondRollChangesNothing_RepeatsIt()
    {
        var run = await RotateWithStaleStateAsync(1);

        Assert.True(run.Succeeded, run.Output);
        Assert.Contains("once more", run.Output);
        await AssertThreeRollsAsync();
    }

    [Fact]
    public async Task RotateSecrets_WhoseRepeatedRollChangesNothing_HaltsAndKeepsTheOldCa()
    {
        var run = await RotateWithStaleStateAsync(2);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("ECS still shows the previous certificates or CAs for es-a1, es-b1, es-c1", run.Output);
        Assert.Equal(2, TrustedCaCount);

        await Lab.MustAsync(PrintedAdvice.First(run.Output)!.Commands[^1]);
        await AssertThreeRollsAsync();
    }

    [Fact]
    public Task Slot_WhoseServiceOrTaskOrTrustAloneDiffers_IsBehind() => Lab.OnClusterAsync(async cluster =>
    {
        var currentState = TlsState.First;
        var next = currentState with { Certificates = 2, Step = RotationStep.Certificates };
        Assert.Empty(await OutdatedSlotsAsync(currentState));
        Assert.Equal(ClusterCertificates.Slots, await OutdatedSlotsAsync(currentState with { Trust = 2 }));

        var revisions = await cluster.Site.WithPresentCertificatesAsync(next, Lab.Cancellation);
        await cluster.Context.Aws.Ecs.UpdateServiceAsync(
            new() { Cluster = Lab.ClusterName, Service = "es-b1", TaskDefinition = revisions["es-b1"] }, Lab.Cancellation);

        Assert.Equal(["es-b1"], await OutdatedSlotsAsync(currentState));
        Assert.Contains("es-b1", await OutdatedSlotsAsync(next));
        return true;

        Task<List<string>> OutdatedSlotsAsync(TlsState state) => new CertificatesInEcs(cluster).OutdatedSlotsAsync(state, Lab.Cancellation);
    });

    private async Task AssertThreeRollsAsync()
    {
        Assert.Equal(1, TrustedCaCount);
        Assert.All(Lab.Revisions(await Lab.TasksAsync()), revision => Assert.EndsWith(":4", revision));
        await Lab.MustAsync("Smoke");
    }

    /// <summary>Writes the previous step back while the second roll determines its goal, so that the roll finds nothing to do.</summary>
    private Task<LabRun> RotateWithStaleStateAsync(int staleRollCount)
    {
        var name = Lab.Settings.ParameterPath + TlsStateSuffix;
        Parameter? correctState = null;
        return Lab.RunAsync(["RotateSecrets"], new() { OnOutput = text => Lab.World.Do(() => WriteStaleState(text)) });

        void WriteStaleState(string text)
        {
            if (string.IsNullOrWhiteSpace(text)) return;
            if (correctState is not null) Parameters.Put(correctState);

            correctState = text.Contains(SecondRollMessage) && staleRollCount-- > 0 ? Parameters.Find(name) : null;
            if (correctState is not null) Parameters.Put(Parameters.Find(name, correctState.Version - 1)!);
        }
    }
}
