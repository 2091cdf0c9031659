using System.Text.RegularExpressions;

namespace Quorum.Infra;

/// <summary>The ECS-optimised Amazon Linux 2023 image. AWS publishes which one it recommends as a public SSM parameter in each region, for
/// each processor architecture.</summary>
public static class EcsAmi
{
    /// <summary>Name of the parameter that holds the id.</summary>
    public static string Parameter(bool arm) =>
        $"/aws/service/ecs/optimized-ami/amazon-linux-2023/{(arm ? "arm64/" : "")}recommended/image_id";

    /// <summary>ARN of the parameter: it is AWS's own, so that there is no account in it.</summary>
    public static string ParameterArn(string region, bool arm) => $"arn:aws:ssm:{region}::parameter{Parameter(arm)}";

    /// <summary>Of both architectures: a profile may change to the other one before the roles, which a person changes, do.</summary>
    public static string[] ParameterArns(string region) => [ParameterArn(region, arm: false), ParameterArn(region, arm: true)];

    public static bool IsId(string text) => Regex.IsMatch(text, @"^ami-[0-9a-f]{8,17}\z");
}
