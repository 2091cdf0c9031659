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

/// <summary>What a cluster knows about its stack. It is one SSM parameter beside the lock, so every role may read it.</summary>
/// <param name="Home">Null when the cluster has no stack, or only an earlier release has used it.</param>
/// <param name="Runs">The commands of the engine that have begun since the last one that succeeded.</param>
internal sealed record StackRecord(StackHome? Home, IReadOnlyList<EngineRun> Runs)
{
    public static StackRecord None { get; } = new(null, []);

    public static string ParameterOf(QuorumSettings settings) => settings.ParameterPath + RecordName.Stack;

    public static async Task<StackRecord> ReadAsync(
        IAmazonSimpleSystemsManagement ssm, QuorumSettings settings, CancellationToken cancellation)
    {
        var stored = await AwsFailures.Explain(
            "The record of the stack could not be read",
            "ssm:GetParameter",
            () => new RecordStore(ssm, settings.ParameterPath).ReadAsync(RecordName.Stack, cancellation));

        // Without a record, the guard goes by the account alone, and no lock counts as ours.
        return RecordStore.Parse<StackRecord>(stored, JsonFormats.Strict) ?? None;
    }

    public Task WriteAsync(IAmazonSimpleSystemsManagement ssm, QuorumSettings settings) => AwsFailures.Explain(
        "The record of the stack could not be written",
        "ssm:PutParameter",
        () => new RecordStore(ssm, settings.ParameterPath)
            .WriteAsync(RecordName.Stack, JsonSerializer.Serialize(this, JsonFormats.Strict), CancellationToken.None));
}

/// <summary>Where a stack's state is.</summary>
/// <param name="Backend">Has no login and no options. It is empty when <c>pulumi login</c> chooses it.</param>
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

/// <summary>One command of the engine that a run of Quorum has started. Machines share names, so the time must fit too.</summary>
/// <param name="Runner">The run's own process, and the time of the start by its clock.</param>
/// <param name="Place">As <see cref="Processes.Place"/>.</param>
/// <param name="Until">The command cannot have taken the lock later than this.</param>
internal sealed record EngineRun(StackLock Runner, string Place, bool HeldClusterLock, DateTimeOffset Until)
{
    private static readonly TimeSpan LocksWithin = TimeSpan.FromMinutes(1);

    /// <summary>Pulumi writes a lock's time in whole seconds.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(1);

    public static EngineRun Begin(DateTimeOffset now, bool holdsClusterLock) =>
        new(StackLock.OfThisProcess(now), Processes.Place, holdsClusterLock, now + LocksWithin);

    public EngineRun EndedAt(DateTimeOffset end) => end < Until ? this with { Until = end } : this;

    /// <summary>Returns true when this command took the lock, and has ended.</summary>
    /// <param name="holdsClusterLock">The caller holds it, so a run that held it earlier is over.</param>
    public bool HasLeft(StackLock held, bool holdsClusterLock)
    {
        var isOurs = (held.User, held.Host) == (Runner.User, Runner.Host) && held.Since >= Runner.Since - Rounding && held.Since <= Until;
        var isOver = (HeldClusterLock && holdsClusterLock) || Processes.HasEnded(Place, Runner.Pid);

        // Pulumi is a process of its own, and goes on when only the build is killed.
        var engineLives = Place == Processes.Place && held.Pid != Runner.Pid && Processes.IsAlive(held.Pid);
        return isOurs && isOver && !engineLives;
    }
}
