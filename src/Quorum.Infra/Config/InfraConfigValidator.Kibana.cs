namespace Quorum.Infra.Config;

// Validates the options for Kibana's host name, certificate and load balancer.
internal static partial class InfraConfigValidator
{
    internal const string HostNamePattern = @"^(?=.{1,253}\z)((?!-)[a-z0-9-]{1,63}(?<!-)\.)+[a-z][a-z0-9-]{0,62}(?<!-)\z";

    /// <summary>A security group allows 60 inbound rules, and one rule is already used for the clients' security group.</summary>
    private const int MaxKibanaCidrs = 59;

    private static IEnumerable<Rule> KibanaAddress(InfraConfig config)
    {
        const string enableKibanaHint = "Kibana to be enabled; set \"Kibana\": true in the profile, or remove this option";
        var host = config.KibanaHost;
        yield return new(host == "" || config.Kibana, "kibanaHost", host, enableKibanaHint);

        // Hide a PEM value, because a user may paste the certificate and its private key by mistake.
        var certificate = config.KibanaCertificate;
        var displayValue = certificate.Contains("-----", StringComparison.Ordinal) ? "(secret)" : certificate;
        var certificatePrefix = config.Arn("acm", "certificate/");
        yield return new(
            IsEmptyOrMatchesArn(certificate, certificatePrefix, "[0-9a-f-]{36}"),
            "kibanaCertificate", displayValue,
            $"the ARN of a certificate in the cluster's account and region: {certificatePrefix}ID");
        yield return new(certificate == "" || host != "", "kibanaHost", host, "the host name that kibanaCertificate was issued for");

        var blocks = config.KibanaCidrs;
        var arePrivate = blocks.All(cidr => ParseCidr(cidr) is { } block && IsPrivate(block));
        yield return new(
            arePrivate && AreDistinct(blocks) && blocks.Count <= MaxKibanaCidrs,
            "kibanaCidrs", string.Join(',', blocks),
            $"up to {MaxKibanaCidrs} different private IPv4 blocks with no host bits set, e.g. 10.8.0.0/16");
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
        var groupPrefix = config.Arn("elasticloadbalancing", "targetgroup/");
        yield return new(group == "" || config.Kibana, "kibanaTargetGroup", group, enableKibanaHint);
        yield return new(
            IsEmptyOrMatchesArn(group, groupPrefix, "[A-Za-z0-9-]{1,32}/[0-9a-f]{16}"),
            "kibanaTargetGroup", group,
            $"the ARN of a target group in the cluster's account and region: {groupPrefix}NAME/ID");
    }

    private static bool IsEmptyOrMatchesArn(string arn, string prefix, string suffixPattern) =>
        arn == "" || (arn.StartsWith(prefix, StringComparison.Ordinal) && Matches(arn[prefix.Length..], $@"^{suffixPattern}\z"));
}
