using Quorum.Aws;
using Quorum.Clients.Access;
using Quorum.Clients.Aws;
using Quorum.Clients.Local;
using Quorum.Clients.Records;
using Quorum.Cluster;
using Quorum.Cluster.History;
using Quorum.Features.Stacks;
using Quorum.Features.Stacks.Company;
using Quorum.Features.UnderWay;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Local;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Settings;
using Quorum.Verification;

namespace Quorum.Pipeline;

/// <summary>What all commands of a run need. It holds nothing that a command has made.</summary>
public sealed class StageContext(QuorumSettings settings, IClock clock) : IDisposable
{
    private static readonly TimeSpan RestartLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RestartPoll = TimeSpan.FromSeconds(1);

    private KeyValuePair<string, string>? _account;
    private bool _hasRestartedLocalCloud;
    private bool _areSettingsResolved;
    private SessionTunnels? _tunnels;

    /// <summary>Once the embedded AWS has been reached, the settings also have what only it knows.</summary>
    public QuorumSettings Settings { get; private set; } =
        settings ?? throw new ArgumentNullException(nameof(settings));

    public IClock Clock { get; } = clock;

    public AwsClients Aws { get; internal init; } = new(settings);

    public UpgradeCheck Upgrade => LazyInitializer.EnsureInitialized(ref field, () => new(this));

    internal ClusterLock Lock => LazyInitializer.EnsureInitialized(ref field, () => new(this));

    internal BastionLookup Bastion => LazyInitializer.EnsureInitialized(
        ref field, () => new(Aws.Ec2, Aws.Ssm, Settings.ClusterName, Clock) { WhyMissing = WhyNoBastionAsync });

    /// <summary>The tunnels outlive a command, and end with the run.</summary>
    internal SessionTunnels Tunnels => LazyInitializer.EnsureInitialized(
        ref _tunnels, () => new(Aws.Ssm, Bastion, SessionPlugin.For(Settings), Settings.ClusterName, Clock));

    /// <summary>Shows a line to a person at once. It never goes into a command's data.</summary>
    internal Action<string> Say { get; set; } = line => Console.Error.WriteLine(line);

    internal ArtifactStore Artifacts => new(Settings.ArtifactsFolder, Redaction.Shared);

    internal SsmRollStore Store => new(Aws.Ssm, Settings.ParameterPath) { Lock = RollPolicies.For(Settings).Lock };

    internal RecordStore Records => new(Aws.Ssm, Settings.ParameterPath);

    internal DeployedStore Deployed => new(Records, Settings);

    /// <summary>The removals that this run has listed before it began. A consent covers no others.</summary>
    internal HashSet<string> ListedRemovals { get; } = [];

    internal WorkStore UnderWay => new(Aws.Ssm, Settings.ParameterPath);

    internal EcsClusterReader EcsCluster => new(Aws.Ecs, Settings.EcsClusterName);

    internal DeployedImages DeployedImages => new(Aws.Ecs, Aws.Ssm, Settings);

    /// <summary>While it is true, an interrupt must leave Pulumi the time to finish.</summary>
    public bool IsUpdatingTheStack { get; internal set; }

    /// <summary>
    /// Asks whose account the credentials belong to, once per run, before anything on AWS is changed.
    /// </summary>
    /// <returns>A fact for the stage's outcome.</returns>
    /// <exception cref="StageException">It is not the account that the settings name.</exception>
    public async Task<KeyValuePair<string, string>> RequireAccountAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        if (_account is not null) return _account.Value;

        var caller = await VerifyReader.ReadCallerAsync(Aws, Settings, cancellation);
        var skipped = RollPolicies.For(Settings).SkipRules;
        _account = Preflight.Require(caller, Preflight.BeforeTheFirstChange, skipped, progress);
        return _account.Value;
    }

    /// <summary>
    /// Checks the account only on AWS. The embedded AWS has one account, and may be down in a dry run.
    /// </summary>
    public async Task RequireAccountOnAwsAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (Settings.Cloud == CloudKind.Aws) await RequireAccountAsync(progress, cancellation);
    }

    /// <summary>Changes the cluster under its lock, so that a second deployment is refused before it begins.</summary>
    /// <exception cref="RollLockedException">Somebody else is at work.</exception>
    public async Task<T> LockedAsync<T>(Func<Task<T>> change, CancellationToken cancellation)
    {
        await using var hold = await Lock.HoldAsync(cancellation);
        return await change();
    }

    /// <summary>
    /// Checks the account and holds the lock. The runner calls it for each command that changes a cluster.
    /// </summary>
    internal async Task<IAsyncDisposable> BeginChangeAsync(
        IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await RequireAccountAsync(progress, cancellation);
        return await Lock.HoldAsync(cancellation);
    }

    internal ProvisionStage Provisioning(PlanCheck? check = null, StackKeeping? keep = null, PlanCheck? beforeUpdate = null) =>
        new(Clock, check: check, keep: keep)
        {
            Clients = StackClients,
            BeforeUpdate = beforeUpdate,
            Fit = Fit,
            Replaced = new(() => Aws.Ec2, Settings),
            Volumes = new(() => Aws.Ec2, Settings, new OtherCopies(this).AreWholeAsync),
            RecordedRelease = async cancellation => (await Deployed.ReadAsync(cancellation)).Stack?.Release,
            IsWholeWithout = new OtherCopies(this).AreWholeAsync,
        };

    /// <summary>Null for a local profile, which has its account to itself.</summary>
    private AccountFit? Fit => Settings.Cloud == CloudKind.Aws ? new(Settings, Aws.Ec2, Aws.Kms) : null;

    /// <summary>Reads what is deployed for a command that only looks. It goes on without the record when that cannot be read.</summary>
    internal async Task<Deployed> LookAtDeployedAsync(CancellationToken cancellation)
    {
        try
        {
            return await IsLocalCloudDownAsync(cancellation) ? new() : await Deployed.ReadAsync(cancellation);
        }
        catch (StageException)
        {
            return new();
        }
    }

    internal StackClients StackClients() => Features.Stacks.StackClients.Of(Aws) with { HoldsClusterLock = Aws.Permit is not null };

    /// <summary>Guards a command that does not read the cluster.</summary>
    /// <returns>The stack on AWS, if it can be read.</returns>
    internal async Task<ResourceGraph?> RefuseWrongStackAsync(CancellationToken cancellation)
    {
        try
        {
            return Settings.Cloud == CloudKind.Aws ? (await Provisioning().ReadAsync(Settings, cancellation)).Graph : null;
        }
        catch (StageException unread) when (unread is not WrongStackException)
        {
            // Such a command needs neither Pulumi nor the right to read the state.
            return null;
        }
    }

    /// <summary>Guards a command that makes something before ProvisionInfra has looked at the account.</summary>
    internal Task RequireFitAsync(ResourceGraph? stack, IProgress<StageProgress> progress, CancellationToken cancellation) =>
        stack is null ? Task.CompletedTask : Fit!.RequireAsync(stack, progress, cancellation);

    /// <summary>Returns the settings with what the caller's role may do to the stack.</summary>
    internal async Task<QuorumSettings> StackSettingsAsync(CancellationToken cancellation)
    {
        if (Settings.Cloud == CloudKind.Local && Aws.Role is null) return Settings;

        var caller = await Aws.Sts.GetCallerIdentityAsync(new(), cancellation);

        // The nightly role reads the state, but not the resources.
        var options = Settings.Provision with { AsDeployRole = Is("deploy"), Refresh = Settings.Provision.Refresh && !Is("nightly") };
        return Settings with { Provision = options };

        bool Is(string role) => caller.Arn.Contains($":assumed-role/{Settings.Infra.RoleName(role)}/", StringComparison.Ordinal);
    }

    /// <summary>The cluster as an earlier run provisioned it.</summary>
    /// <exception cref="StageException">Nothing is provisioned yet, or the embedded AWS does not run.</exception>
    public async Task<ProvisionedCluster> ReadClusterAsync(CancellationToken cancellation)
    {
        await RequireLocalCloudAsync(cancellation);
        var outputs = await Provisioning().ReadOutputsAsync(Settings, cancellation);
        var cluster = new ProvisionedCluster(this, outputs);
        if (!_hasRestartedLocalCloud || !await cluster.HasFormedAsync(cancellation)) return cluster;

        var wait = new Wait("the nodes of the restarted embedded AWS", RestartLimit, RestartPoll, Clock);
        await wait.UntilAsync(ServesAsync, cancellation);
        return cluster;

        async Task<bool> ServesAsync()
        {
            var status = await cluster.StatusOrNullAsync(cancellation);
            return status?.Health is HealthStatus.Green or HealthStatus.Yellow;
        }
    }

    /// <summary>
    /// Makes sure that this checkout's embedded AWS answers. Another checkout's may have the port, and its cluster must
    /// not be touched. It also resolves <see cref="Settings"/>, as <c>LocalUp</c> does for the commands after it.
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

    /// <summary>Returns true when the profile is local, and the embedded AWS does not run or is outdated.</summary>
    internal async Task<bool> IsLocalCloudDownAsync(CancellationToken cancellation) =>
        Settings.Cloud == CloudKind.Local && await FindLocalCloudAsync(cancellation) is null;

    /// <summary>Returns the health of the embedded AWS, or null when it does not run or is outdated.</summary>
    internal async Task<LocalCloudHealth?> FindLocalCloudAsync(CancellationToken cancellation)
    {
        var process = new LocalCloudProcess(Settings, Clock);
        var running = await process.FindAsync(cancellation);
        return running is null || process.IsOutdated(running) ? null : running;
    }

    /// <summary>
    /// Resolves <see cref="Settings"/> if the embedded AWS runs. A dry run uses it, and starts nothing.
    /// </summary>
    internal async Task ResolveSettingsAsync(CancellationToken cancellation)
    {
        if (Settings.Cloud != CloudKind.Local || _areSettingsResolved) return;

        var running = await FindLocalCloudAsync(cancellation);
        if (running is not null) Resolve(running);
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
