using System.Text.RegularExpressions;

namespace Quorum.Infra.Config;

/// <summary>
/// Finds the ECS-optimised Amazon Linux 2023 image. AWS publishes the recommended one as a public SSM parameter, for
/// each region and processor architecture.
/// </summary>
internal static class EcsAmi
{
    internal const string IdPattern = @"^ami-[0-9a-f]{8,17}\z";

    /// <summary>Returns the name of the parameter that holds the AMI id.</summary>
    public static string Parameter(bool arm) =>
        $"/aws/service/ecs/optimized-ami/amazon-linux-2023/{(arm ? "arm64/" : "")}recommended/image_id";

    /// <summary>Returns the parameter's ARN. It has no account, because the parameter belongs to AWS.</summary>
    public static string ParameterArn(string region, bool arm) => $"arn:aws:ssm:{region}::parameter{Parameter(arm)}";

    /// <summary>
    /// Returns the ARNs of the AMI parameters for x86 and ARM. The IAM roles may read both, so that a team can switch architecture without
    /// waiting for an administrator to update the roles.
    /// </summary>
    public static string[] ParameterArns(string region) =>
        [ParameterArn(region, arm: false), ParameterArn(region, arm: true)];

    public static bool IsId(string text) => Regex.IsMatch(text, IdPattern);
}
