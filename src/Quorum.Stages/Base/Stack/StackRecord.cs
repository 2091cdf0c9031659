using System.Text.Json;
using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Clients.Local;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Engines;
using Quorum.Foundation;

namespace Quorum.Base.Stack;

/// <summary>
/// The SSM parameter that records where a cluster's Pulumi state is, and which Pulumi commands are unfinished. All of the cluster's IAM
/// roles may read it.
/// </summary>
/// <param name="Home">The location of the state. Null if the cluster has no stack, or was deployed only by Quorum releases that did not
/// record the location.</param>
/// <param name="Runs">The Pulumi commands that have started since the last successful command.</param>
internal sealed record StackRecord(StateLocation? Home, IReadOnlyList<EngineRun> Runs)
{
    public static StackRecord None { get; } = new(null, []);

    public static async Task<StackRecord> ReadAsync(
        IAmazonSimpleSystemsManagement ssm, QuorumSettings settings, CancellationToken cancellation)
    {
        var stored = await AwsFailures.Explain(
            "The SSM parameter that tracks the Pulumi stack could not be read",
            "ssm:GetParameter",
            () => new RecordStore(ssm, settings.ParameterPath).ReadAsync(RecordName.Stack, cancellation));

        // Treat a missing or invalid SSM parameter as empty. It only records where the Pulumi state is and which Pulumi commands are
        // unfinished. Without it, Quorum still detects an existing cluster in AWS, but the user must remove a stale Pulumi lock by hand.
        return RecordStore.Parse<StackRecord>(stored, JsonFormats.Strict) ?? None;
    }

    public Task WriteAsync(IAmazonSimpleSystemsManagement ssm, QuorumSettings settings) => AwsFailures.Explain(
        "The SSM parameter that tracks the Pulumi stack could not be written",
        "ssm:PutParameter",
        () => new RecordStore(ssm, settings.ParameterPath)
            .WriteAsync(RecordName.Stack, JsonSerializer.Serialize(this, JsonFormats.Strict), CancellationToken.None));
}

/// <summary>The location of a stack's state.</summary>
/// <param name="Backend">The backend URL without credentials or query. Empty if <c>pulumi login</c> selects the backend.</param>
internal sealed record StateLocation(string Stack, string Backend)
{
    public static StateLocation Of(QuorumSettings settings) => Of(settings.Profile, settings.Infra.StateBackend);

    public static StateLocation Of(string stack, string stateBackend)
    {
        var backend = stateBackend.Split('?')[0].TrimEnd('/');
        if (backend.Split("://", 2) is [var scheme, var rest]) backend = $"{scheme}://{rest.Split('@')[^1]}";
        return new(stack, backend);
    }

    public bool MayEqual(StateLocation other) => Stack == other.Stack && (Backend == other.Backend || Backend == "" || other.Backend == "");

    public override string ToString() => $"stack {Stack} in {(Backend == "" ? "the backend of `pulumi login`" : Backend)}";
}

/// <summary>
/// A record of a Pulumi command that Quorum started. If the command dies and leaves the stack locked, a later run uses this record to
/// recognize the lock as stale.
/// </summary>
/// <param name="Runner">The user, host and id of the Quorum process, and the command's start time.</param>
/// <param name="Place">The machine, boot id and PID namespace in which that process id is valid.</param>
/// <param name="Until">A lock that was created after this time belongs to another command.</param>
internal sealed record EngineRun(StackLock Runner, string Place, bool HeldClusterLock, DateTimeOffset Until)
{
    private static readonly TimeSpan MaxLockDelay = TimeSpan.FromMinutes(1);

    /// <summary>Pulumi writes a lock's time in whole seconds.</summary>
    private static readonly TimeSpan LockTimePrecision = TimeSpan.FromSeconds(1);

    public static EngineRun Begin(DateTimeOffset now, bool holdsClusterLock) =>
        new(StackLock.OfThisProcess(now), Processes.HostIdentity, holdsClusterLock, now + MaxLockDelay);

    public EngineRun EndedAt(DateTimeOffset end) => end < Until ? this with { Until = end } : this;

    /// <summary>Returns true if a Pulumi lock is stale: the recorded command created it, and has since exited.</summary>
    /// <param name="holdsClusterLock">True if the current run holds Quorum's own lock on the cluster, which shows that every earlier holder
    /// has stopped.</param>
    public bool HasAbandoned(StackLock stackLock, bool holdsClusterLock)
    {
        var isOurs = (stackLock.User, stackLock.Host) == (Runner.User, Runner.Host)
            && stackLock.Since >= Runner.Since - LockTimePrecision
            && stackLock.Since <= Until;
        var isStopped = (HeldClusterLock && holdsClusterLock) || Processes.HasExited(Place, Runner.Pid);

        // Pulumi is a separate process, and keeps running if only the build is killed.
        var isEngineAlive = Place == Processes.HostIdentity && stackLock.Pid != Runner.Pid && Processes.IsAlive(stackLock.Pid);
        return isOurs && isStopped && !isEngineAlive;
    }
}
