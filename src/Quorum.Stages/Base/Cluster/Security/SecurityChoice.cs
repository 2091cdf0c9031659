using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Security;

/// <summary>Input of the decision whether a cluster has security.</summary>
/// <param name="Wanted">The parameter ClusterSecurity.</param>
/// <param name="HasMaterial">Certificates were made for this cluster before.</param>
/// <param name="Formed">The cluster has formed before.</param>
/// <param name="ImageHasSecurity">False for images for tests on a machine without a registry: they have no x-pack.</param>
internal sealed record SecurityFacts(bool Wanted, CloudKind Cloud, bool HasMaterial, bool Formed, bool ImageHasSecurity)
{
    /// <summary>The cluster's SSM path, for error messages.</summary>
    internal string Path { get; init; } = SecretNames.PathPlaceholder;
}

/// <summary>
/// Decides whether the cluster has TLS and users, before the first task definition is made. Afterwards the parameter <c>tls/state</c>
/// tells.
/// </summary>
internal sealed record SecurityChoice(bool On, string Why)
{
    /// <summary>Refuses to switch TLS off on AWS, or for a cluster that has it.</summary>
    internal static Problem? RefusalToSwitchOff(CloudKind cloud, bool hasMaterial) => (cloud, hasMaterial) switch
    {
        (CloudKind.Aws, _) => new(
            "ClusterSecurity = off, but a cluster on AWS must use TLS and passwords.",
            "remove the ClusterSecurity parameter, or set it to on"),
        (_, true) => new(
            "ClusterSecurity = off, but this cluster was formed with TLS and passwords.",
            $"keep this cluster: {Advice.Rerun.With("--cluster-security", "on")}\n"
                + $"or delete it with all its data, because an existing cluster cannot switch TLS off: {Advice.Forget}"),
        _ => null,
    };

    /// <exception cref="StageException">The choice is not possible.</exception>
    public static SecurityChoice Decide(SecurityFacts facts) => facts switch
    {
        { Wanted: false } when RefusalToSwitchOff(facts.Cloud, facts.HasMaterial) is { } refusal => throw refusal.ToException(),
        { HasMaterial: true } => new(true, "TLS and users"),
        { Formed: true, Cloud: CloudKind.Aws } => throw new StageException(
            $"The cluster has formed with TLS, but its certificates are gone from SSM: {facts.Path}/tls/state is missing. "
                + "Quorum does not issue new certificates, because the running nodes would reject them.",
            "restore the SSM parameters, or restore a snapshot into a new cluster"),
        { Formed: true } => new(
            false,
            $"none: this local cluster was formed without TLS and cannot switch it on; "
                + $"if you need TLS, delete the cluster and its data: {Advice.Forget}"),
        { Wanted: false } => new(false, "none: switched off by ClusterSecurity = off"),
        { ImageHasSecurity: false } =>
            new(false, "none: the test image quorum.test/elasticsearch has no x-pack, which TLS and users need"),
        _ => new(true, "TLS and users"),
    };
}
