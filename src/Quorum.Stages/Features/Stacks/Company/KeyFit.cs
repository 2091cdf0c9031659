using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Amazon.EC2;
using Amazon.KeyManagementService;
using Amazon.Runtime;
using Quorum.Infra;

namespace Quorum.Features.Stacks.Company;

/// <summary>
/// Checks that Auto Scaling may use the key of the root volumes. Otherwise EC2 ends each new instance at its launch.
/// It looks for a statement or a grant that admits the role, and does not decide as IAM would.
/// </summary>
internal sealed class KeyFit(InfraConfig config, Func<IAmazonKeyManagementService> kms, CancellationToken cancellation)
{
    private const string Name = "key-policy", OfAws = "alias/aws/ebs";

    private string AskTheOwner => $"ask the key's owner to let {config.AutoScalingRole} use it, with kms:CreateGrant";

    /// <summary>A key that cannot be read is a misfit too, because a running cluster would lose each slot with its instance.</summary>
    public async Task<List<Misfit>> OfGivenAsync(string key)
    {
        var role = config.AutoScalingRole;
        try
        {
            if (await PolicyAdmitsAsync(key, role) || await HasGrantAsync(key, role)) return [];

            return [new($"{key} does not admit Auto Scaling, so each new instance would end at its launch", AskTheOwner, Name)];
        }
        catch (Exception unread)
            when (unread is AmazonServiceException or AmazonClientException or HttpRequestException or TaskCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return [new($"{key} must admit Auto Scaling, and that cannot be checked: {unread.Message}", AskTheOwner, Name)];
        }
    }

    /// <summary>Without <c>kmsKey</c>, no role of the cluster has a right on a key, so the key must admit all of them.</summary>
    public async Task<List<Misfit>> OfDefaultAsync(IAmazonEC2 ec2)
    {
        var usual = (await ec2.GetEbsDefaultKmsKeyIdAsync(new(), cancellation)).KmsKeyId;
        if (await CustomerKeyAsync(usual) is not { } arn) return [];
        if (await PolicyAdmitsAsync(arn, config.IamArn("role", "instance"))) return await OfGivenAsync(arn);

        var problem = $"the account encrypts new volumes with {arn}, which the slots may not use";
        return [new(problem, $"set kmsKey=own in InfraOptions; or set kmsKey={arn}, and {AskTheOwner}", Name)];
    }

    /// <returns>The key's ARN, or null when AWS manages it.</returns>
    private async Task<string?> CustomerKeyAsync(string id)
    {
        if (id.EndsWith(OfAws, StringComparison.Ordinal)) return null;
        if (IsOfAnotherAccount(id)) return id;

        var key = (await kms().DescribeKeyAsync(id, cancellation)).KeyMetadata;
        return key.KeyManager == KeyManagerType.AWS ? null : key.Arn;
    }

    private bool IsOfAnotherAccount(string key) => key.Split(':') is ["arn", _, _, _, var account, ..] && account != config.AccountId;

    private async Task<bool> PolicyAdmitsAsync(string key, string role)
    {
        // KMS shows no policy to another account.
        if (IsOfAnotherAccount(key)) return false;

        var answer = await kms().GetKeyPolicyAsync(key, "default", cancellation);
        return Items(JsonNode.Parse(answer.Policy)!["Statement"]).Any(statement => Admits(statement, role));
    }

    private async Task<bool> HasGrantAsync(string key, string role)
    {
        string? marker = null;
        do
        {
            var page = await kms().ListGrantsAsync(new() { KeyId = key, GranteePrincipal = role, Marker = marker }, cancellation);
            if ((page.Grants ?? []).Exists(grant => grant.GranteePrincipal == role && grant.Operations?.Contains("CreateGrant") == true))
                return true;

            marker = page.NextMarker;
        }
        while (marker is not null);

        return false;
    }

    private static bool Admits(JsonNode statement, string role)
    {
        var principals = statement["Principal"] is JsonObject kinds ? kinds["AWS"] : statement["Principal"];
        var narrowedTo =
            from test in statement["Condition"] as JsonObject ?? []
            from condition in test.Value as JsonObject ?? []
            where condition.Key.Equals("aws:PrincipalArn", StringComparison.OrdinalIgnoreCase)
            select (Roles: condition.Value, IsNegated: test.Key.Contains("Not", StringComparison.Ordinal));

        return $"{statement["Effect"]}" == "Allow"
            && Covers(statement["Action"], "kms:CreateGrant")
            && Covers(principals, role)
            && narrowedTo.All(condition => Covers(condition.Roles, role) != condition.IsNegated);
    }

    private static bool Covers(JsonNode? patterns, string name) =>
        Items(patterns).Any(pattern => FileSystemName.MatchesSimpleExpression($"{pattern}", name));

    /// <summary>A policy may have a single value in the place of a list.</summary>
    private static IEnumerable<JsonNode> Items(JsonNode? value) =>
        (value is JsonArray list ? [.. list] : new[] { value }).OfType<JsonNode>();
}
