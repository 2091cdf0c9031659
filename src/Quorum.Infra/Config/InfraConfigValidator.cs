using System.Text.RegularExpressions;

namespace Quorum.Infra.Config;

/// <summary>Finds every problem of a configuration before anything is planned.</summary>
internal static partial class InfraConfigValidator
{
    // These are positions in an ARN, which has the form arn:aws:service:region:account:…
    private const int ArnRegionIndex = 3, ArnAccountIndex = 4;

    private static readonly Func<InfraConfig, IEnumerable<Rule>>[] RulesInOrder =
    [
        ClusterName,
        RegionAndAccount,
        RepositoryName,
        CheckAttributes,
        Slots,
        HttpsCertificate,
        KmsKey,
        SecretsProvider,
        Placeholders,
        RestoreSources,
        Backup,
        AlarmTopic,
        AlarmEmails,
        PermissionsBoundary,
        GitHub,
        VolumePerformance,
        Instances,
        ZonesAndAddresses,
        Clients,
        KibanaAddress,
        ExistingVpc,
        BastionSsh,
        ReindexSource,
    ];

    public static IEnumerable<ConfigProblem> Validate(InfraConfig config) => RulesInOrder
        .SelectMany(rules => rules(config))
        .Where(rule => !rule.IsSatisfied)
        .Select(rule => new ConfigProblem(rule.Key, rule.Value, $"expected {rule.Expected}"))
        .Concat(TagRules.Problems(config))
        .Concat(BootScript.Problems(config))
        .Concat(NodeGroupRules.Problems(config));

    private static IEnumerable<Rule> Slots(InfraConfig config)
    {
        yield return new(
            KeptSlots.Read(config.KeptSlots) is not null,
            "keptSlots", "(unreadable)",
            "the JSON that Quorum generates for this internal key of the Pulumi stack's configuration. "
                + "To overwrite the damaged value, run ./build.sh ProvisionInfra");
    }

    private static bool Matches(string text, string pattern) => Regex.IsMatch(text, pattern);

    private static string PartOf(string arn, int part) => arn.Split(':')[part];

    /// <param name="Value">The key's value, as shown in the error message.</param>
    /// <param name="Expected">A description of a valid value. It follows the word "expected" in the message.</param>
    private sealed record Rule(bool IsSatisfied, string Key, string Value, string Expected);
}
