using System.Text.Json;
using Amazon.SimpleSystemsManagement;
using Quorum.Clients.Aws;
using Quorum.Clients.Changes;
using Quorum.Clients.Local;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Running;
using Quorum.Settings;

namespace Quorum.Stack;

/// <summary>
/// The SSM parameter that records where a cluster's Pulumi state is, and which Pulumi commands are unfinished. All of the cluster's IAM
/// roles may read it.
/// </summary>
/// <param name="Home">The location of the state. Null if the cluster has no stack, or was deployed only by Quorum releases that did not
/// record the location.</param>
/// <param name="Runs">The Pulumi commands that have started since the last successful command.</param>
internal sealed record StackRecord(StackHome? Home, IReadOnlyList<EngineRun> Runs)
{
    public static StackRecord None { get; } = new(null, []);

    public static string ParameterOf(QuorumSettings settings) => settings.ParameterPath + RecordName.Stack;

    public static async Task<StackRecord> ReadAsync(
        IAmazonSimpleSystemsManagement ssm, QuorumSettings settings, CancellationToken cancellation)
    {
        var stored = await AwsFailures.Explain(
            "The SSM parameter that tracks the Pulumi stack could not be read",
            "ssm:GetParameter",
            () => new RecordStore(ssm, settings.ParameterPath).ReadAsync(RecordName.Stack, cancellation));

        // It is safe to treat a missing or invalid SSM parameter as empty. Quorum then removes no Pulumi lock automatically, and still
        // refuses to create a second stack if it finds the cluster's resources in AWS.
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
internal sealed record StackHome(string Stack, string Backend)
{
    public static StackHome Of(QuorumSettings settings) => Of(settings.Profile, settings.Infra.StateBackend);

    public static StackHome Of(string stack, string stateBackend)
    {
        var backend = stateBackend.Split('?')[0].TrimEnd('/');
        if (backend.Split("://", 2) is [var scheme, var rest]) backend = $"{scheme}://{rest.Split('@')[^1]}";
        return new(stack, backend);
    }

    public bool MayBe(StackHome other) => Stack == other.Stack && (Backend == other.Backend || Backend == "" || other.Backend == "");

    public override string ToString() => $"stack {Stack} in {(Backend == "" ? "the backend of `pulumi login`" : Backend)}";
}

/// <summary>
/// A Pulumi command that Quorum has started, recorded so that a later run can recognize a stack lock that the command left behind. The
/// lock's user, host and time must all match, because host names are not unique.
/// </summary>
/// <param name="Runner">The user, host and id of the Quorum process, and the command's start time.</param>
/// <param name="Place">Identifies where the process ran; see <see cref="Processes.Place"/>.</param>
/// <param name="Until">The latest time at which the command can have taken the lock.</param>
internal sealed record EngineRun(StackLock Runner, string Place, bool HeldClusterLock, DateTimeOffset Until)
{
    private static readonly TimeSpan LocksWithin = TimeSpan.FromMinutes(1);

    /// <summary>Pulumi writes a lock's time in whole seconds.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(1);

    public static EngineRun Begin(DateTimeOffset now, bool holdsClusterLock) =>
        new(StackLock.OfThisProcess(now), Processes.Place, holdsClusterLock, now + LocksWithin);

    public EngineRun EndedAt(DateTimeOffset end) => end < Until ? this with { Until = end } : this;

    /// <summary>Returns true if this command took Pulumi's stack lock and is no longer running.</summary>
    /// <param name="holdsClusterLock">True if the caller holds Quorum's separate cluster lock. Any run that held the cluster lock earlier
    /// must then have stopped.</param>
    public bool HasAbandoned(StackLock held, bool holdsClusterLock)
    {
        var isOurs = (held.User, held.Host) == (Runner.User, Runner.Host) && held.Since >= Runner.Since - Rounding && held.Since <= Until;
        var isOver = (HeldClusterLock && holdsClusterLock) || Processes.HasExited(Place, Runner.Pid);

        // Pulumi is a separate process, and keeps running if only the build is killed.
        var engineLives = Place == Processes.Place && held.Pid != Runner.Pid && Processes.IsAlive(held.Pid);
        return isOurs && isOver && !engineLives;
    }
}
