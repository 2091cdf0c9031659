using Quorum.Cluster;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Hosting;

/// <summary>Runs a single command for a program that uses Quorum as a library and supplies its own <c>StageContext</c>.</summary>
/// <param name="cluster">The cluster to work on. If null, the command looks up the provisioned cluster.</param>
internal sealed class SingleRun(StageContext context, ProvisionedCluster? cluster = null)
{
    /// <summary>
    /// The results of the run. The caller adds the results of earlier stages, and reads this command's results afterwards.
    /// </summary>
    public RunResults Results { get; } = new() { Infra = cluster is null ? null : new(cluster, []) };

    public ProgramDisplay Display { get; init; } = new();

    public bool DryRun { get; init; }

    public async Task<StageOutcome> RunAsync(Command command, CancellationToken cancellation)
    {
        await using var runner = new CommandRunner(context, [command], Display) { DryRun = DryRun, Results = Results };
        return await runner.RunAsync(command, cancellation);
    }

    /// <param name="selectResult">Selects the value that the command produced.</param>
    public async Task<StageRun<T>> RunAsync<T>(
        Command command, Func<RunResults, T?> selectResult, CancellationToken cancellation)
        where T : class
    {
        var outcome = await RunAsync(command, cancellation);
        var value = selectResult(Results)
            ?? throw new InvalidOperationException($"{command.Name} did not produce a {typeof(T).Name}.");
        return new(outcome, value);
    }
}
