using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>CreateService's and UpdateService's JSON as the model takes it.</summary>
internal static class ServiceReader
{
    private const string Unsupported = "UnsupportedFeatureException";

    private static readonly string[] NotModelled =
    [
        "serviceRegistries", "capacityProviderStrategy", "serviceConnectConfiguration", "volumeConfigurations",
        "vpcLatticeConfigurations", "platformVersion", "placementStrategy", "clientToken",
    ];

    /// <summary>The one value that is modelled.</summary>
    private static readonly (string Path, string Value)[] Only =
    [
        ("schedulingStrategy", "REPLICA"), ("deploymentController.type", "ECS"),
        ("deploymentConfiguration.strategy", "ROLLING"), ("deploymentConfiguration.lifecycleHooks", "[]"),
        ("deploymentConfiguration.alarms.enable", "false"),
    ];

    /// <summary>Kept for DescribeServices, without a meaning here.</summary>
    private static readonly string[] Kept =
    [
        "availabilityZoneRebalancing", "enableECSManagedTags", "propagateTags", "enableExecuteCommand", "healthCheckGracePeriodSeconds",
        "loadBalancers", "networkConfiguration", "tags",
    ];

    public static EcsServiceSpec Create(AwsRequest request)
    {
        Check(request);
        if (request.Text("launchType") is { } type and not ("EC2" or FargateRules.Name))
            throw AwsException.NotModelled($"{request.Operation}: launchType {type}", Unsupported);
        return new()
        {
            OnFargate = request.Text("launchType") == FargateRules.Name,
            Name = request.Required("serviceName", "InvalidParameterException"),
            TaskDefinition = request.Required("taskDefinition", "InvalidParameterException"),
            DesiredCount = request.Number("desiredCount") ?? 0,
            Configuration = Configuration(request, EcsDeploymentConfiguration.Default),
            Constraints = Constraints(request) ?? [],
            Document = Document(request, """{"availabilityZoneRebalancing":"ENABLED"}"""),
        };
    }

    public static EcsServiceUpdate Update(AwsRequest request, EcsServiceSpec before)
    {
        Check(request);
        return new()
        {
            TaskDefinition = request.Text("taskDefinition"),
            DesiredCount = request.Number("desiredCount"),
            Configuration = Configuration(request, before.Configuration),
            Constraints = Constraints(request),
            ForceNewDeployment = request.Flag("forceNewDeployment")
                || request.Body["loadBalancers"] is not null
                || request.Body["networkConfiguration"] is not null,
            Document = Document(request, before.Document!),
        };
    }

    /// <summary>Refuses a target group that the service's tasks cannot join.</summary>
    public static void CheckBalancers(AwsRequest request, EcsTaskDefinition definition, World world)
    {
        foreach (var membership in AwsRequest.Items(request.Body["loadBalancers"]))
        {
            if (definition.Spec.NetworkMode != FargateRules.Network)
                throw AwsException.NotModelled($"{request.Operation}: loadBalancers outside Fargate", Unsupported);

            var name = $"{membership!["containerName"]}";
            var port = $"{membership["containerPort"]}";
            var mappings = AwsRequest.Items(JsonNode.Parse(definition.Spec.Document!)!["containerDefinitions"])
                .Where(container => $"{container!["name"]}" == name)
                .SelectMany(container => AwsRequest.Items(container!["portMappings"]));
            if (!mappings.Any(mapping => $"{mapping!["containerPort"]}" == port))
                throw EcsException.Invalid($"The container {name} did not have a container port {port} defined.");

            world.Get<IServiceBalancers>().AttachTargetGroup($"{membership["targetGroupArn"]}");
        }
    }

    public static IReadOnlyList<EcsPlacementConstraint>? Constraints(AwsRequest request) =>
        request.Body["placementConstraints"] is JsonArray list
            ? [.. list.Select(c => new EcsPlacementConstraint((string?)c!["type"] ?? "", (string?)c["expression"]))]
            : null;

    private static void Check(AwsRequest request)
    {
        request.Refuse(Unsupported, NotModelled);
        foreach (var (path, only) in Only)
        {
            var value = path.Split('.').Aggregate((JsonNode?)request.Body, (node, member) => node?[member]);
            if (value is not null && value.ToString() != only)
                throw AwsException.NotModelled($"{request.Operation}: {path} {value}", Unsupported);
        }
    }

    private static EcsDeploymentConfiguration Configuration(AwsRequest request, EcsDeploymentConfiguration before)
    {
        var json = request.Body["deploymentConfiguration"];
        var breaker = json?["deploymentCircuitBreaker"];
        return new(
            (int?)json?["minimumHealthyPercent"] ?? before.MinimumHealthyPercent,
            (int?)json?["maximumPercent"] ?? before.MaximumPercent,
            (bool?)breaker?["enable"] ?? before.CircuitBreaker,
            (bool?)breaker?["rollback"] ?? before.Rollback);
    }

    private static string Document(AwsRequest request, string before)
    {
        var document = JsonNode.Parse(before)!;
        foreach (var name in Kept) if (request.Body[name] is { } value) document[name] = value.DeepClone();
        return document.ToJsonString(HostJson.Wire);
    }
}
