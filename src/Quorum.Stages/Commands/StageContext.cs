using Quorum.Access;
using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Local;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Settings;
using Quorum.Verification;

namespace Quorum.Pipeline;

/// <summary>What all stages of a run need. It holds nothing that a stage made: that travels as a return value.</summary>
public sealed class StageContext(QuorumSettings settings, IClock clock) : IDisposable
{
    private static readonly TimeSpan RestartLimit = TimeSpan.FromMinutes(2), RestartPoll = TimeSpan.FromSeconds(1);
    private KeyValuePair<string, string>? _account;
    private bool _hasRestartedLocalCloud;
    private bool _areSettingsResolved;
    private SessionTunnels? _tunnels;

    /// <summary>On the embedded AWS, they have what only it knows from the moment that it has been reached.</summary>
    public QuorumSettings Settings { get; private set; } = settings ?? throw new ArgumentNullException(nameof(settings));

    public IClock Clock { get; } = clock;

    public AwsClients Aws { get; internal init; } = new(settings);

    public UpgradeCheck Upgrade => field ??= new(this);

    internal ClusterLock Lock => field ??= new(this);

    internal BastionLookup Bastion => LazyInitializer.EnsureInitialized(
        ref field, () => new(Aws.Ec2, Aws.Ssm, Settings.ClusterName, Clock) { WhyMissing = WhyNoBastionAsync });

    /// <summary>They outlive a stage, and end with the run.</summary>
    internal SessionTunnels Tunnels => LazyInitializer.EnsureInitialized(
        ref _tunnels, () => new(Aws.Ssm, Bastion, SessionPlugin.For(Settings), Settings.ClusterName, Clock));

    /// <summary>Shows a line to a person at once. It never goes into a command's data.</summary>
    internal Action<string> Tell { get; set; } = line => Console.Error.WriteLine(line);

    internal ArtifactStore Artifacts => new(Settings.ArtifactsFolder, Redaction.Shared);

    internal SsmRollStore Store => new(Aws.Ssm, Settings.ParameterPath);

    internal EcsClusterReader EcsCluster => new(Aws.Ecs, Settings.EcsClusterName);

    internal DeployedImages DeployedImages => new(Aws.Ecs, Aws.Ssm, Settings);

    /// <summary>While it is true, an interrupt must leave Pulumi the time to finish.</summary>
    public bool IsUpdatingTheStack { get; internal set; }

    /// <summary>Asks whose account the credentials belong to, once per run, before anything on AWS is changed.</summary>
    /// <returns>For the stage's outcome.</returns>
    /// <exception cref="StageException">It is not the account that the settings name.</exception>
    public async Task<KeyValuePair<string, string>> RequireAccountAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation) =>
        _account ??= Preflight.Require(
            await VerifyReader.ReadCallerAsync(Aws, Settings, cancellation),
            Preflight.BeforeTheFirstChange,
            RollPolicies.For(Settings).SkipRules,
            progress);

    /// <summary>The same on AWS only: the embedded AWS has one account, and a dry run may find it down.</summary>
    public async Task RequireAccountOnAwsAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (Settings.Cloud == CloudKind.Aws) await RequireAccountAsync(progress, cancellation);
    }

    /// <summary>Changes the cluster under its lock: a second deployment is refused before it has changed anything.</summary>
    /// <exception cref="RollLockedException">Somebody else is at work.</exception>
    public async Task<T> LockedAsync<T>(Func<Task<T>> change, CancellationToken cancellation)
    {
        await using var hold = await Lock.HoldAsync(cancellation);
        return await change();
    }

    /// <summary>
    /// Checks the account and holds the lock. The runner calls it for each command that changes a cluster. The public methods that do so
    /// call it too, because programs use them without the runner.
    /// </summary>
    internal async Task<IAsyncDisposable> BeginChangeAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await RequireAccountAsync(progress, cancellation);
        return await Lock.HoldAsync(cancellation);
    }

    /// <summary>The cluster as an earlier run provisioned it.</summary>
    /// <exception cref="StageException">Nothing is provisioned yet, or the embedded AWS does not run.</exception>
    public async Task<ProvisionedCluster> ReadClusterAsync(CancellationToken cancellation)
    {
        await RequireLocalCloudAsync(cancellation);
        var cluster = new ProvisionedCluster(this, await new ProvisionStage(Clock).ReadOutputsAsync(Settings, cancellation));
        if (_hasRestartedLocalCloud && await cluster.HasFormedAsync(cancellation))
            await new Wait("the nodes of the restarted embedded AWS", RestartLimit, RestartPoll, Clock).UntilAsync(
                async () => await cluster.StatusOrNullAsync(cancellation) is { Health: HealthStatus.Green or HealthStatus.Yellow },
                cancellation);
        return cluster;
    }

    /// <summary>
    /// For commands that do not start our embedded AWS: another checkout's may have the port, and its cluster must not be touched.
    /// It also resolves <see cref="Settings"/>, as <c>LocalUp</c> does for the commands that follow it.
    /// </summary>
    /// <exception cref="StageException">The profile is local, and its embedded AWS does not run.</exception>
    /// <returns>True when an outdated one was running, and the present one has just taken over.</returns>
    public async Task<bool> RequireLocalCloudAsync(CancellationToken cancellation)
    {
        if (Settings.Cloud != CloudKind.Local) return false;
        LocalClusterName.Require(Settings);
        var process = new LocalCloudProcess(Settings, Clock);
        var running = await process.FindAsync(cancellation)
            ?? throw new StageException("The embedded AWS of this checkout does not run.", Advice.Deploy);

        var hasRestarted = false;
        if (process.IsOutdated(running))
            (running, hasRestarted) = await process.EnsureStartedAsync(LocalCloudProgram.Location, cancellation);
        _hasRestartedLocalCloud |= hasRestarted;

        Resolve(running);
        return hasRestarted;
    }

    /// <summary>For a dry run, which starts nothing: resolves <see cref="Settings"/> if the embedded AWS runs.</summary>
    internal async Task ResolveSettingsAsync(CancellationToken cancellation)
    {
        if (Settings.Cloud != CloudKind.Local || _areSettingsResolved) return;

        var process = new LocalCloudProcess(Settings, Clock);
        var running = await process.FindAsync(cancellation);
        if (running is not null && !process.IsOutdated(running)) Resolve(running);
    }

    private void Resolve(LocalCloudHealth running)
    {
        if (!_areSettingsResolved) Settings = ResolvedSettings.Of(Settings, running);
        _areSettingsResolved = true;
    }

    public void Dispose()
    {
        _tunnels?.Dispose();
        Aws.Dispose();
    }

    private async Task<MissingInstance> WhyNoBastionAsync(string group, CancellationToken cancellation)
    {
        using var autoScaling = Aws.Signed(ScalingActivities.Service);
        return await MissingInstance.ReadAsync(autoScaling, "the bastion", group, cancellation);
    }
}
