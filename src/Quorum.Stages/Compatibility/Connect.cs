using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Inspection;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>Connect</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Connect(
    StageContext context, ProvisionedCluster cluster, string? port, string? account, Action<string> say)
{
    private readonly ConnectCommand _command = new($"{ConnectOptions.ReadPort(port, account)}", account);

    public Task<StageOutcome> RunAsync(CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new() { OnMessage = say } }.RunAsync(_command, cancellation);
}
