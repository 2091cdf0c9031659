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
    public const string Denial = "with an explicit deny in a service control policy";

    /// <summary>The resource types for which Pulumi's AWS provider does not support tags.</summary>
    private static readonly string[] WithoutTags =
    [
        "Alias", "BucketLifecycleConfiguration", "BucketPolicy", "BucketPublicAccessBlock", "BucketServerSideEncryptionConfiguration",
        "BucketVersioning", "Dashboard", "Record", "RolePolicy", "RolePolicyAttachment", "Route", "RouteTableAssociation",
        "TopicSubscription",
    ];

    private static readonly string[] Launched = ["instance", "volume", "network-interface"];

    private static readonly string[] CreatingVerbs = ["Allocate", "Copy", "Create", "Import", "Register", "Run", "Start"];

    private static readonly string[] CallsWithoutTags = ["CreateLogStream", "StartImageScan", "StartSession"];

    /// <summary>Returns the required tags and settings that the resource is missing.</summary>
    public IEnumerable<string> Against(GraphResource resource)
    {
        if (!resource.Custom) return [];

        var kind = resource.Type.Split(':')[^1];
        var inputs = resource.Inputs;
        IEnumerable<string> ofItsKind = kind switch
        {
            "Role" => [.. OfPath(inputs), .. Lacks("the boundary", Boundary, inputs["permissionsBoundary"])],
            "Policy" or "InstanceProfile" => OfPath(inputs),
            "Volume" or "LogGroup" => OfKey(inputs["kmsKeyId"]),
            "BucketServerSideEncryptionConfiguration" =>
                OfKey(inputs["rules"]?[0]?["applyServerSideEncryptionByDefault"]?["kmsMasterKeyId"]),
            "LaunchTemplate" => OfLaunches(inputs),
            _ => [],
        };
        return WithoutTags.Contains(kind) ? ofItsKind : OfTags(inputs).Concat(ofItsKind);
    }

    /// <summary>Returns the required tags and settings that the API call is missing.</summary>
    public IEnumerable<string> Against(AwsRequest call)
    {
        var ofItsKind = call.Operation switch
        {
            "CreateService" => Lacks("propagateTags", "SERVICE", call.Body["propagateTags"]),
            "CreateRepository" => OfKey(call.Body["encryptionConfiguration"]?["kmsKey"]),
            "PutParameter" when call.Text("Type") == Parameter.Secure => OfKey(call.Body["KeyId"]),
            _ => [],
        };
        return Creates(call) ? OfTags(call.Body).Concat(ofItsKind) : ofItsKind;
    }

    private static bool Creates(AwsRequest call)
    {
        if (call.Operation == "PutParameter") return call.World.Get<ParameterStore>().Find(call.Required("Name")) is null;

        return !CallsWithoutTags.Contains(call.Operation)
            && CreatingVerbs.Any(verb => call.Operation.StartsWith(verb, StringComparison.Ordinal));
    }

    private IEnumerable<string> OfLaunches(JsonObject template)
    {
        var specifications = AwsRequest.Items(template["tagSpecifications"]);
        var ofTags =
            from kind in Launched
            let specification = specifications.FirstOrDefault(each => $"{each!["resourceType"]}" == kind)
            from lack in OfTags(specification ?? new JsonObject())
            select $"{lack} on its {kind}";
        var devices = AwsRequest.Items(template["blockDeviceMappings"]).DefaultIfEmpty();
        return ofTags.Concat(devices.SelectMany(device => OfKey(device?["ebs"]?["kmsKeyId"])));
    }

    private IEnumerable<string> OfTags(JsonNode holder) =>
        Tags.Select(tag => (tag.Key, tag.Value)).Except(TagLimits.TagsOf(holder)).Select(tag => $"the tag {tag.Key}");

    private string[] OfPath(JsonObject inputs) => Lacks("the path", IamPath, inputs["path"] ?? "/");

    private string[] OfKey(JsonNode? given) => Key is null ? [] : Lacks("the key", Key, given);

    private static string[] Lacks(string what, string demanded, JsonNode? given) => $"{given}" == demanded ? [] : [$"{what} {demanded}"];
}
