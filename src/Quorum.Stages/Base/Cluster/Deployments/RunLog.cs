using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>A run that changed the cluster without deploying, such as a restart or a restore.</summary>
/// <param name="Result">Null if it is still running or was killed.</param>
internal sealed record RunEntry(DateTimeOffset At, string By, string Command, string? Result = null)
{
    public string Headline() => Words.OneLine($"{"-",-4} {Durations.Day(At)}  {By}  {Command}  {Result ?? "not finished"}");
}

/// <summary>
/// Records the runs that are no deployments, as versions of one SSM parameter. A write therefore needs neither the lock nor a read, and SSM
/// itself drops the oldest versions.
/// </summary>
internal sealed class RunLog(StageContext context)
{
    private const int MaxRuns = 20, WritesPerRun = 2, MaxCommandLength = 300;

    private static readonly TimeSpan WriteTime = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private (RunEntry Entry, Task Writing)? _open;

    /// <summary>Records that the command has begun to change the cluster, unless this run has an open entry.</summary>
    /// <returns>The write, which never fails.</returns>
    public Task BeginAsync(string command)
    {
        lock (_gate)
        {
            if (_open is { } open) return open.Writing;

            var text = string.Concat(Redaction.Shared.Apply(command).Take(MaxCommandLength));
            var entry = new RunEntry(context.Clock.Now, context.Deployed.Actor, text);
            _open = (entry, WriteAsync(entry));
            return _open.Value.Writing;
        }
    }

    /// <summary>Gives the open entry its result. A command that has changed nothing has no entry.</summary>
    public async Task EndAsync(string result)
    {
        (RunEntry Entry, Task Writing)? open;
        lock (_gate) (open, _open) = (_open, null);
        if (open is not var (entry, writing)) return;

        await writing;
        await WriteAsync(entry with { Result = result });
    }

    /// <returns>The last runs, newest first.</returns>
    public async Task<List<RunEntry>> ReadAsync(CancellationToken cancellation)
    {
        if (await context.Records.FindAsync(RecordName.Runs, cancellation) is not { Version: { } newest }) return [];

        var versions = Enumerable.Sequence(newest, Math.Max(1, newest - (MaxRuns * WritesPerRun) + 1), -1);
        var texts = await context.Records.ReadAllAsync(versions.Select(version => $"{RecordName.Runs}:{version}"), cancellation);
        var entries = texts.Select(text => RecordStore.Parse<RunEntry>(text, HistoryStore.Format)).OfType<RunEntry>();
        return [.. entries.DistinctBy(entry => entry with { Result = null }).Take(MaxRuns)];
    }

    private async Task WriteAsync(RunEntry entry)
    {
        using var timeout = new CancellationTokenSource(WriteTime, context.PlainClock.Timers());
        try
        {
            await context.Records.WriteAsync(RecordName.Runs, HistoryStore.TextOf(entry), timeout.Token);
        }
        catch (Exception failure) when (failure.IsRemoteFailure || failure is OperationCanceledException)
        {
            context.Say($"Warning: this run could not be recorded for History: {failure.Message}");
        }
    }
}
