using Nuke.Common;
using Quorum.Base.Input.Settings;
using Quorum.Build;

namespace Quorum.Workshop;

/// <summary>The numbers of docs/reference/benchmarks.md, measured beside what people would use instead.</summary>
public interface IBench : IStage
{
    [Parameter(
        "Bench: what to measure, names joined by +: first-cluster, deploy, targets, roll, move, rebuild, access, push, warm-start; "
        + "all when not given")]
    [ReadAs(ParameterKind.Names)]
    string? BenchPoints => TryGetValue(() => BenchPoints);

    [Parameter("Bench: how many times each short benchmark runs; 3 when not given")]
    string? BenchRuns => TryGetValue(() => BenchRuns);

    [Parameter("Bench: also writes the results to docs/reference/benchmarks.md")]
    bool BenchPublish => TryGetValue<bool?>(() => BenchPublish) ?? false;

    Target Bench => _ => _
        .Description("Times Quorum's startup, deployments and rolls against alternatives; writes artifacts/bench.md and bench.json")
        .Executes(() => Session.ShowAsync(nameof(Bench), _ =>
        {
            string?[] arguments = [BenchPoints, BenchRuns is null ? null : $"runs={BenchRuns}", BenchPublish ? "publish" : null];
            OwnProgram.Run(
                RootDirectory,
                ["workshop/Bench/Bench.csproj"],
                arguments.OfType<string>(),
                "each line above that says 'not measured' has the reason");
            return Task.CompletedTask;
        }));
}
