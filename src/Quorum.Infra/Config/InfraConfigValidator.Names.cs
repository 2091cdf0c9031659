namespace Quorum.Infra.Config;

// Validates the names of the cluster, its region, its account and its ECR repository.
internal static partial class InfraConfigValidator
{
    private const string EcrNamePattern = @"^(?=.{2,256}\z)[a-z0-9]+([._-][a-z0-9]+)*(/[a-z0-9]+([._-][a-z0-9]+)*)*\z";

    // Name prefixes that AWS reserves for security groups, load balancers or buckets. AWS would reject them only midway through a
    // deployment.
    private static readonly string[] ReservedPrefixes = ["sg-", "internal-", "sthree-", "amzn-s3-demo-"];

    private static IEnumerable<Rule> ClusterName(InfraConfig config)
    {
        var name = config.ClusterName;
        yield return new(
            Matches(name, @"^(?=.{2,24}\z)[a-z][a-z0-9]*(-[a-z0-9]+)*\z"),
            "clusterName", name,
            "2 to 24 lower-case letters, digits and single hyphens, beginning with a letter, e.g. quorum-staging");
        yield return new(
            !ReservedPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)),
            "clusterName", name,
            $"a name without a prefix that AWS reserves ({string.Join(", ", ReservedPrefixes)}), "
                + "because the security groups, load balancer and bucket are named after the cluster");
    }

    private static IEnumerable<Rule> RegionAndAccount(InfraConfig config)
    {
        yield return new(
            Matches(config.Region, @"^[a-z]{2}(-[a-z]+)+-[1-9]\z"),
            "region", config.Region,
            "an AWS region, e.g. eu-central-1");
        yield return new(
            !Matches(config.Region, "^(cn|us-gov|us-iso[a-z]?|eu-iso[a-z]?)-"),
            "region", config.Region,
            "a region in the standard aws partition, e.g. eu-central-1: "
                + "Quorum's policies use ARNs that begin with arn:aws:, which IAM refuses in China, GovCloud "
                + "and the isolated regions");
        yield return new(
            Matches(config.AccountId, @"^[0-9]{12}\z"),
            "accountId", config.AccountId,
            "the 12 digits of the AWS account to deploy into, e.g. 123456789012");
    }

    private static IEnumerable<Rule> RepositoryName(InfraConfig config)
    {
        yield return new(
            Matches(config.RepositoryName, EcrNamePattern),
            "repositoryName", config.RepositoryName,
            "an ECR repository name of 2 to 256 characters, e.g. quorum/elasticsearch; "
                + "use lower-case letters and digits, with single dots, underscores, hyphens or slashes as separators");
        yield return new(
            !config.Kibana || config.KibanaRepositoryName.Length <= 256,
            "repositoryName", config.RepositoryName,
            "a shorter name: Quorum appends /kibana for Kibana's repository, and ECR allows at most 256 characters");
    }
}
