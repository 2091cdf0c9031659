using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>
/// Rights that the calls of ECS need. ListServices and ListTasks have no resource level: the cluster is a condition there.
/// </summary>
internal static class EcsRights
{
    private const string Cluster = "ecs:cluster", PassedTo = "iam:PassedToService", Tasks = "ecs-tasks.amazonaws.com";

    public static IReadOnlyList<Right>? Of(AwsRequest request)
    {
        var cluster = Last(request.Text("cluster") ?? "default");
        var action = $"ecs:{request.Operation}";
        var inCluster = new Dictionary<string, string> { [Cluster] = Arn("cluster/" + cluster) };
        string Arn(string rest) => $"arn:aws:ecs:{request.Region}:{World.Account}:{rest}";
        string Part(string kind, string? nameOrArn) => Arn($"{kind}/{cluster}/{Last(nameOrArn ?? "")}");
        List<Right> Each(string kind, IEnumerable<string?> parts) =>
            [.. parts.Select(part => new Right(action, Part(kind, part), inCluster))];
        Right[] TagsOn(string arn) => request.Items("tags").Count > 0 ? [new("ecs:TagResource", arn)] : [];
        // A condition holds one value here, so each subnet is asked for by itself.
        List<Right> OnService(string? name) => request.Body["networkConfiguration"]?["awsvpcConfiguration"] is not { } network
            ? Each("service", [name])
            :
            [
                .. AwsRequest.Items(network["subnets"]).Select(subnet => new Right(
                    action,
                    Part("service", name),
                    new Dictionary<string, string>(inCluster)
                    {
                        ["ecs:subnet"] = $"{subnet}",
                        ["ecs:auto-assign-public-ip"] = $"{network["assignPublicIp"]}" == "ENABLED" ? "true" : "false",
                    })),
            ];
        return request.Operation switch
        {
            "CreateCluster" or "ListClusters" or "ListTaskDefinitions" or "DescribeTaskDefinition" or "DeregisterTaskDefinition" =>
                [new(action, Right.Any)],
            "RegisterTaskDefinition" =>
            [
                new(action, Arn($"task-definition/{request.Text("family")}:*"), Compatibilities(request)),
                .. Passed(request.Body),
                .. TagsOn(Arn($"task-definition/{request.Text("family")}:*")),
            ],
            "ListServices" or "ListTasks" => [new(action, Right.Any, inCluster)],
            "DeregisterContainerInstance" or "ListContainerInstances" => [new(action, Arn("cluster/" + cluster))],
            "DescribeClusters" => [.. ClusterDescriptions.NamesIn(request).Select(name => new Right(action, Arn("cluster/" + name)))],
            "DescribeContainerInstances" => Each("container-instance", request.Texts("containerInstances")),
            "DescribeServices" => Each("service", request.Texts("services")),
            "DeleteService" => Each("service", [request.Text("service")]),
            "UpdateService" => OnService(request.Text("service")),
            "CreateService" =>
            [
                .. OnService(request.Text("serviceName")),
                .. TagsOn(Part("service", request.Text("serviceName"))),
            ],
            "TagResource" => [new(action, request.Text("resourceArn") ?? "")],
            "DescribeTasks" => Each("task", request.Texts("tasks")),
            "StartTask" => request.World.Get<EcsModel>().FindTaskDefinition(request.Text("taskDefinition") ?? "") is { } definition
                ?
                [
                    new(action, definition.Arn, inCluster),
                    .. Passed(JsonNode.Parse(definition.Spec.Document!)!),
                    .. TagsOn(Part("task", "*")),
                ]
                : [new(action, Arn($"task-definition/{Last(request.Text("taskDefinition") ?? "")}"), inCluster)],
            _ => null,
        };
    }

    // Whoever lets a task run with a role passes that role, at each start as well.
    private static IEnumerable<Right> Passed(JsonNode definition) =>
        from role in new[] { "executionRoleArn", "taskRoleArn" }
        where definition[role] is not null
        select new Right("iam:PassRole", $"{definition[role]}", new Dictionary<string, string> { [PassedTo] = Tasks });

    private static Dictionary<string, string> Compatibilities(AwsRequest request) =>
        request.Texts("requiresCompatibilities") is { Count: > 0 } all
            ? new() { ["ecs:compute-compatibility"] = string.Join(',', all) }
            : [];

    private static string Last(string nameOrArn) => nameOrArn[(nameOrArn.LastIndexOf('/') + 1)..];
}
