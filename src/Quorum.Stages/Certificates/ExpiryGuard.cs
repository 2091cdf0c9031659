using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Certificates;

/// <summary>
/// Halts a roll when a certificate expires during it. A node that restarted then could not join the others, and the way
/// back would lead to an expired certificate.
/// </summary>
internal sealed class ExpiryGuard(IEcsPort ecs, CertificateRenewal renewal, IClock clock) : IEcsPort
{
    /// <summary>A failed read must not end the checks for the rest of a long roll.</summary>
    private static readonly TimeSpan Unknown = TimeSpan.FromMinutes(10);

    /// <summary>Null until the dates are read.</summary>
    private DateTimeOffset? _validUntil;

    /// <summary>Makes the certificates in SSM fresh, and notes how long the roll needs no other look at them.</summary>
    /// <exception cref="RefusedPortException">A slot's certificate has expired.</exception>
    public async Task FreshenAsync(CancellationToken cancellation)
    {
        var lives = await renewal.FreshenAsync(cancellation);
        if (lives?.Expired is { } expired) throw new RefusedPortException($"no node may restart, because {expired}");

        _validUntil = lives?.FirstEnd ?? clock.Now + Unknown;
    }

    public ValueTask<EcsSnapshot> ReadAsync(Goal goal, CancellationToken cancellation) => ecs.ReadAsync(goal, cancellation);

    public ValueTask<ServiceWrite> CreateAsync(int slot, string taskDefinition, CancellationToken cancellation) =>
        ecs.CreateAsync(slot, taskDefinition, cancellation);

    /// <summary>A stop must follow its decision at once, so it waits only for dates that are known to have passed.</summary>
    public async ValueTask<ServiceWrite> StopAsync(int slot, CancellationToken cancellation)
    {
        if (_validUntil <= clock.Now) await FreshenAsync(cancellation);
        return await ecs.StopAsync(slot, cancellation);
    }

    public async ValueTask<ServiceWrite> StartAsync(int slot, string? taskDefinition, CancellationToken cancellation)
    {
        if (_validUntil is null || _validUntil <= clock.Now) await FreshenAsync(cancellation);
        return await ecs.StartAsync(slot, taskDefinition, cancellation);
    }
}
