namespace Quorum.LocalCloud.Balancer;

/// <summary>What a network load balancer thinks of one target. Pure.</summary>
/// <param name="registeredAt">AWS begins to check a target some minutes after it was registered.</param>
/// <param name="threshold">Health checks in a row that change its mind.</param>
internal sealed class TargetHealth(DateTimeOffset registeredAt, int threshold)
{
    /// <summary>"It can take a few minutes for the registration process to complete and health checks to start."</summary>
    public static readonly TimeSpan Registration = TimeSpan.FromMinutes(2);

    /// <summary>
    /// A target that was called unhealthy still gets new connections for this long. AWS does not say so; its users measured 30 to 40 s.
    /// </summary>
    public static readonly TimeSpan Afterglow = TimeSpan.FromSeconds(40);

    private int _against;
    private DateTimeOffset? _unhealthySince;

    public bool IsHealthy { get; private set; }

    public bool GetsConnections(DateTimeOffset now) => IsHealthy || now - _unhealthySince < Afterglow;

    public void Check(bool answered, DateTimeOffset now)
    {
        if (now - registeredAt < Registration) return;
        _against = answered == IsHealthy ? 0 : _against + 1;
        if (_against < threshold) return;
        (IsHealthy, _against) = (answered, 0);
        _unhealthySince = answered ? null : now;
    }
}
