using System.Text;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Ssm;

/// <summary>
/// Parameter Store on the wire. Commands are in <see cref="CommandArea"/>, and sessions in <see cref="SessionArea"/>.
/// </summary>
internal static partial class SsmArea
{
    public const string Target = "AmazonSSM";

    private const string Invalid = "ValidationException";
    private const int MaxNameLength = 1011, MaxDepth = 15, StandardBytes = 4096, AdvancedBytes = 8192, MaxByPath = 10, MaxDescribe = 50,
        MaxNames = 10;

    public static void Map(World world, AwsOperations operations)
    {
        var store = new ParameterStore(world);
        world.Set(store);
        world.State.Add(store);
        operations.AddService(Target, "ssm", SsmRights.Of);
        var lastWrites = new Dictionary<string, Task>(StringComparer.Ordinal);
        operations.Add(Target, "PutParameter", r =>
        {
            var name = ParameterStore.NameOf(r.Required("Name"));
            if (r.Flag("Overwrite") && lastWrites.GetValueOrDefault(name) is { IsCompleted: false })
                throw new AwsException("TooManyUpdates", $"Another update of {name} is in progress.");
            var answer = Put(store, r);
            lastWrites[name] = r.Answered;
            return answer;
        });
        operations.Add(Target, "GetParameter", r => new { Parameter = Show(r, Find(r, r.Required("Name")) ?? throw NotFound(r)) });
        operations.Add(Target, "GetParameters", r =>
        {
            var names = r.Texts("Names");
            if (names.Count is 0 or > MaxNames) throw new AwsException(Invalid, $"Names must have 1 to {MaxNames} elements.");
            var found = names.Select(name => (Name: name, Parameter: Find(r, name))).ToList();
            return new
            {
                Parameters = found.Select(each => each.Parameter).OfType<Parameter>().Select(parameter => Show(r, parameter)),
                InvalidParameters = found.Where(each => each.Parameter is null).Select(each => each.Name),
            };
        });
        operations.Add(Target, "GetParametersByPath", r =>
        {
            var path = r.Required("Path").TrimEnd('/') + "/";
            if (!path.StartsWith('/'))
                throw new AwsException(
                    Invalid,
                    "The parameter doesn't meet the parameter name requirements. It must begin with a forward slash \"/\".");
            if (ParameterStore.IsPublic(path)) throw AwsException.NotModelled("GetParametersByPath of AWS's public parameters");
            var below = store.ListedNames.Where(name => name.StartsWith(path, StringComparison.Ordinal)
                && (r.Flag("Recursive") || !name[path.Length..].Contains('/', StringComparison.Ordinal)));
            var (page, next) = r.Page(below.ToList(), PageForm.Ssm, MaxByPath);
            var visible = page.Select(store.Visible).OfType<Parameter>().ToList();
            return new { Parameters = visible.Select(parameter => Show(r, parameter)), NextToken = next };
        });
        operations.Add(Target, "DescribeParameters", r =>
        {
            r.Refuse("InvalidFilterKey", "ParameterFilters", "Filters");
            var (page, next) = r.Page(store.All.ToList(), PageForm.Ssm, MaxDescribe);
            return new
            {
                Parameters = page.Select(p => new
                {
                    p.Name,
                    ARN = ParameterStore.Arn(r.Region, p.Name),
                    p.Type,
                    LastModifiedDate = p.LastModified,
                    p.Version,
                    p.Tier,
                    p.KeyId,
                    p.Description,
                    DataType = "text",
                }),
                NextToken = next,
            };
        });
        operations.Add(Target, "DeleteParameter", r =>
        {
            var name = ParameterStore.NameOf(r.Required("Name"));
            var former = store.Find(name);
            if (!store.Delete(name)) throw NotFound(r);

            store.Stale?.RecordChange(name, former);
            return null;
        });

        // Tags need a right of their own and mean nothing else here.
        operations.Add(Target, "AddTagsToResource", r =>
        {
            if (r.Text("ResourceType") != "Parameter") throw AwsException.NotModelled($"Tagging a {r.Text("ResourceType")}");
            return store.Find(r.Required("ResourceId")) is null ? throw new AwsException("InvalidResourceId", "No such parameter.") : null;
        });

        Parameter? Find(AwsRequest r, string nameOrArn)
        {
            var name = ParameterStore.NameOf(nameOrArn);
            // AWS publishes thousands, so "not found" would be untrue of most.
            if (ParameterStore.IsPublic(name) && store.Find(name) is null) throw AwsException.NotModelled($"the public parameter {name}");
            if (name.Split(':', 2) is not [var plain, var selector]) return store.Visible(name);
            if (!int.TryParse(selector, out var version)) throw AwsException.NotModelled($"{r.Operation} of a label");
            if (store.Visible(plain) is not { } newest) return null;
            if (version == newest.Version) return newest;

            var earlier = version < newest.Version ? store.Find(plain, version) : null;
            if (r.Operation == "GetParameters") return earlier;

            return earlier ?? throw new AwsException("ParameterVersionNotFound", $"{plain} has no version {version}.");
        }

        object Show(AwsRequest r, Parameter parameter) => new
        {
            parameter.Name,
            parameter.Type,
            Value = parameter.IsSecure && !r.Flag("WithDecryption") ? parameter.Kept : store.Plain(parameter),
            parameter.Version,
            LastModifiedDate = parameter.LastModified,
            ARN = ParameterStore.Arn(r.Region, parameter.Name),
            DataType = "text",
        };

        static AwsException NotFound(AwsRequest r) => new("ParameterNotFound", $"Parameter {r.Text("Name")} not found.");
    }

    [GeneratedRegex(@"\{\{.*\}\}")]
    private static partial Regex Nested { get; }

    [GeneratedRegex(@"^(/[A-Za-z0-9_.-]+)+\z|^[A-Za-z0-9_.-]+\z")]
    private static partial Regex FullName { get; }

    private static object Put(ParameterStore store, AwsRequest request)
    {
        request.Refuse(Invalid, "AllowedPattern", "Policies");
        if (request.Flag("Overwrite") && request.Items("Tags").Count > 0)
            throw new AwsException(Invalid, "Tags and Overwrite cannot be used together. Use AddTagsToResource.");

        var name = ParameterStore.NameOf(request.Required("Name"));
        CheckName(name);
        var existing = store.Find(name);
        if (existing is not null && !request.Flag("Overwrite"))
            throw new AwsException(
                "ParameterAlreadyExists",
                "The parameter already exists. To overwrite this value, set the overwrite option in the request to true.");
        var type = request.Text("Type") ?? existing?.Type
            ?? throw new AwsException(Invalid, "A parameter type is required when you create a parameter.");
        if (type is not ("String" or "StringList" or Parameter.Secure))
            throw new AwsException("UnsupportedParameterType", $"The parameter type {type} is not supported.");
        var value = request.Required("Value");
        if (type != Parameter.Secure && Nested.IsMatch(value))
            throw new AwsException(Invalid, "Parameter value can't nest another parameter. Do not use \"{{}}\" in the value.");

        var bytes = Encoding.UTF8.GetByteCount(value);
        var wasAdvanced = existing?.Tier == "Advanced";
        var tier = request.Text("Tier") ?? existing?.Tier ?? "Standard";
        if (tier == "Intelligent-Tiering") tier = bytes > StandardBytes || wasAdvanced ? "Advanced" : "Standard";
        if (tier == "Standard" && wasAdvanced)
            throw new AwsException(Invalid, "You can't downgrade a parameter from the advanced-parameter tier to the standard one.");
        if (tier is not ("Standard" or "Advanced"))
            throw new AwsException(Invalid, $"Tier {tier} is not one of Standard, Advanced, Intelligent-Tiering.");
        var most = tier == "Advanced" ? AdvancedBytes : StandardBytes;
        if (bytes > most)
            throw new AwsException(
                Invalid,
                $"{tier} tier parameters support a maximum parameter value of {most} characters."
                    + (tier == "Standard" ? " To create a larger one, upgrade the parameter to use the advanced-parameter tier." : ""));
        var parameter = store.Put(new()
        {
            Name = name,
            Type = type,
            Kept = value,
            Tier = tier,
            KeyId = request.Text("KeyId"),
            Description = request.Text("Description") ?? existing?.Description,
        });
        store.Stale?.RecordChange(name, existing);
        return new { parameter.Version, parameter.Tier };
    }

    private static void CheckName(string name)
    {
        var first = name.TrimStart('/');
        if (name.Length > MaxNameLength || !FullName.IsMatch(name)
            || first.StartsWith("aws", StringComparison.OrdinalIgnoreCase) || first.StartsWith("ssm", StringComparison.OrdinalIgnoreCase))
            throw new AwsException(
                Invalid,
                "Parameter name: can't be prefixed with \"aws\" or \"ssm\" (case-insensitive), must be a fully qualified name, and may "
                    + "only have letters, numbers, and the symbols .-_ with / between its levels.");
        if (name.Count(c => c == '/') > MaxDepth)
            throw new AwsException("HierarchyLevelLimitExceededException", $"A hierarchy can have a maximum of {MaxDepth} levels.");
    }
}
