using System.Collections.Concurrent;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Local;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running.Unfinished;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Base.Running;

/// <summary>The settings and clients that all commands of a run share. Command results are not stored here.</summary>
internal sealed class StageContext(QuorumSettings settings, IClock clock) : IDisposable
{
    private readonly ConcurrentDictionary<Type, object> _singletons = [];
    private bool _areSettingsResolved;
    private SessionTunnels? _tunnels;

    /// <summary>The run's settings. Values from the embedded AWS are added once the run has connected to it.</summary>
    public QuorumSettings Settings { get; private set; } = settings;

    public IClock Clock => field ??= new PollingClock(clock, () => Facts);

    /// <summary>
    /// A clock without side effects, for request timeouts. In contrast, sleeping on <c>Clock</c> clears the cache of API responses, so that
    /// a polling loop reads fresh data.
    /// </summary>
    internal IClock PlainClock => clock;

    internal Facts Facts => Aws.Facts;

    public AwsClients Aws { get; internal init; } = new(settings, clock);

    internal BastionLookup Bastion => LazyInitializer.EnsureInitialized(
        ref field, () => new(Aws.Ec2, Aws.Ssm, Settings.ClusterName, Clock) { WhyMissing = WhyNoBastionAsync });

    /// <summary>The Session Manager tunnels. They stay open across commands and are closed at the end of the run.</summary>
    internal SessionTunnels Tunnels => LazyInitializer.EnsureInitialized(
        ref _tunnels, () => new(Aws.Ssm, Bastion, SessionPlugin.For(Settings), Settings.ClusterName, PlainClock));

    /// <summary>Shows a message to the user immediately, separate from a command's data output.</summary>
    internal Action<string> Say { get; set; } = line => Console.Error.WriteLine(line);

    /// <summary>Writes the files that a command exists to produce. The command fails without them.</summary>
    internal ArtifactStore Artifacts => new(Settings.ArtifactsFolder, Redaction.Shared);

    /// <summary>Writes the files that only report on a run. A failure is a warning.</summary>
    internal ArtifactStore Reports => new(Settings.ArtifactsFolder, Redaction.Shared) { Warn = Say };

    internal RecordStore Records => new(Aws.Ssm, Settings.ParameterPath);

    /// <summary>
    /// Everything that Quorum told the user this deployment would remove. The user's confirmation covers no other removal.
    /// </summary>
    internal HashSet<string> ListedRemovals { get; } = [];

    /// <summary>Whether a stage has looked for changes of retentions. From then on, only the writes themselves are checked.</summary>
    internal bool AreRetentionsChecked { get; set; }

    /// <summary>The stack's snapshot options before this deployment changed them. Null in any other run.</summary>
    internal SnapshotPlan? FormerSnapshotPlan { get; set; }

    internal WorkStore UnfinishedWorkStore => new(Aws.Ssm, Settings.ParameterPath);

    internal EcsClusterReader EcsCluster => new(Aws.Ecs, Settings.EcsClusterName);

    /// <summary>True while Pulumi updates the stack. An interrupt must then give Pulumi time to finish.</summary>
    public bool IsUpdatingTheStack { get; internal set; }

    /// <summary>True once this run has replaced an outdated embedded AWS, whose nodes then have to start again.</summary>
    internal bool HasRestartedLocalCloud { get; private set; }

    /// <summary>
    /// Returns the run's single instance of a type, and creates it on first use. Features can thus keep per-run state without this class
    /// depending on them.
    /// </summary>
    internal T GetOrCreate<T>(Func<T> create) where T : class => (T)_singletons.GetOrAdd(typeof(T), _ => create());

    /// <summary>
    /// Connects to this checkout's embedded AWS, and replaces it if it is outdated. Then adds the values that it reports, such as the base
    /// image, to <see cref="Settings"/>.
    /// </summary>
    /// <returns>True if the embedded AWS was replaced.</returns>
    internal async Task<bool> ConnectToLocalCloudAsync(CancellationToken cancellation)
    {
        var process = new LocalCloudProcess(Settings, Clock);
        var running = await process.FindAsync(cancellation)
            ?? throw new StageException("The embedded AWS of this checkout is not running.", Advice.Deploy);

        var hasRestarted = false;
        if (process.IsOutdated(running))
            (running, hasRestarted) = await process.EnsureStartedAsync(LocalCloudProgram.Location, cancellation);
        HasRestartedLocalCloud |= hasRestarted;

        ResolveSettingsFrom(running);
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
    /// Adds the values that a running embedded AWS reports, such as the base image, to <see cref="Settings"/>. Never starts the embedded
    /// AWS, so it is safe in a dry run.
    /// </summary>
    internal async Task ResolveSettingsAsync(CancellationToken cancellation)
    {
        if (Settings.Cloud != CloudKind.Local || _areSettingsResolved) return;

        var running = await FindLocalCloudAsync(cancellation);
        if (running is not null) ResolveSettingsFrom(running);
    }

    private void ResolveSettingsFrom(LocalCloudHealth running)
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
        using var autoScaling = Aws.SigningClient(ScalingActivities.Service);
        return await MissingInstance.ReadAsync(autoScaling, "the bastion", group, cancellation);
    }
}
