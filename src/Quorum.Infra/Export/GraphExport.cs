using System.Collections;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Pulumi;
using Pulumi.Testing;
using Pulumi.Utilities;
using Quorum.Infra.Config;

namespace Quorum.Infra.Export;

/// <summary>
/// Runs the Pulumi program against mocks and returns its resources as JSON. The same configuration always produces identical JSON.
/// References to other resources appear as their mock IDs and ARNs, and a secret appears as <c>{"secret":true}</c>.
/// </summary>
internal static class GraphExport
{
    private static readonly JsonSerializerOptions Format = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private static readonly object Secret = new { secret = true };

    /// <param name="stack">The name of the stack, as it appears in the URNs.</param>
    /// <exception cref="InfraConfigException">The configuration is wrong; every problem is listed.</exception>
    public static Task<string> ExportAsync(InfraConfig config, string stack)
    {
        var problems = config.Validate();
        if (problems.Count > 0) throw new InfraConfigException(problems);

        return ExportAsync(
            config, stack, options => InfraProgram.DefineAsync(config, options, InfraProgram.OwnResourcesOf(InfraProgram.TeamAssembly)));
    }

    /// <param name="program">The Pulumi program. It receives the options for its root component. All of its resources must be descendants
    /// of that component.</param>
    internal static async Task<string> ExportAsync(
        InfraConfig config,
        string stack,
        Func<ComponentResourceOptions, Task<IDictionary<string, object?>>> program,
        MockCloud? account = null)
    {
        var mocks = account ?? new MockCloud(config);
        var created = new List<CreatedResource>();

        // Record each resource's parent and options in a transformation, because Pulumi does not pass them to mocks. Every resource under
        // the component inherits the transformation.
        ResourceTransformationResult? RecordResource(ResourceTransformationArgs args)
        {
            lock (created) created.Add(new(args.Resource, args.Args, args.Options));
            return null;
        }

        var options = new TestOptions { ProjectName = InfraProgram.Project, StackName = stack, IsPreview = false };
        var (all, results) = await Deployment.TestAsync(
            mocks, options, () => program(new() { ResourceTransformations = { RecordResource } }));
        ThrowIfOutsideTheComponent(all, created);

        var urns = UrnsOf(created, stack);
        var nodes = new List<GraphNode>();
        foreach (var each in created) nodes.Add(await NodeAsync(each, urns, mocks));
        nodes.AddRange(ExistingSubnets(config, stack, urns));

        var outputs = await OutputsAsync(results);
        return Serialize(config, stack, nodes, outputs);
    }

    private static void ThrowIfOutsideTheComponent(IEnumerable<Resource> all, List<CreatedResource> created)
    {
        var outside = all.Except(created.Select(each => each.Resource))
            .Where(resource => resource is CustomResource)
            .Where(resource => !resource.GetResourceType().StartsWith("pulumi:", StringComparison.Ordinal))
            .Select(resource => resource.GetResourceName())
            .Order(StringComparer.Ordinal)
            .ToList();
        if (outside.Count == 0) return;

        throw new RunException(
            $"{string.Join(", ", outside)} would be missing from the plan. A plan covers only resources under the cluster component. "
                + "In infra/, give each resource named here the Pulumi option Parent = cluster.");
    }

    /// <summary>
    /// Builds the URNs as Pulumi does: a child's type begins with its parents' types. Relies on parents being created before their
    /// children.
    /// </summary>
    private static Dictionary<Resource, string> UrnsOf(List<CreatedResource> created, string stack)
    {
        var urns = new Dictionary<Resource, string>();
        foreach (var (resource, _, options) in created)
        {
            var parentTypes = options.Parent is { } parent ? $"{urns[parent].Split("::")[2]}$" : "";
            urns[resource] = Urn(stack, parentTypes + resource.GetResourceType(), resource.GetResourceName());
        }

        return urns;
    }

    private static string Urn(string stack, string type, string name) =>
        $"urn:pulumi:{stack}::{InfraProgram.Project}::{type}::{name}";

    private static async Task<GraphNode> NodeAsync(
        CreatedResource created, Dictionary<Resource, string> urns, MockCloud mocks)
    {
        var (resource, args, options) = created;
        var type = resource.GetResourceType();
        var name = resource.GetResourceName();
        var isCustom = resource is CustomResource;

        var origins = await Origin.OfArgsAsync(args);
        var inputs = new Dictionary<string, object?>();
        if (isCustom)
        {
            foreach (var (key, value) in mocks.Find(type, name)!.Inputs)
                inputs[key] = origins[key].IsSecret ? Secret : value;
        }

        var dependsOn = await OutputUtilities.GetValueAsync(options.DependsOn.ToOutput());
        var dependencies = origins.Values.SelectMany(origin => origin.Resources)
            .Concat(dependsOn)
            .Distinct()
            .Where(needed => needed != resource && urns.ContainsKey(needed))
            .Select(needed => urns[needed])
            .Order(StringComparer.Ordinal);

        var parent = options.Parent is null ? null : urns[options.Parent];
        var id = isCustom ? $"{name}-id" : null;
        var isProtected = options.Protect == true;
        return new(type, name, urns[resource], parent, isCustom, Sorted(inputs), id, dependencies, isProtected)
        {
            IgnoreChanges = options.IgnoreChanges.Count > 0 ? options.IgnoreChanges : null,
        };
    }

    /// <summary>
    /// Returns entries for an existing VPC's subnets, to add to the exported resources. The subnets are not part of the stack, but code
    /// that reads the export needs them to find each resource's zone.
    /// </summary>
    private static IEnumerable<GraphNode> ExistingSubnets(
        InfraConfig config, string stack, Dictionary<Resource, string> urns)
    {
        const string type = "aws:ec2/subnet:Subnet";
        var network = urns.FirstOrDefault(pair => pair.Key.GetResourceType() == "quorum:index:Network").Value;
        foreach (var (index, id) in config.SubnetIds.Index())
        {
            var inputs = new { AvailabilityZone = config.Zones[index], config.VpcId };
            yield return new(type, id, Urn(stack, type, id), network, Custom: false, inputs, id, [], Protect: false);
        }
    }

    private static async Task<Dictionary<string, object?>> OutputsAsync(IDictionary<string, object?> results)
    {
        var outputs = new Dictionary<string, object?>();
        foreach (var (name, value) in results)
        {
            var origin = await Origin.OfAsync(value);
            outputs[name] = origin.IsSecret ? Secret : origin.Value;
        }

        return outputs;
    }

    private static string Serialize(
        InfraConfig config, string stack, List<GraphNode> nodes, Dictionary<string, object?> outputs)
    {
        var keys = InfraConfigKeys.All
            .Where(key => !key.Option.OmitIfDefault || key.IsSetIn(config))
            .ToDictionary(key => key.Name, key => key.Get(config));
        var graph = new
        {
            Project = InfraProgram.Project,
            stack,
            Config = Sorted(keys),
            Resources = nodes.OrderBy(node => node.Urn, StringComparer.Ordinal),
            Outputs = Sorted(outputs),
        };
        return JsonSerializer.Serialize(graph, Format) + "\n";
    }

    /// <summary>Returns a copy of the value in which the keys of every map are sorted.</summary>
    private static object? Sorted(object? value) => value switch
    {
        string => value,
        IDictionary map => new SortedDictionary<string, object?>(
            map.Keys.Cast<string>().ToDictionary(key => key, key => Sorted(map[key])), StringComparer.Ordinal),
        IEnumerable list => list.Cast<object?>().Select(Sorted).ToArray(),
        _ => value,
    };

    private sealed record CreatedResource(Resource Resource, ResourceArgs Args, ResourceOptions Options);

    /// <param name="Parent">The URN of the parent component, or null for the root component.</param>
    /// <param name="Id">The resource's mock ID, or null for a component.</param>
    /// <param name="Dependencies">The URNs of the resources that this resource depends on.</param>
    private sealed record GraphNode(
        string Type,
        string Name,
        string Urn,
        string? Parent,
        bool Custom,
        object? Inputs,
        string? Id,
        IEnumerable<string> Dependencies,
        bool Protect)
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public IReadOnlyList<string>? IgnoreChanges { get; init; }
    }
}
