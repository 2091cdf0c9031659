using System.Text.Json.Nodes;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Ssm;

namespace Quorum.LocalCloud.Apply;

/// <summary>
/// The requirements that a company's service control policy imposes on all callers, including the administrator. They apply to every
/// resource type and API call that is not listed here as an exception.
/// </summary>
/// <param name="Key">The ARN of the key that all data must be encrypted with, or null.</param>
internal sealed record CompanyRules(Dictionary<string, string> Tags, string IamPath, string Boundary, string? Key = null)
{
    public const string DenialMessage = "with an explicit deny in a service control policy";

    /// <summary>The resource types for which Pulumi's AWS provider does not support tags.</summary>
    private static readonly string[] TypesWithoutTags =
    [
        "Alias", "BucketLifecycleConfiguration", "BucketPolicy", "BucketPublicAccessBlock", "BucketServerSideEncryptionConfiguration",
        "BucketVersioning", "Dashboard", "Record", "RolePolicy", "RolePolicyAttachment", "Route", "RouteTableAssociation",
        "TopicSubscription",
    ];

    private static readonly string[] LaunchedResourceTypes = ["instance", "volume", "network-interface"];

    private static readonly string[] CreatingVerbs = ["Allocate", "Copy", "Create", "Import", "Register", "Run", "Start"];

    private static readonly string[] CallsWithoutTags = ["CreateLogStream", "StartImageScan", "StartSession"];

    /// <summary>Returns the required tags and settings that the resource is missing.</summary>
    public IEnumerable<string> Check(GraphResource resource)
    {
        if (!resource.Custom) return [];

        var kind = resource.Type.Split(':')[^1];
        var inputs = resource.Inputs;
        IEnumerable<string> settingViolations = kind switch
        {
            "Role" => [.. CheckPath(inputs), .. CheckValue("the boundary", Boundary, inputs["permissionsBoundary"])],
            "Policy" or "InstanceProfile" => CheckPath(inputs),
            "Volume" or "LogGroup" => CheckKey(inputs["kmsKeyId"]),
            "BucketServerSideEncryptionConfiguration" =>
                CheckKey(inputs["rules"]?[0]?["applyServerSideEncryptionByDefault"]?["kmsMasterKeyId"]),
            "LaunchTemplate" => CheckLaunchTemplate(inputs),
            _ => [],
        };
        return TypesWithoutTags.Contains(kind) ? settingViolations : CheckTags(inputs).Concat(settingViolations);
    }

    /// <summary>Returns the required tags and settings that the API call is missing.</summary>
    public IEnumerable<string> Check(AwsRequest call)
    {
        var settingViolations = call.Operation switch
        {
            "CreateService" => CheckValue("propagateTags", "SERVICE", call.Body["propagateTags"]),
            "CreateRepository" => CheckKey(call.Body["encryptionConfiguration"]?["kmsKey"]),
            "PutParameter" when call.Text("Type") == Parameter.Secure => CheckKey(call.Body["KeyId"]),
            _ => [],
        };
        return CreatesResource(call) ? CheckTags(call.Body).Concat(settingViolations) : settingViolations;
    }

    private static bool CreatesResource(AwsRequest call)
    {
        if (call.Operation == "PutParameter") return call.World.Get<ParameterStore>().Find(call.Required("Name")) is null;

        return !CallsWithoutTags.Contains(call.Operation)
            && CreatingVerbs.Any(verb => call.Operation.StartsWith(verb, StringComparison.Ordinal));
    }

    private IEnumerable<string> CheckLaunchTemplate(JsonObject template)
    {
        var specifications = AwsRequest.Items(template["tagSpecifications"]);
        var tagViolations =
            from kind in LaunchedResourceTypes
            let specification = specifications.FirstOrDefault(each => $"{each!["resourceType"]}" == kind)
            from violation in CheckTags(specification ?? new JsonObject())
            select $"{violation} on its {kind}";
        var devices = AwsRequest.Items(template["blockDeviceMappings"]).DefaultIfEmpty();
        return tagViolations.Concat(devices.SelectMany(device => CheckKey(device?["ebs"]?["kmsKeyId"])));
    }

    private IEnumerable<string> CheckTags(JsonNode taggedObject) =>
        Tags.Select(tag => (tag.Key, tag.Value)).Except(TagLimits.TagsOf(taggedObject)).Select(tag => $"the tag {tag.Key}");

    private string[] CheckPath(JsonObject inputs) => CheckValue("the path", IamPath, inputs["path"] ?? "/");

    private string[] CheckKey(JsonNode? actual) => Key is null ? [] : CheckValue("the key", Key, actual);

    private static string[] CheckValue(string settingName, string required, JsonNode? actual) =>
        $"{actual}" == required ? [] : [$"{settingName} {required}"];
}
