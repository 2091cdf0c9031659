using Quorum.Cluster;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Hosting;

/// <summary>Runs one command through the runner, on a context that a program has made.</summary>
/// <param name="cluster">The cluster to work on. Without one, the command reads the cluster that is there.</param>
internal sealed class SingleRun(StageContext context, ProvisionedCluster? cluster = null)
{
    /// <summary>The caller adds what earlier stages have made, and reads what this command makes.</summary>
    public RunResults Results { get; } = new() { Infra = cluster is null ? null : new(cluster, []) };

    public ProgramDisplay Display { get; init; } = new();

    public bool DryRun { get; init; }

    public async Task<StageOutcome> RunAsync(Command command, CancellationToken cancellation)
    {
        await using var runner = new CommandRunner(context, [command], Display) { DryRun = DryRun, Results = Results };
        return await runner.RunAsync(command, cancellation);
    }

    /// <param name="made">Picks what the command has made.</param>
    public async Task<StageRun<T>> RunAsync<T>(
        Command command, Func<RunResults, T?> made, CancellationToken cancellation)
        where T : class
    {
        var outcome = await RunAsync(command, cancellation);
        var value = made(Results)
            ?? throw new InvalidOperationException($"{command.Name} has made no {typeof(T).Name}.");
        return new(outcome, value);
    }
}
