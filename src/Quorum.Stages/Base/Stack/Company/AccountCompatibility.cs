using Amazon.EC2;
using Amazon.KeyManagementService;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Company;

/// <summary>A problem in the AWS account that would make a deployment fail partway.</summary>
/// <param name="Fix">What to change, or what to ask the account's owner for.</param>
/// <param name="AllowValue">
/// The <c>--allow</c> value that skips this check, for users who have solved the problem in a way that Quorum cannot detect.
/// </param>
internal sealed record AccountProblem(string Problem, string Fix, string? AllowValue = null);

/// <summary>Checks an externally managed VPC, KMS key or AMI before a cluster first uses it, and the quota of vCPUs.</summary>
internal sealed class AccountCompatibility(QuorumSettings settings, IAmazonEC2 ec2, Func<IAmazonKeyManagementService> kms)
{
    /// <summary>Null skips the check of the quota.</summary>
    public CpuQuota? Quota { get; init; }

    /// <exception cref="StageException">The cluster cannot work in this account. The message lists every reason.</exception>
    public async Task RequireAsync(ResourceGraph stack, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var incompatibilities = new List<AccountProblem>();
        foreach (var (what, check) in Checks(stack, cancellation))
            incompatibilities.AddRange(await AwsFailures.OrElse(ReportNotChecked, () => AwsFailures.Classify(what, check, cancellation)));

        incompatibilities.RemoveAll(problem => settings.Consent.Allows(problem.AllowValue));
        if (incompatibilities.Count == 0) return;

        Remedy remedy = string.Join('\n', incompatibilities.Select(problem => problem.Fix));
        var allowNames = incompatibilities.Select(problem => problem.AllowValue).OfType<string>().ToList();
        if (allowNames.Count > 0)
            remedy = remedy.Then(
                $"Quorum cannot detect every fix; if you have solved the problem, skip the check: "
                + $"{settings.Consent.CommandWithAllow(allowNames.Distinct())}");

        var problems = incompatibilities.Select(problem => $"{Environment.NewLine}  {problem.Problem}");
        throw new StageException($"The cluster may not work in this account:{string.Concat(problems)}", remedy);

        // Skip a check if the caller lacks the read permissions for it, so that restricted IAM roles, such as the role for pull requests,
        // still work.
        List<AccountProblem> ReportNotChecked(Exception refusal)
        {
            progress.Report(new("account", "not checked", Detail: refusal.Message));
            return [];
        }
    }

    private IEnumerable<(string What, Func<Task<List<AccountProblem>>> Check)> Checks(ResourceGraph stack, CancellationToken cancellation)
    {
        var config = settings.Infra;
        var templates = stack.OfType(AwsTypes.LaunchTemplate).ToList();
        var keys = new KmsKeyCompatibility(config, kms, cancellation);

        var hasInstances = stack.OfType(AwsTypes.Group).Any();
        if (Quota is { } quota && !hasInstances) yield return (CpuQuota.Subject, () => quota.CheckAsync(cancellation));

        var alreadyUsesVpc = stack.OfType(AwsTypes.Zone).Any(zone => zone.TextsIn("vpcs", "vpcId").Contains(config.VpcId));
        if (config.VpcId.Length > 0 && !alreadyUsesVpc)
            yield return (config.VpcId, () => NetworkCompatibility.CheckAsync(ec2, config, cancellation));

        var rootKeys = templates.SelectMany(template => template.TextsIn("blockDeviceMappings", "ebs", "kmsKeyId"));
        if (config.GivenKey is { } key && !rootKeys.Contains(key)) yield return (key, () => keys.CheckConfiguredKeyAsync(key));

        var hasVolumes = stack.OfType(AwsTypes.Volume).Any();
        if (config.KmsKey == "aws" && !hasVolumes) yield return ("the default key of EBS", () => keys.CheckDefaultKeyAsync(ec2));

        var alreadyUsesAmi = templates.Exists(template => template.Text("imageId") == config.AmiId);
        if (config.AmiId.Length > 0 && !alreadyUsesAmi)
            yield return (config.AmiId, () => AmiCompatibility.CheckAsync(ec2, keys, config, cancellation));
    }
}
