using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Operations.Roll.Proof;
using Quorum.Rollout.Driving;

namespace Quorum.Operations.Roll;

/// <summary>
/// Runs a roll's write proof, which writes test documents during the roll and then checks that no acknowledged write was lost. If the proof
/// does not run, records the reason.
/// </summary>
internal sealed class RollProof(StageContext context, ProvisionedCluster cluster)
{
    private static readonly ProofOptions Options = new() { GreenWithin = TimeSpan.FromSeconds(60), MayBeginYellow = true };

    private WriterProof? _proof;
    private string? _skipReason;
    private string _loadBalancerNote = "";

    public ProofSteps Steps { get; } = new(context.Clock);

    /// <summary>The cluster's status before the roll restarted any node.</summary>
    public ClusterStatus? StatusBefore { get; private set; }

    /// <summary>The result of the check for lost writes. Null until that check has finished or been stopped.</summary>
    public ProofResult? Result { get; private set; }

    /// <summary>
    /// Starts the test writes that are later checked for losses. If this check is disabled or cannot start, the roll continues without it,
    /// and the roll's outcome reports the reason.
    /// </summary>
    /// <exception cref="TransientPortException">A temporary error prevented the start. The caller can retry.</exception>
    public async Task StartAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (_proof is not null) return;

        StatusBefore = await cluster.Status.ReadOrNullAsync(cancellation);
        if (!(context.Settings.WriteProof ?? context.Settings.WriteProbe))
        {
            _skipReason = WhyTurnedOff();
            return;
        }

        var options = Options with
        {
            Leaving = LeavingSlots.Names(cluster.Infra),
            Outages = cluster.Connections.Outages,
        };
        try
        {
            _proof = await AwsFailures.Classify(
                "write proof", () => StartWritersAsync(options, cancellation), cancellation);
            _skipReason = null;
        }
        catch (ElasticsearchException transient) when (transient.IsTemporary)
        {
            throw new TransientPortException($"write proof: {transient.Message}", transient);
        }
        catch (Exception refused) when (refused.IsClusterFailure)
        {
            _skipReason = refused.Message;
            progress.Report(new("write proof", "none", Detail: refused.Message));
        }
    }

    /// <exception cref="StageException">The check for lost writes failed.</exception>
    public async Task FinishAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (_proof is null) return;

        progress.Report(new("write proof", "reading every acknowledged document from every copy"));
        Result = await _proof.FinishAsync(cancellation);
        RequirePassed(Result);
    }

    /// <summary>Stops the test clients after a failed roll, and reports what they observed.</summary>
    public async Task StopAsync(IProgress<StageProgress> progress)
    {
        if (_proof is null || Result is not null) return;

        Result = await _proof.StopAsync();
        progress.Report(new("write proof", $"observed before the roll stopped: {Result.Seen}"));
    }

    public ValueTask CleanUpAsync() => _proof?.DisposeAsync() ?? ValueTask.CompletedTask;

    public StageOutcome AddTo(StageOutcome outcome)
    {
        if (Result is { } result)
        {
            var summary = $"{outcome.Summary}: {result.Seen}{_loadBalancerNote}; "
                + $"{result.Acknowledged} test writes acknowledged, none lost";
            return outcome.With("Write proof", $"{result}") with { Summary = summary };
        }

        if (_skipReason is null) return outcome;

        var skippedSummary = $"{outcome.Summary}; WITHOUT A WRITE PROOF: {_skipReason}";
        return outcome.With("Write proof", $"none: {_skipReason}") with { Summary = skippedSummary };
    }

    private static void RequirePassed(ProofResult result)
    {
        if (result.Proved) return;

        throw new StageException(
            $"The roll finished, but its write proof failed: {result}",
            $"these were test writes, but your own writes during the roll may be affected too. Before you change anything, "
                + $"inspect the test indices ({WriterProof.IndexPrefix}*), which Quorum has kept, then run {Advice.Status}");
    }

    private string WhyTurnedOff()
    {
        if (context.Settings.WriteProof is false) return "WriteProof is false";

        var file = ParameterFile.For(context.Settings.Profile);
        return $"the check for lost writes is off, because WriteProof is not set and WriteProbe is false; "
            + $"to check rolls for lost writes, add \"WriteProof\": \"true\" to {file}";
    }

    private async Task<WriterProof> StartWritersAsync(ProofOptions options, CancellationToken cancellation)
    {
        var login = await cluster.LoginAsync(ClusterUse.Deploy, cancellation);
        var nodes = await cluster.NodesAsync(cancellation);

        // The test writes use their own connection, so that they do not delay the roll's requests.
        var client = cluster.Connections.Client(login, nodes, ClusterConnections.Route.Dedicated);
        var endpoint = await EndpointClientAsync(cancellation);
        return await WriterProof.StartAsync(client, options, context.Clock, cancellation, Steps, endpoint);
    }

    /// <summary>
    /// Returns a client that connects through the load balancer. Returns null if there is no load balancer, or if it is already unreachable
    /// before the roll.
    /// </summary>
    private async Task<ElasticsearchClient?> EndpointClientAsync(CancellationToken cancellation)
    {
        var endpoint = await cluster.EndpointClientAsync(cancellation);
        if (endpoint is null) return null;

        var why = await endpoint.WhyAwayAsync(cancellation);
        _loadBalancerNote = why is null ? "" : $", the load balancer was not tested because it was unreachable before the roll: {why}";
        return why is null ? endpoint : null;
    }
}
