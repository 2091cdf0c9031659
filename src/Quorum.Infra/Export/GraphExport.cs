using System.Collections;
using System.Text.Encodings.Web;
using System.Text.Json;
using Pulumi;
using Pulumi.Testing;
using Pulumi.Utilities;

namespace Quorum.Infra;

/// <summary>
/// Runs the program in test mode and gives its resources as JSON, byte for byte the same for the same configuration. References to other
/// resources appear as their mock ids and ARNs; a secret appears as <c>{"secret":true}</c>.
/// </summary>
public static class GraphExport
{
    private static readonly JsonSerializerOptions Format = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private static readonly object Secret = new { secret = true };

    /// <param name="stack">Name of the stack, as it appears in the URNs.</param>
    /// <exception cref="InfraConfigException">The configuration is wrong; every problem is listed.</exception>
    public static Task<string> ExportAsync(InfraConfig config, string stack)
    {
        var problems = config.Validate();
        return problems.Count == 0
            ? ExportAsync(config, stack, options => InfraProgram.DefineAsync(config, options, InfraProgram.OfTheBuild))
            : throw new InfraConfigException(problems);
    }

    /// <param name="program">Must hang everything below one component made with the given options.</param>
    internal static async Task<string> ExportAsync(
        InfraConfig config, string stack, Func<ComponentResourceOptions, Task<IDictionary<string, object?>>> program,
        MockCloud? account = null)
    {
        var mocks = account ?? new MockCloud(config);
        var made = new List<(Resource Resource, ResourceArgs Args, ResourceOptions Options)>();
        // A mock is told neither parents nor options; a transformation, which every resource below the component inherits, is.
        ResourceTransformationResult? Note(ResourceTransformationArgs args)
        {
            lock (made) made.Add((args.Resource, args.Args, args.Options));
            return null;
        }

        var options = new TestOptions { ProjectName = InfraProgram.Project, StackName = stack, IsPreview = false };
        var (all, results) = await Deployment.TestAsync(mocks, options, () => program(new() { ResourceTransformations = { Note } }));
        var outside = all.Except(made.Select(each => each.Resource))
            .Where(resource => resource is CustomResource && !resource.GetResourceType().StartsWith("pulumi:", StringComparison.Ordinal))
            .Select(resource => resource.GetResourceName()).Order(StringComparer.Ordinal).ToList();
        if (outside.Count > 0)
            throw new RunException($"{string.Join(", ", outside)} would be missing from the plan: add the option Parent = cluster.");

        // The engine's rule: a child's type is qualified by its parents' types. Parents are made before their children.
        var urns = new Dictionary<Resource, string>();
        foreach (var (resource, _, given) in made)
        {
            var type = (given.Parent is { } parent ? $"{urns[parent].Split("::")[2]}$" : "") + resource.GetResourceType();
            urns[resource] = $"urn:pulumi:{stack}::{InfraProgram.Project}::{type}::{resource.GetResourceName()}";
        }

        var nodes = new List<GraphNode>();
        foreach (var (resource, args, given) in made) nodes.Add(await NodeAsync(resource, args, given));
        // Given subnets are nobody's resources here, but what stands in which zone is read from the graph.
        var network = urns.FirstOrDefault(pair => pair.Key.GetResourceType() == "quorum:index:Network").Value;
        const string subnet = "aws:ec2/subnet:Subnet";
        nodes.AddRange(config.SubnetIds.Index().Select(given => new GraphNode(
            subnet, given.Item, $"urn:pulumi:{stack}::{InfraProgram.Project}::{subnet}::{given.Item}", network, Custom: false,
            new { AvailabilityZone = config.Zones[given.Index], config.VpcId }, given.Item, [], Protect: false)));
        var outputs = new Dictionary<string, object?>();
        foreach (var (name, value) in results)
        {
            var origin = await Origin.OfAsync(value);
            outputs[name] = origin.IsSecret ? Secret : origin.Value;
        }

        return JsonSerializer.Serialize(
            new
            {
                Project = InfraProgram.Project,
                stack,
                // A cluster without Kibana has no trace of it.
                Config = Sorted(config.ToKeys().Where(pair => pair is not ("kibana", "false")).ToDictionary()),
                Resources = nodes.OrderBy(node => node.Urn, StringComparer.Ordinal),
                Outputs = Sorted(outputs),
            },
            Format) + "\n";

        async Task<GraphNode> NodeAsync(Resource resource, ResourceArgs args, ResourceOptions given)
        {
            var (type, name) = (resource.GetResourceType(), resource.GetResourceName());
            var inputs = new Dictionary<string, object?>();
            var origins = await Origin.OfArgsAsync(args);
            if (resource is CustomResource)
                foreach (var (key, value) in mocks.Find(type, name)!.Inputs) inputs[key] = origins[key].IsSecret ? Secret : value;
            var needed = origins.Values.SelectMany(origin => origin.Resources)
                .Concat(await OutputUtilities.GetValueAsync(given.DependsOn.ToOutput())).Distinct()
                .Where(needed => needed != resource && urns.ContainsKey(needed)).Select(needed => urns[needed]);
            return new(
                type, name, urns[resource], given.Parent is { } parent ? urns[parent] : null, resource is CustomResource, Sorted(inputs),
                resource is CustomResource ? $"{name}-id" : null, needed.Order(StringComparer.Ordinal), given.Protect == true);
        }
    }

    /// <summary>The same value with the keys of every map in order.</summary>
    private static object? Sorted(object? value) => value switch
    {
        string => value,
        IDictionary map => new SortedDictionary<string, object?>(
            map.Keys.Cast<string>().ToDictionary(key => key, key => Sorted(map[key])), StringComparer.Ordinal),
        IEnumerable list => list.Cast<object?>().Select(Sorted).ToArray(),
        _ => value,
    };

    /// <param name="Parent">URN of the component it belongs to; null for the outermost.</param>
    /// <param name="Id">Null for a component.</param>
    /// <param name="Dependencies">URNs.</param>
    private sealed record GraphNode(
        string Type, string Name, string Urn, string? Parent, bool Custom, object? Inputs, string? Id, IEnumerable<string> Dependencies,
        bool Protect);
}
