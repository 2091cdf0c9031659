using System.ComponentModel;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Ssm;

/// <summary>One command on one instance.</summary>
/// <param name="Document">Name of the document, and of its only step.</param>
/// <param name="Limit">How long it may run.</param>
internal sealed record Invocation(
    string CommandId, string InstanceId, string Script, string Comment, (string Name, string Step) Document, DateTimeOffset Requested,
    TimeSpan Limit, IReadOnlyDictionary<string, IReadOnlyList<string>> Parameters)
{
    /// <summary>As SSM says in StatusDetails: Pending, InProgress, Success, Failed, ExecutionTimedOut, Undeliverable.</summary>
    public string Details { get; set; } = "Pending";

    /// <summary>The coarser status: both kinds of timeout are TimedOut.</summary>
    public string Status => Details.EndsWith("TimedOut", StringComparison.Ordinal) ? "TimedOut" : Details;

    public bool Ended => Details is not ("Pending" or "InProgress");

    /// <summary>-1 until it ended by itself.</summary>
    public int Exit { get; set; } = -1;

    public string Output { get; set; } = "";

    public string Error { get; set; } = "";

    /// <summary>Ends the shell.</summary>
    public CancellationTokenSource Stop { get; } = new();
}

/// <summary>
/// Commands since this process began, in memory: SSM keeps them for 30 days, and nobody here asks that long after. An invocation becomes
/// visible and starts only some time after SendCommand has answered, as on AWS.
/// </summary>
internal sealed class CommandStore(World world, BastionShell shell) : IAsyncDisposable
{
    private static readonly TimeSpan VisibleAfter = TimeSpan.FromMilliseconds(50), DeliveredAfter = TimeSpan.FromMilliseconds(60);
    private const int Kept = 1000;
    private readonly LinkedList<Invocation> _invocations = [];

    public IEnumerable<Invocation> Visible => _invocations.Where(invocation => world.UtcNow - invocation.Requested >= VisibleAfter);

    /// <summary>More time until an agent gets a command. AWS takes a second or two.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>Under the world's lock.</summary>
    public void Add(Invocation invocation)
    {
        _invocations.AddFirst(invocation);
        while (_invocations.Count > Kept && _invocations.Last!.Value.Ended) _invocations.RemoveLast();
        world.Queue.After(DeliveredAfter + Delay, () => Start(invocation));
    }

    public ValueTask DisposeAsync()
    {
        foreach (var invocation in world.Do(() => _invocations.Where(i => !i.Ended).ToList())) invocation.Stop.Cancel();
        return ValueTask.CompletedTask;
    }

    private void Start(Invocation invocation)
    {
        if (ManagedInstances.Find(world, invocation.InstanceId) is null)
        {
            invocation.Details = "Undeliverable";
            return;
        }
        invocation.Details = "InProgress";
        world.Queue.After(invocation.Limit, () =>
        {
            End(invocation, "ExecutionTimedOut", -1, "", "");
            invocation.Stop.Cancel();
        });
        var nodes = BastionShell.Nodes(world, invocation.InstanceId);
        _ = Task.Run(() => RunAsync(invocation, nodes));
    }

    private async Task RunAsync(Invocation invocation, IReadOnlyList<(string Name, string Address)> nodes)
    {
        try
        {
            var (exit, output, error) = await shell.RunAsync(invocation.InstanceId, invocation.Script, nodes, invocation.Stop.Token);
            if (exit == 0) world.Do(() => End(invocation, "Success", exit, output, error));
            else world.Do(() => End(invocation, "Failed", exit, output, $"{error}failed to run commands: exit status {exit}"));
        }
        catch (OperationCanceledException)
        {
            // it is over its time, or this process ends
        }
        catch (Exception e) when (e is Win32Exception or IOException or UnauthorizedAccessException)
        {
            var why = $"the embedded bastion has no shell on this machine, so use --cluster-access direct: {e.Message}";
            world.Do(() => End(invocation, "Failed", 1, "", why));
        }
    }

    private static void End(Invocation invocation, string details, int exit, string output, string error)
    {
        if (invocation.Ended) return;
        (invocation.Details, invocation.Exit, invocation.Output, invocation.Error) = (details, exit, output, error);
    }
}
