namespace Quorum.Infra.Config;

// Validates the options for Kibana's host name, certificate and load balancer.
internal static partial class InfraConfigValidator
{
    internal const string HostName = @"^(?=.{1,253}\z)((?!-)[a-z0-9-]{1,63}(?<!-)\.)+[a-z][a-z0-9-]{0,62}(?<!-)\z";

    /// <summary>A security group allows 60 inbound rules, and one rule is already used for the clients' security group.</summary>
    private const int MaxKibanaBlocks = 59;

    private static IEnumerable<Rule> KibanaAddress(InfraConfig config)
    {
        const string needsKibana = "Kibana to be enabled; set \"Kibana\": true in the profile, or remove this option";
        var host = config.KibanaHost;
        yield return new(host == "" || config.Kibana, "kibanaHost", host, needsKibana);

        // Hide a PEM value, because a user may paste the certificate and its private key by mistake.
        var certificate = config.KibanaCertificate;
        var shown = certificate.Contains("-----", StringComparison.Ordinal) ? "(secret)" : certificate;
        var certificates = config.Arn("acm", "certificate/");
        yield return new(
            IsEmptyOrBelow(certificate, certificates, "[0-9a-f-]{36}"),
            "kibanaCertificate", shown,
            $"the ARN of a certificate in the cluster's account and region: {certificates}ID");
        yield return new(certificate == "" || host != "", "kibanaHost", host, "the host name that kibanaCertificate was issued for");

        var blocks = config.KibanaCidrs;
        var arePrivate = blocks.All(cidr => Block(cidr) is { } block && IsPrivate(block));
        yield return new(
            arePrivate && AreDistinct(blocks) && blocks.Count <= MaxKibanaBlocks,
            "kibanaCidrs", string.Join(',', blocks),
            $"up to {MaxKibanaBlocks} different private IPv4 blocks with no host bits set, e.g. 10.8.0.0/16");
        yield return new(
            blocks.Count == 0 || certificate != "",
            "kibanaCidrs", string.Join(',', blocks),
            "kibanaCertificate to be set too: this option applies to Kibana's load balancer, "
                + "which Quorum creates only if you specify a certificate");

        yield return new(
            config.KibanaTimeout == InfraConfig.AlbIdleSeconds || certificate != "",
            "kibanaTimeout", $"{config.KibanaTimeout}",
            "kibanaCertificate to be set too: this option applies to Kibana's load balancer, "
                + "which Quorum creates only if you specify a certificate. If you use your own load balancer, set the timeout there");

        var group = config.KibanaTargetGroup;
        var groups = config.Arn("elasticloadbalancing", "targetgroup/");
        yield return new(group == "" || config.Kibana, "kibanaTargetGroup", group, needsKibana);
        yield return new(
            IsEmptyOrBelow(group, groups, "[A-Za-z0-9-]{1,32}/[0-9a-f]{16}"),
            "kibanaTargetGroup", group,
            $"the ARN of a target group in the cluster's account and region: {groups}NAME/ID");
    }

    private static bool IsEmptyOrBelow(string arn, string start, string rest) =>
        arn == "" || (arn.StartsWith(start, StringComparison.Ordinal) && Is(arn[start.Length..], $@"^{rest}\z"));
}
