using System.Text.Json;
using Infra.Tests.Automation;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Ssm;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Base.Stack;

[FromNothing(slotsPerZone: 2)]
public sealed class EmbeddedEngineTests : LabScenario
{
    /// <summary>Each step's number refers to a recorded run of real Pulumi. The step must fail if and only if that run failed.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Engine_InTheRecordedLifeOfAStack_RespondsAsPulumiDid()
    {
        await Lab.MustAsync("LocalUp");
        using var engine = new StackAccess(Lab.Clock, null).EngineOf(Lab.Settings, canWrite: true, Lab.SilentProgress);
        await engine.ConfigureAsync(Lab.Settings.Infra, default);
        var refused = Lab.World.Get<Provider>().RefusedResources;
        var state = StackState.Missing;

        await StepAsync(1, () => new Runner(diesAtWrite: 5, lastWriteArrives: true).RunAsync(() => engine.ApplyAsync(false, default)));
        await StepAsync(2, () => engine.RefreshAsync(null, default));
        await StepAsync(3, engine.UnlockAsync);
        await StepAsync(4, () => engine.RefreshAsync(null, default));
        await StepAsync(6, () => engine.EditStateAsync(new() { Adopted = [.. state.PendingCreates] }, default));
        await StepAsync(7, () => engine.RefreshAsync(null, default));
        await StepAsync(8, () => engine.ApplyAsync(false, default), failingResource: "es-b1-group");
        await StepAsync(9, () => engine.ApplyAsync(false, default));
        await StepAsync(10, async () => Assert.True((await engine.PreviewAsync(true, default)).IsEmpty));

        var provider = Lab.World.Get<Provider>();
        Lab.World.Do(() => provider.Remove(Lab.World.Get<ResourceStore>().Graph.Resources.Single(each => each.Name == "es-a1-data")));
        StackPlan planAfterLoss = null!;
        await StepAsync(21, async () => planAfterLoss = await engine.PreviewAsync(true, default));
        Assert.Equal(
            Recorded.Steps(21, "resOutputsEvent").Where(step => !step.EndsWith("old+new")),
            [$"refresh {planAfterLoss.MissingResources.Single().Name} old", $"create {planAfterLoss.Creates.Single().Name} new"]);
        Assert.Equal((1, 0), (planAfterLoss.Steps.Count, planAfterLoss.BlockedSteps.Count));

        await engine.EditStateAsync(new() { ToForget = [state.Graph.Named("smoke-document")!.Urn] }, default);
        var failure = await Assert.ThrowsAsync<RefusedCallException>(() => engine.ApplyAsync(false, default));
        await StepAsync(22, () => Task.FromException(failure));
        Assert.Equal(Recorded.Steps(22, "resOpFailedEvent"), failure.FailedCreates.Select(create => $"create {create.Name} new"));
        Assert.Empty(state.Pending);
        await engine.EditStateAsync(new() { Adopted = failure.FailedCreates }, default);
        await StepAsync(9, () => engine.ApplyAsync(true, default));

        var plan = DestroyPlan.Of(state.Graph, []);
        var protectedUrns = plan.Deleted.Where(urn => state.Graph.ByUrn(urn)!.Protect).ToList();
        await StepAsync(12, () => engine.DestroyAsync([], default));
        foreach (var urn in protectedUrns) await StepAsync(13, () => engine.UnprotectAsync(urn, default));
        await StepAsync(20, async () => Assert.True(await engine.PreviewAsync(true, default) is { Steps: [], ChangesState: true }));
        await StepAsync(14, () => engine.DestroyAsync([.. plan.Kept, "es-a9-data"], default));
        await StepAsync(15, () => engine.DestroyAsync(plan.Kept, default), failingResource: "vpc");
        await StepAsync(16, () => engine.UnprotectAsync(protectedUrns.Single(urn => urn.EndsWith("dns-zone")), default));
        await StepAsync(17, () => engine.DestroyAsync(plan.Kept, default));

        StackChange.AddSnapshot(Lab);
        foreach (var urn in plan.Kept) await engine.UnprotectAsync(urn, default);
        await StepAsync(19, () => engine.DestroyAsync([], default));
        Assert.Equal("snapshot-bucket", state.Graph.Resources.Single(each => each.Type.StartsWith("aws:s3")).Name);

        async Task StepAsync(int recording, Func<Task> command, string failingResource = "")
        {
            refused.Add(failingResource);
            var exit = await Record.ExceptionAsync(command) switch { null => "0", StackException => "1", var other => $"{other}" };
            refused.Clear();
            state = await engine.ReadAsync(default);

            Assert.Equal((recording, Recorded.Text(recording, "exit").Trim()), (recording, exit));
            if (Recorded.Text(recording, "state") is [_, ..] recordedState)
                Assert.Equal((recording, Summarize(PulumiExport.Read(JsonElement.Parse(recordedState)))), (recording, Summarize(state)));
        }

        static string Summarize(StackState state) =>
            $"pending: {state.Pending.Count > 0}, outputs: {StackSlots.SavedOutputs(state.Graph) is not null}";
    }

    [Fact]
    public async Task Stage_FirstTimeAndAfterAGrowth_GivesTypedOutputsAndCounts()
    {
        await Lab.MustAsync("LocalUp");
        var stage = new ProvisionStage(Lab.Clock);
        var notProvisionedError = await Assert.ThrowsAsync<StageException>(() => stage.ReadOutputsAsync(Lab.Settings, default));
        Assert.Equal("./build.sh ProvisionInfra", notProvisionedError.Remedy.ToString());

        await Lab.SetZonesAvailableAsync(isAvailable: false, "c");
        var (outcome, outputs, _) = await RunAsync();
        Assert.Equal(StageResult.Changed, outcome.Result);
        Assert.Equal(["es-a1", "es-a2", "es-b1", "es-b2", "es-c1", "es-c2"], outputs.Slots.Select(slot => slot.Name));
        Assert.Equal(["es-a1", "es-b1", "es-c1"], outputs.MasterEligible.Select(slot => slot.Name));
        Assert.Equal(("es-a1.quorum-test.internal", "/quorum/quorum-test"), (outputs.Slots[0].HostName, outputs.ParameterPath));
        Assert.Equal("arn:aws:iam::000000000000:role/quorum-test-eu-central-1-execution", outputs.ExecutionRoleArn);
        Assert.Contains(outcome.Facts, fact => fact is ("kept on record only", not "0"));

        // Reading the outputs changes nothing, so the instances stay missing until ProvisionInfra runs.
        await Lab.SetZonesAvailableAsync(isAvailable: true, "c");
        var missingInstanceError = await Assert.ThrowsAsync<StageException>(() => stage.ReadOutputsAsync(Lab.Settings, default));
        Assert.Contains("has no instance of es-c1", missingInstanceError.Message);
        await RunAsync();
        Assert.EndsWith(".12", (await stage.ReadOutputsAsync(Lab.Settings, default)).Slots[1].Address);

        // Each of the three new slots adds a volume, a launch template, an Auto Scaling group and eleven alarms.
        Lab.Set("SlotsPerZone", "3");
        var facts = (await RunAsync()).Outcome.Facts.ToDictionary();
        Assert.Equal(("42", "0"), (facts["added"], facts["changed"]));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Stage_SameSettingsAgain_UsesTheCachedGraphAndRepairsOnlyDrift()
    {
        await Lab.MustAsync("ProvisionInfra");
        var runner = new Runner();
        await runner.RunAsync(async () => Assert.Equal(StageResult.Unchanged, (await RunAsync()).Outcome.Result));
        Assert.Empty(runner.Writes);

        Lab.World.Do(() => Lab.World.Get<ParameterStore>().Delete("/quorum/quorum-test/initial-masters"));
        Assert.Equal("parameter-initial-masters", (await RunAsync()).Changes.Single().Name);

        // An extra line break shows whether the cached graph was reused. A manually edited graph file is exported again instead.
        var exported = AppliedGraph.Read(Lab.Settings)!;
        var file = Path.Combine(Lab.Copy.LocalFolder, "applied-graph.json");
        File.AppendAllText(file, "\n");
        await RunAsync();
        Assert.Equal(exported.Json, File.ReadAllText(file));
        AppliedGraph.Save(Lab.Settings, exported with { Json = $"{exported.Json}\n" });
        await RunAsync();
        Assert.EndsWith("\n\n", File.ReadAllText(file));
    }

    private Task<ProvisionResult> RunAsync() => new ProvisionStage(Lab.Clock).RunAsync(Lab.Settings, Lab.SilentProgress, default);
}
