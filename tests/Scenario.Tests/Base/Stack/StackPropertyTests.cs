using Quorum.Base.Clients.Changes;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Ssm;
using Quorum.Models.Kernel;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>Runs <see cref="StackCase"/> on a sample of failure points, which the random seed selects.</summary>
public sealed class StackPropertyTests
{
    private const int PointsInASample = 6, MaxFailuresShown = 3, PairsOfEachKind = 8;

    public static TheoryData<string> Changes => [.. StackChange.All.Select(change => change.Name)];

    [Theory]
    [MemberData(nameof(Changes))]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "30")]
    public Task Change_BrokenAtEachResource_IsFinishedByThePrintedCommand(string change) => RunAsync(change, int.MaxValue);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Change_BrokenAtSomeResources_IsFinishedByThePrintedCommand() =>
        RunAsync(StackChange.All[SampleSeed.Value % (ulong)StackChange.All.Length].Name, PointsInASample);

    [Theory]
    [MemberData(nameof(Changes))]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "30")]
    public Task Change_WithTwoFaults_IsFinishedAndLeavesOthersAlone(string change) => RunPairsAsync(change, PairsOfEachKind);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task FirstRun_WithTwoFaults_IsFinishedAndLeavesOthersAlone() => RunPairsAsync("first-run", countPerKind: 1);

    [Theory]
    [InlineData("first-run")]
    [InlineData("growth")]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "30")]
    public Task Resource_DeletedByHand_IsReportedAndRecreated(string change) => DeleteAsync(change, int.MaxValue);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task SomeResources_DeletedByHand_AreReportedAndRecreated() => DeleteAsync("first-run", PointsInASample);

    [Theory]
    [InlineData("first-run-given-up")]
    [InlineData("options-reverted")]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "10")]
    public Task Change_WithEachTypeDeniedForGood_CanBeTakenBack(string change) => DenyAsync(change, int.MaxValue);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Options_WithATypeDeniedForGood_CanBeTakenBack() => DenyAsync("options-reverted", max: 1);

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public Task Replacement_OfNamedResourcesBrokenAtEachCall_IsFinished() => RunAsync("named-replacements", int.MaxValue);

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "10")]
    public Task Replacement_OfVolumesBrokenAtEachCall_CanBeTakenBack() => ReplaceVolumesAsync(int.MaxValue);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Replacement_OfVolumesBrokenAtOneCall_CanBeTakenBack() => ReplaceVolumesAsync(max: 1);

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Property_WithPlantedBugs_Fails()
    {
        await using var lab = await Lab.OpenAsync(StackChange.All[0].Shape);
        var testCase = await StackCase.BeginAsync(lab, StackChange.All[0]);
        var journal = Path.Combine(lab.Copy.LocalFolder, "stack.journal");

        Assert.Contains("too much: the account has nat-a", await FailureAsync("nat-a", DropThePendingCreate));
        Assert.Contains("already exists", await FailureAsync("role-task", DropThePendingCreateAndTheTags));
        Assert.Contains("is locked by", await FailureAsync("vpc", DeleteStackRecord));

        var killPoint = testCase.Points.Single(each => each is { Resource: "role-task", Fault: CallFault.DeadBefore });
        var pair = new FaultPair(killPoint, SecondFault.RefreshFails, IsNameTaken: true);
        var violation = await Assert.ThrowsAsync<GuaranteeViolatedException>(() => testCase.CheckAsync(pair, DropPendingOperations));
        Assert.Contains("another team's role-task was changed", violation.Message);

        void DropPendingOperations()
        {
            var state = Path.Combine(lab.Copy.LocalFolder, "applied-graph.json");
            File.WriteAllText(state, File.ReadAllText(state).Replace("\"isAdopted\": true", "\"isAdopted\": false"));
        }

        void DropThePendingCreate() => File.WriteAllLines(journal, File.ReadAllLines(journal)[..^1]);

        void DropThePendingCreateAndTheTags()
        {
            DropThePendingCreate();
            lab.World.Get<ResourceStore>().Graph.Resources.Single(each => each.Name == "role-task").Inputs.Remove("tags");
        }

        void DeleteStackRecord() =>
            lab.World.Do(() => lab.World.Get<ParameterStore>().Delete(lab.Settings.ParameterPath + RecordName.Stack));

        async Task<string> FailureAsync(string resource, Action bug)
        {
            var point = testCase.Points.Single(each => each.Resource == resource && each.Fault == CallFault.DeadAfter);
            return (await Assert.ThrowsAsync<GuaranteeViolatedException>(() => testCase.CheckAsync(point, bug))).Message;
        }
    }

    [Fact]
    public async Task FirstRun_OfTheProperty_HasEachTypeThatCanBeFoundAgain()
    {
        await using var lab = await Lab.OpenAsync(StackChange.All[0].Shape);
        var graph = ResourceGraph.Parse(await GraphExport.ExportAsync(lab.Settings.Infra, lab.Profile));

        Assert.Equal(Finders.ByType.Keys.Order(), graph.Resources.Where(each => each.Custom).Select(each => each.Type).Distinct().Order());
    }

    private static Task RunAsync(string name, int max) =>
        SampleAsync(name, max, testCase => testCase.Points, (testCase, point) => testCase.CheckAsync(point));

    private static Task RunPairsAsync(string name, int countPerKind) =>
        SampleAsync(
            name,
            int.MaxValue,
            testCase => testCase.Pairs(new(SampleSeed.Value), countPerKind),
            (testCase, pair) => testCase.CheckAsync(pair));

    private static Task DenyAsync(string name, int max) =>
        SampleAsync(name, max, testCase => testCase.NewTypes, (testCase, type) => testCase.CheckDeniedTypeAsync(type));

    private static Task ReplaceVolumesAsync(int max) =>
        SampleAsync(
            "volume-replacements", max, testCase => testCase.VolumePoints, (testCase, point) => testCase.RevertReplacementAsync(point));

    private static Task DeleteAsync(string name, int max) =>
        SampleAsync(name, max, testCase => testCase.ExpectedResources, (testCase, resource) => testCase.DeleteByHandAsync(resource));

    private static async Task SampleAsync<T>(string name, int max, Func<StackCase, List<T>> pointsOf, Func<StackCase, T, Task> run)
    {
        var change = StackChange.All.Concat(StackChange.SeparatelyTested).Single(each => each.Name == name);
        await using var lab = await Lab.OpenAsync(change.Shape);
        var testCase = await StackCase.BeginAsync(lab, change);
        var random = new SeededRandom(SampleSeed.Value).Fork(name);
        var points = pointsOf(testCase).OrderBy(_ => random.NextUInt64()).Take(max).ToList();
        Assert.NotEmpty(points);

        var failures = new List<string>();
        foreach (var point in points)
        {
            if (await Record.ExceptionAsync(() => run(testCase, point)) is not { } failure) continue;

            var details = failures.Count < MaxFailuresShown ? $"{failure}\n{lab.Transcript}" : failure.Message.Split('\n')[0];
            failures.Add($"{point}: {details}");
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {points.Count} points of the property test for the stack");
        Assert.True(failures is [], $"{failures.Count} of {points.Count} points failed.\n{string.Join('\n', failures)}");
    }
}
