namespace Quorum.Infra.Config;

// Validates the options for certificates, encryption and IAM.
internal static partial class InfraConfigValidator
{
    internal const string KeyArnPattern = @"^arn:aws[a-z-]*:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+\z";
    internal const string PolicyArnPattern = @"^arn:aws[a-z-]*:iam::([0-9]{12}|aws):policy/[A-Za-z0-9_+=,.@/-]{1,512}\z";

    private const string GitHubNamePattern = @"^[A-Za-z0-9._/-]{1,255}\z";

    private static IEnumerable<Rule> HttpsCertificate(InfraConfig config)
    {
        var parameterName = config.HttpsCertificate;

        // Hide a PEM value, because a user may paste the certificate and its private key by mistake.
        var displayValue = parameterName.Contains("-----", StringComparison.Ordinal) ? "(secret)" : parameterName;
        yield return new(
            parameterName == "" || Matches(parameterName, @"^/[A-Za-z0-9_./-]{0,126}[A-Za-z0-9_.-]\z"),
            "httpsCertificate", displayValue,
            $"the name of an SSM parameter of up to 128 characters, e.g. {config.ParameterPath}/https, "
                + "or /aws/reference/secretsmanager/NAME for a secret");
        yield return new(
            !Matches(parameterName, "^/quorum/[^/]+/(keystore|logins|roll|tls|users)/"),
            "httpsCertificate", parameterName,
            $"a different SSM path, e.g. {config.ParameterPath}/https, "
                + "because Quorum manages the subfolders keystore, logins, roll, tls and users");
    }

    private static IEnumerable<Rule> KmsKey(InfraConfig config)
    {
        var key = config.KmsKey;
        var isArn = Matches(key, KeyArnPattern);

        // Check early. AWS would reject a key, topic or policy from another region or account only midway through a deployment.
        yield return new(
            !isArn || PartOf(key, ArnRegionIndex) == config.Region,
            "kmsKey", key,
            $"a key in {config.Region}, because the KMS key must be in the same region as the cluster's volumes");
    }

    private static IEnumerable<Rule> SecretsProvider(InfraConfig config)
    {
        const string wrongStart = "awskms://arn:";
        var url = config.SecretsProvider;
        yield return new(
            !url.StartsWith(wrongStart, StringComparison.Ordinal),
            "secretsProvider", url,
            $"{url.Replace(wrongStart, "awskms:///arn:")}, with three slashes, because Pulumi would read the ARN as a host and a port");
    }

    /// <summary>No bucket or key can have one of the manual's placeholders in its name, so no existing cluster is refused.</summary>
    private static IEnumerable<Rule> Placeholders(InfraConfig config) =>
        from option in config.ToKeys()
        where option.Key is "stateBackend" or "secretsProvider" or "kmsKey"
        let isPlaceholder = Matches(option.Value, @"^s3://YOUR-STATE\b|(//|key/)KEY-ID\b")
        select new Rule(!isPlaceholder, option.Key, option.Value, "the name of your own bucket or key, not the manual's placeholder");

    private static IEnumerable<Rule> PermissionsBoundary(InfraConfig config)
    {
        var boundary = config.PermissionsBoundary;
        var isArn = Matches(boundary, PolicyArnPattern);
        yield return new(
            !isArn || config.AccountId == "" || new[] { "aws", config.AccountId }.Contains(PartOf(boundary, ArnAccountIndex)),
            "permissionsBoundary", boundary,
            $"a policy in account {config.AccountId}, or an AWS-managed policy");
    }

    private static IEnumerable<Rule> GitHub(InfraConfig config)
    {
        if (config.GitHubRepository == "") yield break;

        yield return new(
            Matches(config.GitHubRepository, @"^[A-Za-z0-9-]+@[0-9]+/[A-Za-z0-9._-]+@[0-9]+\z"),
            "gitHubRepository", config.GitHubRepository,
            "owner@owner-id/repository@repository-id, e.g. octo-org@1234/octo-repo@5678; "
                + "to find the two IDs, run `gh api repos/OWNER/NAME --jq \"[.owner.id,.id]\"`");
        yield return new(
            Matches(config.GitHubEnvironment, GitHubNamePattern),
            "gitHubEnvironment", config.GitHubEnvironment,
            "the name of a GitHub environment, e.g. production");
        yield return new(
            Matches(config.GitHubBranch, GitHubNamePattern),
            "gitHubBranch", config.GitHubBranch,
            "the name of a branch, e.g. main");
    }
}
