using System.Text.Json.Nodes;
using Quorum.Base.Stack.Graph;

namespace Infra.Tests.Provider;

/// <summary>A field of a request that the provider has sent to AWS.</summary>
internal sealed record SentField(string Service, string Path, string Value)
{
    /// <summary>Maps each AWS service to the prefixes of its Pulumi resource types.</summary>
    private static readonly Dictionary<string, string[]> TypePrefixes = new()
    {
        ["autoscaling"] = ["aws:autoscaling/"],
        ["ec2"] = ["aws:ec2/launchTemplate", "aws:ebs/"],
        ["elasticloadbalancing"] = ["aws:lb/"],
        ["s3"] = ["aws:s3/"],
    };

    /// <summary>The lines of <c>provider-fields.txt</c>, without their reasons.</summary>
    private static readonly string[] ListedFields =
        [.. Configs.Data("provider-fields.txt").Split('\n').Select(line => line.Split(" | ")[0])];

    public bool IsListed => ListedFields.Contains($"{this}") || ListedFields.Contains($"{this with { Value = "*" }}");

    /// <summary>
    /// Returns whether the resource graph sets this field. A number or boolean must also equal the graph's value. Other values are not
    /// compared, because they may be ids that moto assigned.
    /// </summary>
    public bool IsSetBy(ResourceGraph graph)
    {
        var aliasPrefix = $"{Service} {Path} is ";
        var names = ListedFields.Where(line => line.StartsWith(aliasPrefix, StringComparison.Ordinal))
            .Select(line => line[aliasPrefix.Length..])
            .Append(Path.Split('/')[^1]);
        var values =
            from resource in graph.Resources
            where TypePrefixes[Service].Any(type => resource.Type.StartsWith(type, StringComparison.Ordinal))
            from input in JsonLeaves.Of(JsonObject.Create(resource.Inputs), "")
            where names.Any(name => input.Path.EndsWith($"/{name}", StringComparison.OrdinalIgnoreCase))
            select input.Value;

        var isLiteral = Value is "" or "true" or "false" || int.TryParse(Value, out _);
        return isLiteral ? values.Contains(Value) : values.Any();
    }

    public override string ToString() => $"{Service} {Path}={Value}";
}
