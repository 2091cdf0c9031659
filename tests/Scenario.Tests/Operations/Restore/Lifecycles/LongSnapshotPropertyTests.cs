using Quorum.Models.Kernel;
using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>
/// Restores a snapshot during which some series rolled over or were shrunk. No document that is younger than its retention is gone, unless
/// the restore named its index.
/// </summary>
public sealed class LongSnapshotPropertyTests
{
    private const int SeriesCount = 8, NewDocuments = 5;
    private const string Retention = "7d";

    /// <summary>Each wait is shorter than the retention, and both together are longer.</summary>
    private static readonly TimeSpan Wait = TimeSpan.FromDays(4);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task YoungDocuments_AfterARestoreAndAWeekOfIlm_AreKeptOrNamed(bool supportsIlmSkip)
    {
        await using var lab = await Lab.OpenAsync(supportsIlmSkip ? LifecycleScenario.WithIlmSkipSupport : Shape.Deployed);
        var ilm = new Ilm(lab);
        var random = new SeededRandom(SampleSeed.Value + (supportsIlmSkip ? 0UL : 1));
        var histories = Enumerable.Range(0, SeriesCount)
            .Select(number => new History(lab, number, (Toss(), Toss(), Toss(), Toss())))
            .ToList();
        foreach (var history in histories) await history.BeginAsync();
        await lab.MustAsync("Snapshot");
        await LongSnapshot.TakeAsync(lab, () => Task.WhenAll(histories.Select(history => history.ChangeAsync())));
        var snapshot = (await lab.SnapshotNamesAsync("quorum"))[^1];
        await ilm.DeleteAllDataAsync();
        foreach (var history in histories) await history.Series.SetLaterPhasesAsync(Ilm.ShrinkPhase, Ilm.DeletePhase(Retention));
        await lab.AdvanceTimeAsync(Wait);

        var run = await lab.RunAsync($"RestoreData --restore-indices s* --restore-snapshot {snapshot}");

        Assert.True(run.Succeeded != histories.Exists(history => history.LosesItsWriteIndex), run.Output);
        foreach (var history in histories) await history.RequireRestoredOrNamedAsync(run);
        foreach (var history in histories) await history.WriteAsync(run);
        await lab.AdvanceTimeAsync(Wait);
        await ilm.WaitForThreePollsAsync();
        foreach (var history in histories) await history.RequireNewDocumentsAsync();
        foreach (var history in histories) await history.RequireRetentionOfTheOldestIndexAsync();

        bool Toss() => random.NextUInt64() % 2 == 0;
    }

    private sealed class History(Lab lab, int number, (bool IsStream, bool HasThreeIndices, bool RollsOver, bool Shrinks) flags)
    {
        private readonly Ilm _ilm = new(lab);
        private readonly Dictionary<string, long> _saved = [];
        private string _writeIndex = "";
        private bool _hasOnlyTheOldestIndex = true;

        public ManagedSeries Series { get; } = new(lab, $"s{(char)('a' + number)}", flags.IsStream) { Replicas = 2 };

        public bool LosesItsWriteIndex => flags is { IsStream: false, RollsOver: true };

        /// <summary>The oldest index is shrunk beforehand, because its absence cannot be told from its expiry.</summary>
        public async Task BeginAsync()
        {
            await Series.BeginAsync();
            await Series.ShrinkAsync();
            await Series.SetLaterPhasesAsync();
            if (flags.HasThreeIndices) await Series.RequireRolloverAsync();

            _writeIndex = await _ilm.WriteAsync(Series.Name, 1);
            foreach (var index in (string[])[Series.FirstIndex, Series.WriteIndex, _writeIndex]) _saved[index] = await CountAsync(index);
        }

        public async Task ChangeAsync()
        {
            if (flags.Shrinks) await Series.SetLaterPhasesAsync(Ilm.ShrinkPhase);
            if (flags.RollsOver) await _ilm.WriteAsync(Series.Name, Ilm.Documents);
            if (flags is { Shrinks: true, HasThreeIndices: true }) await _ilm.UntilStepAsync(Series.WriteIndex, "warm/complete");
            if (flags.RollsOver) await _ilm.UntilStepAsync(_writeIndex, flags.Shrinks ? "warm/complete" : "hot/complete");
        }

        public async Task RequireRestoredOrNamedAsync(LabRun run)
        {
            var warnings = run.Output.Split('\n').Where(line => line.Contains(" lacks ") || line.Contains("./build.sh RestoreData"));
            foreach (var (index, count) in _saved)
            {
                var isNamed = warnings.Any(line => line.Contains(index));
                var restored = await CountAsync(index);
                Assert.True(isNamed || restored >= count, $"{index} of {flags} is gone unnamed:\n{run.Output}");
                if (index != Series.FirstIndex && restored > 0) _hasOnlyTheOldestIndex = false;
            }
        }

        public async Task WriteAsync(LabRun run)
        {
            if (LosesItsWriteIndex) await lab.RunPrintedAsync(run, $"\"{Series.Name}\":");
            _writeIndex = await _ilm.WriteAsync(Series.Name, NewDocuments);
        }

        public async Task RequireNewDocumentsAsync() =>
            Assert.True(await CountAsync(_writeIndex) >= NewDocuments, $"ILM has deleted the new documents of {flags}");

        public async Task RequireRetentionOfTheOldestIndexAsync()
        {
            var oldest = await _ilm.ExplainAsync(Series.FirstIndex);
            if (flags.IsStream && _hasOnlyTheOldestIndex)
            {
                // It was the stream's write index after the restore, so clients may have written to it, and its age began again.
                Assert.Equal((Series.Name, $"{Wait.Days}d"), ($"{oldest?["policy"]}", $"{oldest?["age"]}"));
                return;
            }

            Assert.True(oldest is null, $"ILM has not deleted the oldest index of {flags}: {oldest}");
        }

        /// <summary>Counts the documents of an index, or of the shrunken index that has replaced it.</summary>
        private async Task<long> CountAsync(string index) =>
            await _ilm.ExplainAsync(index) is { } found ? await lab.CountAsync($"{found["index"]}") : 0;
    }
}
