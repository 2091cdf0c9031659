using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>
/// RegisterTaskDefinition's JSON as the model's specification; the whole of it, with ECS's own defaults filled in, is kept for Describe.
/// </summary>
internal static class TaskDefinitionReader
{
    private const int MaxFamilyLength = 255;

    private static readonly string[] Kept =
    [
        "family", "taskRoleArn", "executionRoleArn", "networkMode", "containerDefinitions", "volumes", "placementConstraints",
        "requiresCompatibilities", "cpu", "memory", "runtimePlatform", "enableFaultInjection", "tags",
    ];

    /// <summary>All that a container may ask for. Rights on this machine (privileged, capabilities, devices) are not among it.</summary>
    private static readonly HashSet<string> ContainerMembers =
    [
        "name", "image", "essential", "cpu", "memory", "memoryReservation", "portMappings", "environment", "secrets", "command",
        "entryPoint", "mountPoints", "ulimits", "dockerLabels", "dockerSecurityOptions", "healthCheck", "logConfiguration", "startTimeout",
        "stopTimeout",
    ];

    /// <summary>The only security option that takes rights away; the others name profiles of an instance.</summary>
    private const string NoNewPrivileges = "no-new-privileges";

    private static readonly (string Member, int Least, int Most, int Usual)[] HealthCheckRanges =
        [("interval", 5, 300, 30), ("timeout", 2, 60, 5), ("retries", 1, 10, 3), ("startPeriod", 0, 300, 0)];

    public static EcsTaskDefinitionSpec Read(AwsRequest request)
    {
        request.Refuse(
            "UnsupportedFeatureException", "proxyConfiguration", "inferenceAccelerators", "ephemeralStorage", "pidMode", "ipcMode");
        var family = request.Text("family") ?? "";
        if (family.Length is 0 or > MaxFamilyLength || !family.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
            throw EcsException.Client($"Family name '{family}' is not valid.");
        if (request.Items("containerDefinitions").Count == 0) throw EcsException.Client("Container list cannot be empty.");
        var onFargate = request.Texts("requiresCompatibilities").Contains(FargateRules.Name);
        var network = request.Text("networkMode") ?? "bridge";
        if (network is not ("host" or "bridge" or "none") && !onFargate) throw NotModelled($"networkMode {network}");

        var document = new JsonObject();
        foreach (var name in Kept) if (request.Body[name] is { } value) document[name] = value.DeepClone();
        document["volumes"] ??= new JsonArray();
        document["placementConstraints"] ??= new JsonArray();
        var volumes = Items(document["volumes"]).ToDictionary(volume => $"{volume["name"]}", Source);
        var containers = Items(document["containerDefinitions"]).Select(c => Container(c, network, volumes)).ToList();
        if (request.Text("executionRoleArn") is null && containers.Exists(container => container.Secrets.Count > 0))
            throw EcsException.Client("When you are specifying container secrets, you must also specify a value for 'executionRoleArn'.");
        var spec = new EcsTaskDefinitionSpec
        {
            Family = family,
            Containers = containers,
            Cpu = Size(request, "cpu"),
            Memory = Size(request, "memory"),
            NetworkMode = network,
            PlacementConstraints = ServiceReader.Constraints(request) ?? [],
            CpuArchitecture = (string?)request.Body["runtimePlatform"]?["cpuArchitecture"],
            Document = document.ToJsonString(HostJson.Wire),
        };
        if (onFargate) FargateRules.Check(spec, request);
        return spec;
    }

    private static string Source(JsonObject volume) =>
        volume.FirstOrDefault(member => member.Key is not ("name" or "host")).Key is { } kind
            ? throw NotModelled($"volume {kind}")
            : (string?)volume["host"]?["sourcePath"] ?? "";

    private static EcsContainerSpec Container(JsonObject json, string network, Dictionary<string, string> volumes)
    {
        if ((string?)json["name"] is not { Length: > 0 } name) throw EcsException.Client("Container.name should not be null or empty.");
        if ((string?)json["image"] is not { Length: > 0 } image) throw EcsException.Client("Container.image should not be null or empty.");
        if (json.FirstOrDefault(member => !ContainerMembers.Contains(member.Key) && IsSet(member.Value)).Key is { } unknown)
            throw NotModelled($"container '{name}': {unknown}");
        var options = Texts(json["dockerSecurityOptions"]);
        if (options.Find(option => option != NoNewPrivileges) is { } more)
            throw NotModelled($"container '{name}': dockerSecurityOptions {more}");
        json["cpu"] ??= 0;
        json["essential"] ??= true;
        foreach (var list in new[] { "portMappings", "environment", "mountPoints", "volumesFrom", "systemControls" })
            json[list] ??= new JsonArray();

        foreach (var mapping in Items(json["portMappings"]))
        {
            var containerPort = (int?)mapping["containerPort"] ?? 0;
            var hostPort = (int?)mapping["hostPort"] ?? 0;
            var isDirect = network is "host" or FargateRules.Network;
            if (isDirect && hostPort != 0 && hostPort != containerPort)
                throw EcsException.Client($"The 'hostPort' of container '{name}' must equal its 'containerPort' in {network} mode.");
            mapping["hostPort"] = isDirect ? containerPort : hostPort;
            mapping["protocol"] ??= "tcp";
        }
        return new EcsContainerSpec
        {
            Name = name,
            Image = image,
            Essential = (bool)json["essential"]!,
            Cpu = (int)json["cpu"]!,
            Memory = (int?)json["memory"] ?? 0,
            MemoryReservation = (int?)json["memoryReservation"] ?? 0,
            HostPorts = [.. Items(json["portMappings"]).Select(mapping => (int)mapping["hostPort"]!).Where(port => port != 0)],
            Environment = Items(json["environment"]).ToDictionary(e => $"{e["name"]}", e => $"{e["value"]}"),
            Secrets = Items(json["secrets"]).ToDictionary(e => $"{e["name"]}", e => $"{e["valueFrom"]}"),
            Command = Texts(json["command"]),
            EntryPoint = Texts(json["entryPoint"]),
            Ulimits = [.. Items(json["ulimits"]).Select(u => new LaunchUlimit(
                $"{u["name"]}", (long)u["softLimit"]!, (long)u["hardLimit"]!))],
            SecurityOptions = options,
            Mounts = [.. Items(json["mountPoints"]).Select(mount => Mount(mount, name, volumes))],
            HealthCheck = json["healthCheck"] is JsonObject check ? HealthCheck(check) : null,
            Log = Log(json["logConfiguration"]),
            StopTimeout = (int?)json["stopTimeout"] is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
        };
    }

    private static LaunchMount Mount(JsonObject mount, string container, Dictionary<string, string> volumes)
    {
        var (volume, path) = ($"{mount["sourceVolume"]}", $"{mount["containerPath"]}");
        var wrong = !volumes.ContainsKey(volume) ? $"Unknown volume '{volume}'."
            // The engine would read what follows a colon as options of the mount.
            : path.Contains(':', StringComparison.Ordinal) ? $"Container path '{path}' has a colon."
            : null;
        return wrong is null
            ? new(volumes[volume], path, (bool?)mount["readOnly"] ?? false)
            : throw EcsException.Client($"Invalid setting for container '{container}'. {wrong}");
    }

    // DescribeTaskDefinition answers with empty lists, which people register again.
    private static bool IsSet(JsonNode? value) =>
        value is not (null or JsonArray { Count: 0 }) && value.GetValueKind() != JsonValueKind.False;

    private static LaunchLog? Log(JsonNode? node) =>
        (string?)node?["logDriver"] == "awslogs" && (string?)node["options"]?["awslogs-group"] is { Length: > 0 } group
            ? new LaunchLog(group, (string?)node["options"]!["awslogs-stream-prefix"] ?? "")
            : null;

    private static LaunchHealthCheck HealthCheck(JsonObject json)
    {
        foreach (var (member, least, most, usual) in HealthCheckRanges)
        {
            if (usual > 0) json[member] ??= usual;
            if ((int?)json[member] is { } value && (value < least || value > most))
                throw EcsException.Client($"Health check {member} must be between {least} and {most}.");
        }
        return new(Texts(json["command"]), Seconds("interval"), Seconds("timeout"), (int)json["retries"]!, Seconds("startPeriod"));
        TimeSpan Seconds(string member) => TimeSpan.FromSeconds((int?)json[member] ?? 0);
    }

    private static AwsException NotModelled(string what) => AwsException.NotModelled(what, "ClientException");

    private static IEnumerable<JsonObject> Items(JsonNode? list) => AwsRequest.Items(list).OfType<JsonObject>();

    private static List<string> Texts(JsonNode? list) => [.. AwsRequest.Items(list).Select(item => $"{item}")];

    /// <summary>Task-level sizes are strings on the wire: units or MiB, or <c>1 vCPU</c> and <c>2 GB</c>.</summary>
    private static int? Size(AwsRequest request, string member)
    {
        if (request.Text(member) is not { Length: > 0 } text) return null;
        const int perUnit = 1024;
        var parts = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (!double.TryParse(parts[0], NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
            throw EcsException.Client($"Invalid '{member}' setting for task.");
        return (int)(parts.Length > 1 ? number * perUnit : number);
    }
}
