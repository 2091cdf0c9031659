using Quorum.Access;
using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;
using Quorum.Smoke;

namespace Quorum.Pipeline;

/// <summary>A cluster's Kibana. It changes only after the nodes have, and it never touches them.</summary>
internal sealed class ClusterKibana(StageContext context, ProvisionedCluster cluster)
{
    private const string Allocation = "cluster.routing.allocation.enable";

    public KibanaService Service { get; } = new(context.Aws.Ecs, context.Settings.EcsClusterName, context.Clock);

    /// <summary>Before the roll. Only a tunnel can carry Kibana's first token, which is made after it.</summary>
    /// <exception cref="StageException">Kibana needs a token, and there is no tunnel.</exception>
    public async Task RequireWayAsync(CancellationToken cancellation)
    {
        if (!cluster.ThroughSsm) return;
        var superuser = await cluster.LoginAsync(ClusterUse.Admin, cancellation);
        if (superuser is null || !cluster.Connections.ByCommands) return;

        var tokens = await cluster.Secrets.Store.NamesAsync($"{cluster.Infra.ParameterPath}/{Kibana.Name}/tokens", cancellation);
        if (tokens.Any()) return;

        var isTurnedOff = context.Settings.SessionPlugin == SessionPlugin.None;
        var why = isTurnedOff ? $"SessionPlugin is {SessionPlugin.None}" : await context.Tunnels.WhyNoneAsync(cancellation);
        if (why is null) return;
        throw new StageException(
            $"No slot was touched, because Kibana needs a tunnel for its service token: {why}.",
            $"use {SessionPlugin.Name} {SessionPlugin.Supported} or newer, then {Advice.Again}\nsee {Advice.Docs("access")}");
    }

    /// <summary>Brings Kibana to this task, with working secrets and the present CAs.</summary>
    /// <exception cref="UndoneException">It may not start yet, or does not become healthy.</exception>
    public Task<StageOutcome> DeployAsync(KibanaTask task, IProgress<StageProgress> progress, CancellationToken cancellation) =>
        UndoneException.OnFailureAsync("Kibana is not deployed", BringToAsync(task, progress, cancellation));

    private async Task<StageOutcome> BringToAsync(KibanaTask task, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var (before, secrets) = (await Service.ReadAsync(cancellation), await SecretsAsync(cancellation));
        var parameters = await secrets.EnsureAsync(cancellation);
        var cas = (await cluster.LoginAsync(ClusterUse.Admin, cancellation))?.CaPem;
        var (wanted, present) = (task.Definition(context.Settings, cluster.Infra, parameters, cas), before.Service?.TaskDefinition);
        var definitions = new TaskDefinitions(context.Aws.Ecs, context.EcsCluster);
        var revision = await AwsFailures.Explain(
            "Kibana's task definition could not be registered", KibanaState.Rights, async () =>
                await definitions.FindAsync(wanted, present, cancellation) ?? await definitions.RegisterAsync(wanted, cancellation));

        var outcome = StageOutcome.Unchanged(Kibana.Name, "", ("version", task.Version), ("revision", revision.Split('/')[^1]));
        if (revision != present || before.Trouble is not null || before.Left.Count() > 1)
        {
            if (before.Runs?.Version != task.Version)
            {
                await RequireReadyAsync(task.Version, cancellation);
                // Two versions side by side can lose saved objects.
                if (before.Left.Any()) progress.Report(new(Kibana.Name, "stopping", Detail: before.Runs?.Version ?? ""));
                await Service.StopAsync(cancellation);
            }
            progress.Report(new(Kibana.Name, "starting", Detail: task.Version));
            await Service.RunAsync(revision, cluster.Infra.Kibana!, cancellation);
            progress.Report(new(Kibana.Name, "healthy"));
            outcome = outcome.Advising(Advice.To("Kibana")) with { Result = StageResult.Changed, Summary = $"{task.Version} started" };
        }
        await secrets.RetireAsync(parameters.Values, cancellation);
        return outcome;
    }

    /// <summary>The same with the image that it has, if it is deployed: for when its secrets or the CAs have changed.</summary>
    public async Task RenewAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if ((await Service.ReadAsync(cancellation)).Runs is { } task) await BringToAsync(task, progress, cancellation);
    }

    /// <summary>Kibana takes it at the next <see cref="RenewAsync"/>, and uses the former one until then.</summary>
    public async Task AddTokenAsync(CancellationToken cancellation) => await (await SecretsAsync(cancellation)).AddTokenAsync(cancellation);

    public async Task<string> StatusAsync(CancellationToken cancellation) =>
        await Service.ReadAsync(cancellation) is var seen && seen.Trouble is null ? $"{seen}" : $"{seen}: {KibanaService.Logs}";

    public async Task<CheckResult> CheckAsync(CancellationToken cancellation)
    {
        var (seen, version) = (await Service.ReadAsync(cancellation), context.Settings.ElasticsearchVersion);
        var finding = seen.Trouble is { } trouble ? Smoke.Finding.Fail(trouble)
            : seen.Runs?.Version != version ? Smoke.Finding.Fail($"it runs {seen.Runs?.Version}, not {version}")
            : Smoke.Finding.Pass($"{seen}");
        return SmokeStage.Result(Kibana.Name, $"{KibanaService.Logs} tells why; {Advice.Deploy} starts it again", [finding]);
    }

    /// <summary>What a deployment would do to Kibana; changes nothing.</summary>
    /// <param name="cluster">Null when nothing is provisioned.</param>
    /// <returns>Null when it would do nothing.</returns>
    public static async Task<string?> PlanAsync(
        StageContext context, ProvisionedCluster? cluster, BuildImage build, CancellationToken cancellation)
    {
        var seen = cluster?.Kibana is { } kibana ? await kibana.Service.ReadAsync(cancellation) : null;
        var version = context.Settings.ElasticsearchVersion;
        if (build.Kibana is null) return seen is null ? null : "stop it and remove its service; its indices and keys stay";
        // Until then the role that plans has no right on Kibana's repository.
        if (seen?.Runs is not { } runs) return $"start {version} after the roll";
        var (_, digest) = await build.Kibana.LookAsync(cancellation);
        return runs.Version != version ? $"after the snapshot and the roll, stop {runs.Version}, then start {version}"
            : runs.Image.Split('@')[^1] != digest ? "after the roll, start a task with the new image, then stop the former one"
            : seen.Trouble is { } trouble ? $"start it again after the roll: {trouble}"
            : null;
    }

    private async Task RequireReadyAsync(string version, CancellationToken cancellation)
    {
        var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        var (nodes, needed) = (await client.NodesAsync(cancellation), ElasticsearchVersion.Parse(version));
        var ready = nodes.Where(node => ElasticsearchVersion.Parse(node.Version) >= needed).Select(node => node.Name);
        if (cluster.Infra.Slots.Select(slot => slot.Name).Except(ready).ToList() is [_, ..] slots)
            throw new StageException(
                $"Kibana {version} was not started: it needs that version on every node, and {string.Join(", ", slots)} lack it.",
                $"{Advice.Status} shows the nodes; {Advice.Deploy} finishes the roll");
        if ((await client.SettingsAsync(cancellation)).Given(Allocation) is { } value and not "all")
            throw new StageException(
                $"Kibana {version} was not started: its migration would wait for ever, because {Allocation} is {value}.",
                $"{Advice.Status} shows how to clear the setting; then {Advice.Again}");
    }

    private async Task<KibanaSecrets> SecretsAsync(CancellationToken cancellation)
    {
        var login = await cluster.LoginAsync(ClusterUse.Admin, cancellation);
        var superuser = login is null ? null : cluster.Connect(login, await cluster.NodesAsync(cancellation));
        return new(cluster.Secrets.Store, cluster.Secrets.Names, superuser, context.Clock);
    }
}
