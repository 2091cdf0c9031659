using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;

namespace Infra.Tests.Provider;

/// <summary>Writes a resource graph as OpenTofu JSON. Throws if a type or attribute is missing from the provider's schema.</summary>
/// <param name="schema">The provider's part of <c>tofu providers schema -json</c>.</param>
internal sealed class TofuFile(ProgramRun program, JsonNode schema)
{
    /// <summary>Inputs that moto accepts but does not return, which means that a plan cannot compare them.</summary>
    private static readonly Dictionary<string, string[]> InputsDroppedByMoto = new()
    {
        ["aws_autoscaling_group"] = ["defaultInstanceWarmup"],
        ["aws_lb"] = ["enforceSecurityGroupInboundRulesOnPrivateLinkTraffic"],
        ["aws_vpc_security_group_egress_rule"] = ["description"],
        ["aws_vpc_security_group_ingress_rule"] = ["description"],
    };

    private readonly JsonObject _locals = [];

    private JsonObject ResourceSchemas => schema["resource_schemas"]!.AsObject();

    /// <summary>
    /// Returns whether moto supports a resource. Alarms and dashboards are excluded, because the provider sends them as CBOR, which moto
    /// cannot parse.
    /// </summary>
    public static bool IsSupported(GraphResource resource) =>
        resource is { Custom: true, Type: not ("aws:cloudwatch/metricAlarm:MetricAlarm" or "aws:cloudwatch/dashboard:Dashboard") };

    public string Write()
    {
        var resources = program.Graph.Resources.Where(IsSupported)
            .Select(resource => new JsonObject { [TypeOf(resource)] = new JsonObject { [NameOf(resource)] = Body(resource) } });
        var file = new JsonObject
        {
            ["provider"] = new JsonObject { ["aws"] = Provider() },
            ["resource"] = new JsonArray([.. resources]),
            ["locals"] = _locals,
        };
        return file.ToString();
    }

    private JsonObject Provider()
    {
        const string prefix = "aws:";
        var settings = new JsonObject { ["s3UsePathStyle"] = true, ["skipMetadataApiCheck"] = true, ["maxRetries"] = 2 };
        foreach (var (key, setting) in PulumiSession.Configuration(program.Config))
        {
            if (!key.StartsWith(prefix, StringComparison.Ordinal)) continue;

            settings[key[prefix.Length..]] = setting.Value is ['[' or '{', ..] ? JsonNode.Parse(setting.Value) : setting.Value;
        }

        return Block(settings, schema["provider"]!["block"]!, Escape);
    }

    private JsonObject Body(GraphResource resource)
    {
        var block = ResourceSchemas[TypeOf(resource)]!["block"]!;
        var dependencies = resource.Dependencies.SelectMany(ResourcesOf).Where(IsSupported).DistinctBy(each => each.Urn).ToList();
        var body = Block(JsonObject.Create(resource.Inputs)!, block, text => WithReferences(text, dependencies));

        // A text search misses two kinds of reference: user data is Base64-encoded, and a launch template version is only a number.
        if (resource.Text("userData") is { } encoded)
        {
            _locals[NameOf(resource)] = WithReferences(Encoding.UTF8.GetString(Convert.FromBase64String(encoded)), dependencies);
            body["user_data"] = $"${{base64encode(local.{NameOf(resource)})}}";
        }

        var templateBlock = body["launch_template"] ?? body["mixed_instances_policy"]?["launch_template"]!["launch_template_specification"];
        if (program.Graph.TemplateOf(resource) is { } template) templateBlock!["version"] = Reference(template, "latestVersion");

        var ignored = program.Options[resource.Name].IgnoreChanges
            .Concat(InputsDroppedByMoto.GetValueOrDefault(TypeOf(resource), []))
            .Select(input => TerraformName(block, input));
        body["lifecycle"] = JsonSerializer.SerializeToNode(new { ignore_changes = ignored });

        // Pulumi deletes a target group after the groups have detached it. OpenTofu keeps that order only with this setting.
        if (TypeOf(resource) == "aws_lb_target_group") body["lifecycle"]!["create_before_destroy"] = true;

        body["depends_on"] = JsonSerializer.SerializeToNode(dependencies.Select(Address));
        return body;
    }

    /// <summary>Returns the resource with this URN or, for a component, all resources in the component.</summary>
    private IEnumerable<GraphResource> ResourcesOf(string urn) => program.Graph.ByUrn(urn) is { Custom: true } resource
        ? [resource]
        : program.Graph.Resources.Where(child => child.Parent == urn).SelectMany(child => ResourcesOf(child.Urn));

    private static JsonObject Block(JsonObject inputs, JsonNode block, Func<string, string> renderText)
    {
        var body = new JsonObject();
        foreach (var (input, value) in inputs)
        {
            var name = TerraformName(block, input);
            body[name] = Value(value, block["block_types"]?[name]?["block"], renderText);
        }

        return body;
    }

    /// <param name="block">The schema of a nested block. Null for an attribute, whose keys are data and are not renamed.</param>
    private static JsonNode? Value(JsonNode? value, JsonNode? block, Func<string, string> renderText) => value switch
    {
        JsonArray items => new JsonArray([.. items.Select(item => Value(item, block, renderText))]),
        JsonObject inputs when block is not null => Block(inputs, block, renderText),
        JsonObject map => new JsonObject(map.Select(pair => KeyValuePair.Create(Escape(pair.Key), Value(pair.Value, null, renderText)))),
        JsonValue plain when plain.TryGetValue(out string? text) => renderText(text),
        _ => value?.DeepClone(),
    };

    /// <summary>Returns Terraform's name for a Pulumi input. Pulumi uses plural names for lists, and shortens a few other names.</summary>
    private static string TerraformName(JsonNode block, string input)
    {
        var name = ToSnakeCase(input);
        string[] singulars = [Regex.Replace(name, "s$", ""), Regex.Replace(name, "es$", ""), Regex.Replace(name, "ies$", "y")];
        string[] candidates = [name, .. singulars, $"alarm_{name}", $"{name}_arn"];
        return candidates.FirstOrDefault(form => (block["attributes"]?[form] ?? block["block_types"]?[form]) is not null)
            ?? throw new InvalidOperationException($"The provider has no {name} in {block.GetPath()}.");
    }

    private string TypeOf(GraphResource resource)
    {
        var parts = resource.Type.Split(':', '/');
        var module = parts[1];
        var name = ToSnakeCase(parts[^1]).Replace("open_id", "openid", StringComparison.Ordinal);
        string[] candidates = name == "load_balancer" ? ["aws_lb"] : [$"aws_{module}_{name}", $"aws_{name}"];
        return candidates.FirstOrDefault(ResourceSchemas.ContainsKey)
            ?? throw new InvalidOperationException($"The provider has no {resource.Type}.");
    }

    private string WithReferences(string text, List<GraphResource> dependencies)
    {
        var references = new Dictionary<string, string>();
        foreach (var resource in dependencies)
        {
            foreach (var (attribute, value) in program.MockValues[resource.Name]) references.TryAdd(value, Reference(resource, attribute));
        }

        if (references.Count == 0) return Escape(text);

        // An ARN may contain an id, so the longest value is tried first.
        var values = references.Keys.OrderByDescending(value => value.Length).Select(Regex.Escape);
        return Regex.Replace(Escape(text), $@"(?<![\w-])({string.Join('|', values)})(?![\w-])", found => references[found.Value]);
    }

    private string Reference(GraphResource resource, string attribute) => $"${{{Address(resource)}.{ToSnakeCase(attribute)}}}";

    private string Address(GraphResource resource) => $"{TypeOf(resource)}.{NameOf(resource)}";

    private static string NameOf(GraphResource resource) => Regex.Replace(resource.Name, @"[^\w-]", "_");

    private static string ToSnakeCase(string name) => JsonNamingPolicy.SnakeCaseLower.ConvertName(name);

    /// <summary>Escapes a string, because OpenTofu interprets every string as a template.</summary>
    private static string Escape(string text) => Regex.Replace(text, @"([$%])\{", "$1$1{");
}
