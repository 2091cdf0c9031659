using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Images;
using Quorum.Foundation;
using Quorum.Infra.Kibana;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Rules;

namespace Quorum.Features.Kibana;

/// <summary>Deploys and checks a cluster's Kibana after the Elasticsearch nodes are updated. It never changes the nodes.</summary>
internal sealed class ClusterKibana(StageContext context, ProvisionedCluster cluster)
{

    public KibanaService Service { get; } = new(context.Aws.Ecs, context.Settings.EcsClusterName, context.Clock);

    private KibanaOutputs Outputs => cluster.Infra.Kibana!;

    private KibanaAddress Address => new(context.Aws, cluster.Infra, Service, context.Clock);

    /// <summary>
    /// Checks Kibana's prerequisites before any node restarts. Its secret settings in SSM and its target group must be valid. If Kibana has
    /// no service token yet and the cluster is reached through SSM, a Session Manager tunnel must be available to create the token.
    /// </summary>
    /// <exception cref="StageException">Kibana needs a token, and there is no tunnel.</exception>
    public async Task RequirePrerequisitesAsync(CancellationToken cancellation)
    {
        await KeystoreAsync(cancellation);
        await Address.RequireValidTargetGroupAsync(cancellation);
        if (!cluster.ThroughSsm) return;

        var superuser = await cluster.LoginAsync(ClusterUse.Admin, cancellation);
        if (superuser is null || !cluster.Connections.UsesRunCommand) return;

        var folder = $"{cluster.Infra.ParameterPath}/{KibanaComponent.Name}/tokens";
        var tokens = await cluster.Secrets.Store.NamesAsync(folder, cancellation);
        if (tokens.Any()) return;

        var isTurnedOff = context.Settings.SessionPlugin == SessionPlugin.None;
        var why = isTurnedOff
            ? $"the parameter SessionPlugin is '{SessionPlugin.None}', which turns tunnels off"
            : await context.Tunnels.WhyUnavailableAsync(cancellation);
        if (why is null) return;

        var unsetHint = isTurnedOff ? "unset SessionPlugin and " : "";
        throw new StageException(
            $"No slot was touched, because Quorum needs a Session Manager tunnel to create Kibana's service token: {why}.",
            $"{unsetHint}use {SessionPlugin.Name} {SessionPlugin.MinSupportedVersion} or newer, then run {Advice.Rerun}\n"
                + $"see {Advice.Docs("access")}");
    }

    /// <summary>Deploys this Kibana task with valid secrets and the current CAs.</summary>
    /// <exception cref="StepFailedException">The cluster is not ready for Kibana, or Kibana does not become healthy.</exception>
    public Task<StageOutcome> DeployAsync(
        KibanaTask task, IProgress<StageProgress> progress, CancellationToken cancellation) =>
        StepFailedException.WrapFailureAsync("Kibana's deployment did not finish", ApplyTaskAsync(task, progress, cancellation));

    private async Task<StageOutcome> ApplyTaskAsync(
        KibanaTask task, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var before = await Service.ReadAsync(cancellation);
        var secrets = await SecretsAsync(cancellation);
        var quorumSecrets = await secrets.EnsureAsync(cancellation);
        var keystore = await KeystoreAsync(cancellation);
        var parameters = quorumSecrets.Concat(keystore.Variables).ToDictionary();
        task = task with { SecretVersions = keystore.Fingerprint };

        var currentRevision = before.Service?.TaskDefinition;
        var revision = await FindOrRegisterAsync(task, parameters, currentRevision, cancellation);

        var outcome = StageOutcome.Unchanged(
            KibanaComponent.Name, "", ("version", task.Version), ("revision", revision.Split('/')[^1]));
        var mustStart = revision != currentRevision || before.Problem is not null || before.LiveTasks.Count() > 1;
        if (mustStart || !Outputs.TargetGroups.All(before.IsAttachedTo) || !before.HasSubnetsOf(Outputs))
        {
            await StartAsync(task.Version, revision, before, progress, cancellation);
            outcome = outcome with { Result = StageResult.Changed, Summary = $"{task.Version} started" };
            if (Outputs.TargetGroups is []) outcome = outcome.Advising(Advice.To("Kibana"));
        }

        await secrets.DeleteUnusedTokensAsync(parameters.Values, cancellation);
        await Address.WaitUntilHealthyAsync(cancellation);
        return await Address.AddAddressAsync(outcome, context.Settings, cancellation);
    }

    private async Task<string> FindOrRegisterAsync(
        KibanaTask task,
        IReadOnlyDictionary<string, string> parameters,
        string? currentRevision,
        CancellationToken cancellation)
    {
        var login = await cluster.LoginAsync(ClusterUse.Admin, cancellation);
        var wanted = task.Definition(context.Settings, cluster.Infra, parameters, login?.CaPem);
        var definitions = new TaskDefinitions(context.Aws.Ecs, context.EcsCluster);
        return await AwsFailures.Explain(
            "Kibana's task definition could not be registered", KibanaState.PermissionsHint,
            async () => await definitions.FindAsync(wanted, currentRevision, cancellation)
                ?? await definitions.RegisterAsync(wanted, cancellation));
    }

    private async Task StartAsync(
        string version,
        string revision,
        KibanaState before,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        if (before.DeployedTask?.Version != version)
        {
            await RequireClusterReadyAsync(version, cancellation);

            // Running two Kibana versions at the same time can lose saved objects.
            if (before.LiveTasks.Any())
                progress.Report(new(KibanaComponent.Name, "stopping", Detail: before.DeployedTask?.Version ?? ""));
            await Service.StopAsync(cancellation);
        }

        progress.Report(new(KibanaComponent.Name, "starting", Detail: version));
        await Service.RunAsync(revision, Outputs, cancellation, whenHealthy: () => Address.WaitUntilHealthyAsync(cancellation));
        progress.Report(new(KibanaComponent.Name, "healthy"));
    }

    /// <summary>
    /// Redeploys Kibana with its current image after its secrets or the CAs have changed. Does nothing if Kibana is not deployed.
    /// </summary>
    public async Task RedeployAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var state = await Service.ReadAsync(cancellation);
        if (state.DeployedTask is not null) await ApplyTaskAsync(state.DeployedTask, progress, cancellation);
    }

    /// <summary>Adds a service token. Kibana keeps using the previous token until the next <see cref="RedeployAsync"/>.</summary>
    public async Task AddTokenAsync(CancellationToken cancellation)
    {
        var secrets = await SecretsAsync(cancellation);
        await secrets.AddTokenAsync(cancellation);
    }

    public async Task<string> StatusAsync(CancellationToken cancellation)
    {
        var state = await Service.ReadAsync(cancellation);
        if (state.Problem is not null) return $"{state}: {KibanaService.LogsAdvice}";
        if (await Address.FindHealthProblemAsync(state, cancellation) is { } problem)
            return $"{state}, but {problem}: {Address.HealthRemedy}";

        return state.DeployedTask is { Url: { } url, TargetGroups: not [] } ? $"{state}, at {url}" : $"{state}";
    }

    /// <param name="version">The version that the nodes should have.</param>
    public async Task<CheckResult> CheckAsync(string version, CancellationToken cancellation)
    {
        var state = await Service.ReadAsync(cancellation);
        if (state.Problem is null && await Address.FindHealthProblemAsync(state, cancellation) is { } problem)
            return CheckResult.Of(KibanaComponent.Name, $"{Address.HealthRemedy}", [Quorum.Base.Running.Finding.Fail(problem)]);

        var finding = Evaluate(state, version);
        return CheckResult.Of(
            KibanaComponent.Name, $"to see the cause, run {KibanaService.LogsAdvice}; to restart Kibana, run {Advice.Deploy}", [finding]);
    }

    /// <summary>Describes what a deployment would do to Kibana, without changing anything.</summary>
    /// <param name="cluster">Null when nothing is provisioned.</param>
    /// <returns>Null when the deployment would not change Kibana.</returns>
    public static async Task<string?> PlanAsync(
        StageContext context, ProvisionedCluster? cluster, PlannedImage plannedImage, CancellationToken cancellation)
    {
        var state = cluster?.Kibana is { } kibana ? await kibana.Service.ReadAsync(cancellation) : null;
        var version = context.Settings.ElasticsearchVersion;
        if (plannedImage.Kibana is null)
            return state is null ? null : "stop Kibana and remove its service; its indices and encryption keys are kept";

        // The role that runs Plan has no permission to read Kibana's ECR repository until Kibana is deployed.
        if (state?.DeployedTask is not { } deployedTask) return $"start {version} after the roll";

        var (_, digest) = await plannedImage.Kibana.FindInRegistryAsync(cancellation);
        if (deployedTask.Version != version)
            return $"after upgrading Elasticsearch, stop Kibana {deployedTask.Version}, then start Kibana {version}";

        if (deployedTask.Image.Split('@')[^1] != digest)
            return "after the roll, start a task with the new image, then stop the old task";

        if (deployedTask.MemoryGiB != context.Settings.Infra.KibanaMemory)
            return $"start a task with {context.Settings.Infra.KibanaMemory} GiB of memory, "
                + $"then stop the old task with {deployedTask.MemoryGiB} GiB";

        var deployedKibana = cluster!.Kibana!;
        if (await deployedKibana.HaveSecretsChangedAsync(deployedTask, cancellation))
            return "after the roll, start a task with the changed secrets, then stop the old task";

        var outputs = deployedKibana.Outputs;
        var keepsAddress = outputs.HasAddressOf(context.Settings.Infra)
            && deployedTask.HasAddressOf(outputs)
            && outputs.TargetGroups.All(state.IsAttachedTo);
        if (!keepsAddress) return "start a task with the new URL or load balancer settings, then stop the old task";

        var getsNewZone = context.Settings.Infra.Zones.Except(cluster!.Infra.Zones).Any();
        if (getsNewZone || !state.HasSubnetsOf(outputs)) return "after the roll, start a task in the new subnets, then stop the old task";
        return state.Problem is { } problem ? $"restart Kibana after the roll, because {problem}" : null;
    }

    private async Task<bool> HaveSecretsChangedAsync(KibanaTask running, CancellationToken cancellation)
    {
        try
        {
            var keystore = await KeystoreAsync(cancellation);
            return keystore.Fingerprint != running.SecretVersions;
        }
        catch (StageException error) when (error.InnerException is RefusedPortException)
        {
            // If access is denied, assume that the secrets are unchanged. The nightly workflow's read-only IAM role lacks permission to
            // list Kibana's SSM parameters, because that permission would also let it read the secrets.
            return false;
        }
    }

    private Task<KibanaKeystore> KeystoreAsync(CancellationToken cancellation) =>
        KibanaKeystore.ReadAsync(cluster.Secrets.Store, cluster.Secrets.Names, cancellation);

    private static Quorum.Base.Running.Finding Evaluate(KibanaState state, string version)
    {
        if (state.Problem is { } problem) return Quorum.Base.Running.Finding.Fail(problem);
        if (state.DeployedTask?.Version != version)
            return Quorum.Base.Running.Finding.Fail($"Kibana runs version {state.DeployedTask?.Version}, not {version}");

        var groups = state.DeployedTask.TargetGroups.Where(state.IsAttachedTo).Select(TargetGroupReader.NameOf).ToList();
        return Quorum.Base.Running.Finding.Pass(
            groups is [] ? $"{state}" : $"{state}, and passes the load balancer health check of {Words.List(groups)}");
    }

    private async Task RequireClusterReadyAsync(string version, CancellationToken cancellation)
    {
        var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        var nodes = await client.NodesAsync(cancellation);
        var minVersion = ElasticsearchVersion.Parse(version);
        var upToDateNodes = nodes.Where(node => ElasticsearchVersion.Parse(node.Version) >= minVersion).Select(node => node.Name);
        var outdatedSlots = cluster.Infra.Slots.Select(slot => slot.Name).Except(upToDateNodes).ToList();
        if (outdatedSlots.Count > 0)
            throw new StageException(
                $"Kibana {version} was not started: every node must run Elasticsearch {version} or newer. "
                    + $"These nodes are older or missing: {Words.List(outdatedSlots)}.",
                $"to see the nodes, run {Advice.Status}; to finish the roll, run {Advice.Deploy}");

        var settings = await client.EffectiveSettingsAsync(cancellation);
        if (settings.Find(DisablingSettings.Enable) is { } allocation && allocation.Value.ToLowerInvariant() != "all")
            throw new StageException(
                $"Kibana {version} was not started: its saved object migration would never finish, "
                    + $"because {allocation.Name} is {allocation.Value}.",
                $"unless somebody still needs the setting, reset it: {Superuser.ResetSetting(allocation, "all")}, then run {Advice.Rerun}");
    }

    private async Task<KibanaSecrets> SecretsAsync(CancellationToken cancellation)
    {
        var login = await cluster.LoginAsync(ClusterUse.Admin, cancellation);
        var superuser = login is null ? null : cluster.Connect(login, await cluster.NodesAsync(cancellation));
        return new(cluster.Secrets.Store, cluster.Secrets.Names, superuser, context.Clock);
    }
}
