using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Features.Certificates;

/// <summary>
/// Halts a roll if a certificate expires while it runs. A restarted node could then not rejoin the cluster, and a rollback would also use
/// an expired certificate.
/// </summary>
internal sealed class ExpiryGuard(IEcsPort ecs, CertificateRenewal renewal, IClock clock) : IEcsPort
{
    /// <summary>How soon to retry when the expiry dates could not be read, so that one failure does not disable the check.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(10);

    /// <summary>When the certificates must be checked again. Null before the first check.</summary>
    private DateTimeOffset? _nextCheckAt;

    /// <summary>Renews the certificates in SSM if needed, and records when the roll must check them again.</summary>
    /// <exception cref="RefusedPortException">A node still uses an expired certificate, so the roll must halt.</exception>
    public async Task RenewIfNeededAsync(CancellationToken cancellation)
    {
        var dates = await renewal.RenewEarlyAsync(cancellation);
        if (dates?.ExpiredDescription is { } expired) throw new RefusedPortException($"no node may restart, because {expired}");

        _nextCheckAt = dates?.FirstExpiry ?? clock.Now + RetryInterval;
    }

    public ValueTask<EcsSnapshot> ReadAsync(Goal goal, CancellationToken cancellation) => ecs.ReadAsync(goal, cancellation);

    public ValueTask<ServiceWrite> CreateAsync(int slot, string taskDefinition, CancellationToken cancellation) =>
        ecs.CreateAsync(slot, taskDefinition, cancellation);

    /// <summary>
    /// Stops a slot, unless an expired certificate would prevent its node from rejoining. To save time, the check relies on the cached
    /// expiry date until that date has passed.
    /// </summary>
    public async ValueTask<ServiceWrite> StopAsync(int slot, CancellationToken cancellation)
    {
        if (_nextCheckAt <= clock.Now) await RenewIfNeededAsync(cancellation);
        return await ecs.StopAsync(slot, cancellation);
    }

    public async ValueTask<ServiceWrite> StartAsync(int slot, string? taskDefinition, CancellationToken cancellation)
    {
        if (_nextCheckAt is null || _nextCheckAt <= clock.Now) await RenewIfNeededAsync(cancellation);
        return await ecs.StartAsync(slot, taskDefinition, cancellation);
    }
}
