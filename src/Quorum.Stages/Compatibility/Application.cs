using System.ComponentModel;
using Quorum.Applications;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Logins;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>Application</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Application(
    StageContext context, ProvisionedCluster cluster, AccountRequest request, Action<string> say)
{
    public const string Example = "./build.sh Application --application-name shop";

    public static StageOutcome Preview(AccountRequest request) => LoginCommand.Preview(request);

    public Task<StageOutcome> RunAsync(CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new() { OnMessage = say } }
            .RunAsync(LoginCommand.For(request), cancellation);
}
