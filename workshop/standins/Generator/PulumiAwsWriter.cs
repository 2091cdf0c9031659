using static Quorum.StandIns.Text;

namespace Quorum.StandIns;

/// <summary>Writes resources, functions and their arguments as the package Pulumi.Aws has them.</summary>
internal sealed class PulumiAwsWriter(Schema schema)
{
    private readonly string _version = schema.Of("provider").Single().Members.Single().Wire!;
    private readonly HashSet<string> _nestedTypes = [.. schema.Of("type").Select(ClassName)];

    public string Write() => $$"""
        #nullable enable
        using System.Collections.Immutable;

        {{Lines(schema.Of("resource"), entry => InNamespace(Module(entry), Resource(entry)))}}
        {{Lines(schema.Of("type"), entry => InNamespace($"{Module(entry)}.Inputs", Arguments(entry, "ResourceArgs", InputProperty)))}}
        {{Lines(schema.Of("enum"), entry => InNamespace(Module(entry), Enumeration(entry)))}}
        {{Lines(schema.Of("function"), entry => InNamespace(Module(entry), Function(entry)))}}
        {{Lines(schema.Of("result"), entry => InNamespace($"{Module(entry)}.Outputs", ResultClass(entry)))}}
        """;

    private static string ClassName(Entry entry) => entry.Name.Split('.').Last();

    /// <summary>Ec2 in <c>Ec2.Vpc</c>; nothing for what is in no module.</summary>
    private static string Module(Entry entry) => entry.Name.Contains('.') ? entry.Name.Split('.').First() : "";

    private static string InNamespace(string name, string code) => $$"""
        namespace Pulumi.Aws{{(name == "" ? "" : $".{name}")}}
        {
            {{code}}
        }
        """;

    private string Resource(Entry entry)
    {
        var name = ClassName(entry);
        var token = $"aws:{Module(entry).ToLowerInvariant()}/{Camel(name)}:{name}";
        var args = entry.Members.Any(member => member.IsRequired) ? $"{name}Args args" : $"{name}Args? args = null";
        return $$"""
            [ResourceType("{{token}}", "{{_version}}")]
            public class {{name}} : CustomResource
            {
                {{Lines(entry.Results, OutputProperty)}}

                public {{name}}(string name, {{args}}, CustomResourceOptions? options = null)
                    : base("{{token}}", name, args ?? new {{name}}Args(), options) { }
            }

            {{Arguments(entry, "ResourceArgs", InputProperty)}}
            """;
    }

    private static string OutputProperty(Member member) =>
        $"public Output<{member.Type}> {member.Name} => Answered<{member.Type}>(\"{WireName(member)}\");";

    private static string Arguments(Entry entry, string baseName, Func<Member, string> property) => $$"""
        public sealed class {{ClassName(entry)}}Args : {{baseName}}
        {
            {{Lines(entry.Members, property)}}
        }
        """;

    private string InputProperty(Member member) => member.Type switch
    {
        "secret" => SecretProperty(member),
        "map" => Property(member, "InputMap<string>"),
        // A string, or a type of its own that nobody uses.
        "union" => Property(member, "InputUnion<string, object>"),
        _ when member.IsList => ListProperty(member, $"InputList<{InputType(member.ItemType)}>"),
        _ => Property(member, $"Input<{InputType(member.Type)}>"),
    };

    private string InputType(string type) => _nestedTypes.Contains(type) ? $"Inputs.{type}Args" : type;

    private static string Property(Member member, string type) => member.IsRequired
        ? $"[{InputAttribute(member)}] public {type} {member.Name} {{ get; set; }} = null!;"
        : $"[{InputAttribute(member)}] public {type}? {member.Name} {{ get; set; }}";

    /// <summary>Comes into being when first read, so that an initialiser works without new. Until then it is not given.</summary>
    private static string ListProperty(Member member, string type) =>
        $"[field: {InputAttribute(member)}] public {type} {member.Name} {{ get => field ??= new(); set; }}";

    private static string SecretProperty(Member member) => $$"""
        [field: {{InputAttribute(member)}}]
        public Input<string>? {{member.Name}}
        {
            get;
            set => field = Output.Tuple(Output.CreateSecret(""), value.ToOutput()).Apply(pair => pair.Item2);
        }
        """;

    private static string InputAttribute(Member member) =>
        $"Input(\"{WireName(member)}\"{(member.IsRequired ? ", required: true" : "")})";

    private static string WireName(Member member) => member.Wire ?? Camel(member.Name);

    private static string Enumeration(Entry entry)
    {
        var name = ClassName(entry);
        return $$"""
            public readonly struct {{name}}
            {
                private readonly string _value;

                private {{name}}(string value) => _value = value;

                {{Lines(entry.Members, value => $"public static {name} {value.Name} {{ get; }} = new(\"{value.Wire ?? value.Name}\");")}}

                public override string ToString() => _value;
            }
            """;
    }

    private static string Function(Entry entry)
    {
        var name = ClassName(entry);
        var module = Module(entry) == "" ? "index" : Module(entry).ToLowerInvariant();
        var token = $"aws:{module}/{Camel(name)}:{Camel(name)}";
        return $$"""
            public static class {{name}}
            {
                public static async Task<{{name}}Result> InvokeAsync({{name}}Args? args = null, InvokeOptions? options = null) =>
                    new(await Deployment.Instance.InvokeAsync("{{token}}", args ?? new {{name}}Args()));
            }

            {{Arguments(entry, "InvokeArgs", member => Property(member, member.Type.Replace("map", "Dictionary<string, string>")))}}

            {{ResultClass(entry)}}
            """;
    }

    private static string ResultClass(Entry entry) => $$"""
        public sealed class {{ClassName(entry)}}Result
        {
            {{Lines(entry.Results, result => $"public readonly {ResultType(result)} {result.Name};")}}

            internal {{ClassName(entry)}}Result(IReadOnlyDictionary<string, object> answer)
            {
                {{Lines(entry.Results, result => $"{result.Name} = {Result(result)};")}}
            }
        }
        """;

    private static string Result(Member member) => member.IsList
        ? $"[.. ((ImmutableArray<object>)answer[\"{WireName(member)}\"]).Select(item => {Item(member)})]"
        : $"({member.Type})answer[\"{WireName(member)}\"]";

    private static string Item(Member list) =>
        list.ItemType == "string" ? "(string)item" : $"new {ItemType(list)}((IReadOnlyDictionary<string, object>)item)";

    private static string ItemType(Member list) => list.ItemType == "string" ? "string" : $"Outputs.{list.ItemType}Result";

    private static string ResultType(Member member) => member.IsList ? $"ImmutableArray<{ItemType(member)}>" : member.Type;
}
