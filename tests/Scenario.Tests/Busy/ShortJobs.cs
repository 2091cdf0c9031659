using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Kernel;

namespace Quorum.Scenarios.Busy;

/// <summary>Repeats a command in jobs with a short time limit, and raises the limit each time until a job finishes the work.</summary>
internal sealed class ShortJobs(Lab lab, ulong seed)
{
    private const int MaxJobs = 12;
    private const string TimeoutMessage = "Stopped, because the job times out at";

    /// <summary>
    /// A run reserves <c>ShutdownMargin</c> to stop cleanly.
    /// On the embedded AWS, it restarts a node only if it also has <c>RestartTime</c> left.
    /// </summary>
    private static readonly TimeSpan ShutdownMargin = TimeSpan.FromMinutes(5), RestartTime = TimeSpan.FromMinutes(8);

    private readonly SeededRandom _random = new(seed);

    public int JobCount { get; private set; }

    public async Task<LabRun> FinishAsync(string command)
    {
        var reservedTime = ShutdownMargin;
        var extraTime = TimeSpan.FromSeconds(10 + (20 * _random.NextDouble()));
        for (JobCount = 1; JobCount <= MaxJobs; JobCount++, extraTime *= 2)
        {
            var before = RunningSlots();
            var deadline = lab.Clock.Now + reservedTime + extraTime;
            var hooks = new RunHooks { Variables = { ["QUORUM_JOB_ENDS"] = $"{deadline.ToUnixTimeSeconds()}" } };
            var run = await lab.RunAsync(PrintedAdvice.SplitArguments(command), hooks);
            Assert.True(lab.Clock.Now < deadline, $"job {JobCount} went on for {lab.Clock.Now - deadline} after its end:\n{run.Output}");
            if (run.Succeeded) return run;

            Assert.True(run.Output.Contains(TimeoutMessage, StringComparison.Ordinal), $"job {JobCount} gave up:\n{run.Output}");
            var stoppedSlots = before.Except(RunningSlots()).Intersect(lab.Settings.Infra.Slots.Select(slot => slot.Name)).ToList();
            Assert.True(stoppedSlots is [], $"job {JobCount} left {string.Join(", ", stoppedSlots)} down:\n{run.Output}");
            reservedTime = ShutdownMargin + RestartTime;
        }

        throw new GuaranteeViolatedException($"{MaxJobs} jobs did not finish {command}:\n{lab.Transcript}");
    }

    private List<string> RunningSlots() =>
        lab.IsUp ? lab.World.Do(() => lab.World.Get<SimulatedNodes>().Model.Cluster?.Nodes.ConvertAll(node => node.Name)) ?? [] : [];
}
