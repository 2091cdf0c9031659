using System.Net;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.Capacity;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Smoke;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Features.Status;

/// <summary>Shows the cluster's health and nodes, either once, as a continuously updated screen, or as JSON.</summary>
internal sealed record StatusCommand(bool Watch, bool Json) : View
{
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(2);

    public override bool PrintsData => Json;

    public override bool RunsUntilInterrupted => Watch;

    /// <summary>
    /// Enables the read cache, so that Status does not send the same request twice to build one screen. With <c>--watch</c>, the cache is
    /// cleared before each refresh.
    /// </summary>
    public override bool UsesFactCache => true;

    protected override async Task ShowAsync(CommandRun run)
    {
        try
        {
            await ShowClusterAsync(run);
        }
        catch (Exception failure) when (OutageIn(failure) is { } outage && !Json)
        {
            throw await OutageErrorAsync(run, outage);
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            // An interrupted command, such as a partial Destroy, may be the reason why the cluster cannot be read.
            var unfinished = await UnfinishedCommandsAsync(run);
            if (unfinished is []) throw;

            var problems = unfinished.Select(ProblemList.Of).ToList();
            var cause = LostConnection.Explain(failure, run.Settings);
            string[] lines = [.. problems.Select(problem => $"{problem}."), cause.Message];
            var remedy = Remedy.Join(problems.Select(problem => problem.Next));
            throw new StageException(
                string.Join(Environment.NewLine, lines), remedy.Then((cause as StageException)?.Remedy ?? ""), failure);
        }
    }

    /// <returns>The exception caused by a 5xx response from an AWS service, or null if there is none.</returns>
    private static Exception? OutageIn(Exception? failure) => failure switch
    {
        null => null,
        { InnerException: AmazonServiceException { StatusCode: >= HttpStatusCode.InternalServerError } } => failure,
        _ => OutageIn(failure.InnerException),
    };

    /// <summary>
    /// Builds the error for an AWS outage. Without SSM, Quorum cannot log in to the cluster, so it reports the ECS tasks and alarms
    /// instead.
    /// </summary>
    private static async Task<StageException> OutageErrorAsync(CommandRun run, Exception outage)
    {
        var slots = run.Settings.Infra.Slots.Select(slot => slot.Name).ToList();
        var tasks = await AwsFailures.OrElse(_ => "ECS does not respond", async () =>
        {
            var all = await RunningTasks.ReadAsync(run.Context.Aws.Ecs, run.Settings.EcsClusterName, slots, run.Cancellation);
            var withoutTask = slots.Except(all.Where(task => task.Status == "RUNNING").Select(task => task.Slot)).ToList();
            return withoutTask is [] ? "running in every slot" : $"not running in {Words.List(withoutTask)}";
        });
        var alarms = await AwsFailures.OrElse(
            _ => [new("not known")], () => FiringAlarms.ReadAsync(run.Settings, run.Context.Clock, run.Cancellation));

        string[] lines =
        [
            $"The cluster cannot be queried, because an AWS service is down: {outage.Message}",
            $"tasks: {tasks}",
            $"alarms: {(alarms is [] ? "none firing" : string.Join("; ", alarms.Select(alarm => alarm.Text)))}",
        ];
        Remedy remedy = $"running nodes do not need that service; check the AWS Health Dashboard, wait, then run {Advice.Status}";
        return new(string.Join(Environment.NewLine, lines), remedy, outage);
    }

    /// <summary>Returns the commands that stopped before finishing, or an empty list if they cannot be read from SSM.</summary>
    private static async Task<IReadOnlyList<WorkRecord>> UnfinishedCommandsAsync(CommandRun run)
    {
        var context = run.Context;
        if (await context.IsLocalCloudDownAsync(run.Cancellation)) return [];

        return await AwsFailures.OrElse<IReadOnlyList<WorkRecord>>(_ => [], async () =>
        {
            var unfinished = await context.UnfinishedWorkStore.ReadAsync(run.Cancellation) ?? [];
            if (unfinished is []) return unfinished;

            var lockHolder = await context.Store.HolderAsync(context.Clock.Now, run.Cancellation);
            if (lockHolder is null) return unfinished;

            throw new StageException(
                $"{unfinished[0]} is under way, {unfinished[0].Origin}. The cluster cannot be read during this step of the command.",
                $"wait, then run {Advice.Status}");
        });
    }

    /// <summary>Reads the parts that only add to a status, all at once. A part that cannot be read adds its error instead.</summary>
    private static async Task<ClusterStatus> WithDetailsAsync(
        ClusterStatus status, ProvisionedCluster cluster, CancellationToken cancellation)
    {
        // In a red cluster the security index may be unavailable, and a query for API keys would then hang.
        var responds = status.Health is HealthStatus.Green or HealthStatus.Yellow;
        var expiries = new ExpiryReader(cluster) { QueriesCluster = responds }.ReadAsync(cancellation);
        var indices = responds ? ReadMoveAndIlmProblemsAsync(cluster, cancellation) : Task.FromResult((status.Move, status.IlmProblems));
        var retentions = responds ? ReadRetentionMistakesAsync(cluster, cancellation) : Task.FromResult<List<Problem>>([]);
        var onSpot = cluster.Spot.FindAsync(cancellation);
        var edits = ServiceEdit.FindAsync(cluster, cancellation);

        status = await LostParameterCheck.AddAsync(status, cluster.Context, cancellation);
        await AddAsync(expiries, found => status with { Endings = found.All, Errors = [.. status.Errors, .. found.ReadErrors] });
        await AddAsync(indices, found => status with { Move = found.Move, IlmProblems = found.IlmProblems });
        await AddAsync(retentions, found => status with { IlmProblems = [.. status.IlmProblems, .. found] });
        await AddAsync(onSpot, found => status with { OnSpot = found.ConvertAll(slot => slot.Name) });
        await AddAsync(edits, found => status with { ServiceEdits = found });
        return status;

        async Task AddAsync<T>(Task<T> read, Func<T, ClusterStatus> add)
        {
            try
            {
                status = add(await read);
            }
            catch (Exception failure) when (failure.IsRemoteFailure)
            {
                status = status with { Errors = [.. status.Errors, failure.Message] };
            }
        }
    }

    private static async Task<(UnfinishedMove? Move, IReadOnlyList<Problem> IlmProblems)> ReadMoveAndIlmProblemsAsync(
        ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
        var indices = await client.IndexSettingsAsync(cancellation);
        return (UnfinishedMove.FindIn(indices), await new LifecycleWarnings(client, cancellation).ReadAsync(indices));
    }

    private static async Task<List<Problem>> ReadRetentionMistakesAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
        return RetentionMistakes.InCluster(cluster.Context, await ClusterContent.ReadAppliedAsync(client, cancellation));
    }

    private async Task ShowClusterAsync(CommandRun run)
    {
        var cluster = await run.DeployedClusterAsync();
        await cluster.Connections.BeginTunnelsAsync(run.Cancellation);
        var capacityReader = new CapacityReader(run.Settings, run.Context.Clock, cluster.Infra);

        if (Json)
        {
            var text = StatusView.Json(await ReadAsync());
            run.Context.Reports.WriteText("status.json", text + "\n");
            run.Output.Print(Redaction.Shared.ApplyToJson(text));
        }
        else if (Watch)
        {
            await StatusView.WatchAsync(run.Output.Stdout, ReadAsync, WatchInterval, run.Context.Clock, run.Cancellation);
        }
        else
        {
            StatusView.Write(run.Output.Stdout, await ReadAsync());
        }

        async Task<ClusterStatus> ReadAsync()
        {
            try
            {
                var status = await cluster.Status.ReadAsync(run.Cancellation, capacityReader: capacityReader);
                status = status with { Deployed = run.Results.Cluster.Deployed?.Text };
                return await WithDetailsAsync(status, cluster, run.Cancellation);
            }
            catch (NoInstanceException noInstance)
            {
                throw await new SlotsWithoutInstance(run.Context, cluster.Infra).ExplainAsync(noInstance, run.Cancellation);
            }
        }
    }
}
