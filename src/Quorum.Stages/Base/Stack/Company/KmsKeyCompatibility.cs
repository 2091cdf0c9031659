using Amazon.EC2;
using Amazon.KeyManagementService;
using Amazon.Runtime;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Rights;

namespace Quorum.Base.Stack.Company;

/// <summary>Checks that externally managed KMS keys allow access to the roles and services that need them.</summary>
internal sealed class KmsKeyCompatibility(InfraConfig config, Func<IAmazonKeyManagementService> kms, CancellationToken cancellation)
{
    private const string AllowValue = "key-policy", AwsManagedKey = "alias/aws/ebs";
    private const string AutoScalingDeniedText = "Auto Scaling, so each new instance would be terminated at launch";

    private string AutoScalingAccessAdvice => $"ask the key's owner to let {config.AutoScalingRole} use it, with kms:CreateGrant";

    /// <summary>
    /// Checks that the cluster may use the configured KMS key. A key whose policy cannot be read also counts as a problem, because the risk
    /// is high: the key encrypts the root volumes, so no instance can launch without it.
    /// </summary>
    public async Task<List<AccountProblem>> CheckConfiguredKeyAsync(string key)
    {
        var problems = await CheckOrDescribeErrorAsync(key, async () =>
        {
            var policy = await PolicyOfAsync(key);
            var autoScalingProblems = await CheckAutoScalingAsync(key, policy);
            if (policy is null)
                return [.. autoScalingProblems, $"the policy of {key} cannot be checked, because another account owns the key"];

            var logs = KeyPermissions.LogsStatement(config);
            var logGroup = config.Arn("logs", $"log-group:{config.LogGroup}");
            return
            [
                .. autoScalingProblems,
                .. MissingPermissions(policy, logs, logs.Principal!.Value.Value, logGroup, $"{key} cannot be used by CloudWatch Logs"),
                .. MissingPermissions(
                    policy, KeyPermissions.RolesStatement(config), config.IamArn("role", "deploy"), null,
                    $"{key} cannot be used by the cluster's roles"),
            ];
        });
        if (problems.Count == 0) return [];

        var suggestedPolicy = KeyPermissions.SuggestedKeyPolicy(config, key).Replace("{\"Sid\"", $"{Environment.NewLine}    {{\"Sid\"");
        problems.Add($"For reference, the cluster needs these statements in the key policy:{Environment.NewLine}  {suggestedPolicy}");
        return [new(string.Join($"{Environment.NewLine}  ", problems), "ask the key's owner to add what the key policy lacks", AllowValue)];
    }

    /// <summary>
    /// Checks the account's default EBS key. Without <c>kmsKey</c>, the cluster's roles have no KMS permissions of their own, so the key
    /// policy must grant them access.
    /// </summary>
    public async Task<List<AccountProblem>> CheckDefaultKeyAsync(IAmazonEC2 ec2)
    {
        var defaultKey = (await ec2.GetEbsDefaultKmsKeyIdAsync(new(), cancellation)).KmsKeyId;
        if (await CustomerManagedKeyArnAsync(defaultKey) is not { } arn) return [];

        var policy = await PolicyOfAsync(arn);
        var instanceRole = config.IamArn("role", "instance");
        if (policy is not null
            && KeyPermissions.AutoScalingStatements(config).All(needed => policy.MissingActions(needed, instanceRole).Count == 0))
            return (await CheckAutoScalingAsync(arn, policy))
                .ConvertAll(problem => new AccountProblem(problem, AutoScalingAccessAdvice, AllowValue));

        var problem = $"the account encrypts new volumes with {arn}, which the slots have no permission to use";
        var fix = $"to have Quorum create a key for this cluster, set \"kmsKey\": \"own\" in InfraOptions; "
            + $"or, to use the account's key, set \"kmsKey\": \"{arn}\" in InfraOptions, and {AutoScalingAccessAdvice}";
        return [new(problem, fix, AllowValue)];
    }

    /// <summary>Checks the key of an encrypted AMI's snapshot, which Auto Scaling must use at each launch.</summary>
    public async Task<List<AccountProblem>> CheckSnapshotKeyAsync(IAmazonEC2 ec2, string snapshot)
    {
        var key = "KEY-OF-THE-AMI";
        var problems = await CheckOrDescribeErrorAsync($"the key of {config.AmiId}", async () =>
        {
            var response = await ec2.DescribeSnapshotsAsync(new() { SnapshotIds = [snapshot] }, cancellation);
            if (await CustomerManagedKeyArnAsync(response.Snapshots[0].KmsKeyId) is not { } arn) return [];

            key = arn;
            return await CheckAutoScalingAsync(arn, await PolicyOfAsync(arn));
        });

        var operations = KeyPermissions.AutoScalingStatements(config)
            .SelectMany(needed => needed.Actions)
            .Select(action => action.Split(':')[1]);
        var createGrant = ShellCommand.Of($"aws kms create-grant --key-id {key} --region {config.Region}")
            .With(["--grantee-principal", config.AutoScalingRole, "--operations", .. operations]);
        var grantAdvice = $"have the AMI's key shared with {config.AccountId}, then: {createGrant}";
        return problems.ConvertAll(problem => new AccountProblem($"{config.AmiId} is encrypted, and {problem}", grantAdvice, "ami-key"));
    }

    private async Task<List<string>> CheckAutoScalingAsync(string key, KeyPolicyDocument? policy)
    {
        var role = config.AutoScalingRole;
        var refusal = $"{key} cannot be used by {AutoScalingDeniedText}";
        List<string> problems = policy is null
            ? [refusal]
            : [.. KeyPermissions.AutoScalingStatements(config)
                .SelectMany(needed => MissingPermissions(policy, needed, role, null, refusal))];
        return problems.Count == 0 || await HasGrantAsync(key, role) ? [] : problems;
    }

    private static string[] MissingPermissions(
        KeyPolicyDocument policy, Statement needed, string caller, string? logGroup, string refusal) =>
        policy.MissingActions(needed, caller, logGroup) is [_, ..] actions
            ? [$"{refusal}: the key policy lacks {Words.List(actions)} (Sid {needed.Because} in the policy that Quorum recommends)"]
            : [];

    private async Task<List<string>> CheckOrDescribeErrorAsync(string key, Func<Task<List<string>>> check)
    {
        try
        {
            return await check();
        }
        catch (Exception failure)
            when (failure is AmazonServiceException or AmazonClientException or HttpRequestException or TaskCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return [$"{key} cannot be checked: {failure.Message}"];
        }
    }

    /// <returns>The key's ARN, or null when AWS manages it.</returns>
    private async Task<string?> CustomerManagedKeyArnAsync(string id)
    {
        if (id.EndsWith(AwsManagedKey, StringComparison.Ordinal)) return null;
        if (IsInAnotherAccount(id)) return id;

        var key = (await kms().DescribeKeyAsync(id, cancellation)).KeyMetadata;
        return key.KeyManager == KeyManagerType.AWS ? null : key.Arn;
    }

    private bool IsInAnotherAccount(string key) => key.Split(':') is ["arn", _, _, _, var account, ..] && account != config.AccountId;

    /// <returns>Null if another account owns the key, because KMS does not show key policies across accounts.</returns>
    private async Task<KeyPolicyDocument?> PolicyOfAsync(string key) =>
        IsInAnotherAccount(key) ? null : new((await kms().GetKeyPolicyAsync(key, "default", cancellation)).Policy);

    private async Task<bool> HasGrantAsync(string key, string role)
    {
        var grants = kms().Paginators.ListGrants(new() { KeyId = key, GranteePrincipal = role }).Grants;
        return await grants.AnyAsync(
            grant => grant.GranteePrincipal == role && grant.Operations?.Contains("CreateGrant") == true, cancellation);
    }
}
