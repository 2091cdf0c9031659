using System.Text.RegularExpressions;

namespace Quorum.LocalCloud.Apply;

/// <summary>The AWS validation rules that apply to a single resource, regardless of other resources.</summary>
internal static partial class ServiceRules
{
    private const int BaseIops = 3000, IopsPerGiB = 500, IopsPerThroughput = 4;

    public static IEnumerable<string> Problems(GraphResource resource) =>
        Problem(resource) is { } problem ? [$"{resource.Name}: {problem}"] : [];

    private static string? Problem(GraphResource resource) => resource.Type switch
    {
        "aws:ssm/document:Document" when ReservedNamePattern.IsMatch(resource.AwsName) =>
            $"ValidationException: the document name {resource.AwsName} has a reserved prefix",
        "aws:ebs/volume:Volume" when resource.Number("iops") is > BaseIops and var iops && iops > resource.Number("size") * IopsPerGiB =>
            $"InvalidParameterValue: the ratio of IOPS to size is too high; maximum is {IopsPerGiB}",
        "aws:ebs/volume:Volume" when resource.Number("throughput") * IopsPerThroughput > (resource.Number("iops") ?? BaseIops) =>
            "InvalidParameterValue: the ratio of throughput to IOPS is too high; maximum is 0.25",
        "aws:ec2/vpcEndpoint:VpcEndpoint" when resource.Text("serviceName") is { } service && MissingServicePattern.IsMatch(service) =>
            $"InvalidServiceName: the endpoint service {service} does not exist",
        _ => null,
    };

    [GeneratedRegex("^(aws|amazon|amzn)", RegexOptions.IgnoreCase)]
    private static partial Regex ReservedNamePattern { get; }

    // Regions that opened in 2024 or later have no ec2messages endpoint service.
    [GeneratedRegex(@"\.(ap-east-2|ap-southeast-[5-7]|mx-central-1)\.ec2messages\z")]
    private static partial Regex MissingServicePattern { get; }
}
