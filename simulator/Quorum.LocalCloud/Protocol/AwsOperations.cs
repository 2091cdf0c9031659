using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Protocol;

/// <summary>An error as AWS gives it.</summary>
/// <param name="code">The JSON <c>__type</c> or the XML <c>Code</c>.</param>
/// <param name="status">HTTP status.</param>
internal sealed class AwsException(string code, string message, int status = 400) : Exception(message)
{
    public string Code { get; } = code;

    public int Status { get; } = status;

    /// <summary>What the real AWS could do and this one refuses by its name.</summary>
    public static AwsException NotModelled(string what, string code = "ValidationException") =>
        new(code, $"{what} is not modelled by the embedded AWS.");
}

/// <summary>One right that a call needs.</summary>
/// <param name="Action">E.g. <c>ecs:UpdateService</c>.</param>
/// <param name="Resource">ARN, or <c>*</c> for an action without a resource level: a policy that names resources does not allow it.</param>
/// <param name="Context">Condition key → value that this right brings besides those of every call.</param>
internal sealed record Right(string Action, string Resource, IReadOnlyDictionary<string, string> Context)
{
    public const string Any = "*";

    public Right(string action, string resource) : this(action, resource, new Dictionary<string, string>())
    {
    }
}

/// <summary>A call of either protocol. In the query protocol a list is an object with the members <c>1</c>, <c>2</c> …</summary>
/// <param name="Region">From the signature's credential scope.</param>
/// <param name="AccessKeyId">From the signature.</param>
internal sealed record AwsRequest(World World, string Operation, string Region, string AccessKeyId, JsonObject Body)
{
    /// <summary>Ends when what the call changed is on disk, just before the caller hears of it.</summary>
    public Task Answered { get; init; } = Task.CompletedTask;

    /// <summary>A string member; null when absent.</summary>
    public string? Text(string name) => Body[name] is JsonValue v && v.TryGetValue<string>(out var text) ? text : null;

    /// <summary>A string member that must be there.</summary>
    public string Required(string name, string errorCode = "ValidationException") =>
        Text(name) is { Length: > 0 } text ? text : throw new AwsException(errorCode, $"{name} is required");

    public bool Flag(string name) => Body[name] is JsonValue v && v.TryGetValue<bool>(out var flag) && flag;

    public int? Number(string name) => Body[name] is JsonValue v && v.TryGetValue<double>(out var number) ? (int)number : null;

    /// <summary>Entries of a list; empty when absent.</summary>
    public IReadOnlyList<JsonNode?> Items(string name) => Items(Body[name]);

    public static IReadOnlyList<JsonNode?> Items(JsonNode? list) =>
        list switch { JsonArray array => [.. array], JsonObject numbered => [.. numbered.Select(each => each.Value)], _ => [] };

    /// <summary>A list of strings; empty when absent.</summary>
    public IReadOnlyList<string> Texts(string name) => [.. Items(name).Select(item => $"{item}")];

    /// <summary>Refuses, by its name, a member that asks for something this AWS does not play.</summary>
    public void Refuse(string errorCode, params ReadOnlySpan<string> members)
    {
        foreach (var member in members)
            if (Body[member] is not (null or JsonArray { Count: 0 } or JsonObject { Count: 0 }))
                throw AwsException.NotModelled($"{Operation} with {member}", errorCode);
    }

    /// <summary>One page of a list as the call asks for it, and the token of the next; null at the end.</summary>
    public (IEnumerable<T> Items, string? Next) Page<T>(IReadOnlyList<T> all, PageForm form, int most, int? usual = null)
    {
        var size = Number(form.Size) ?? usual ?? most;
        if (size < 1 || size > most) throw new AwsException(form.WrongSize, $"{form.Size} must be between 1 and {most}.");
        var from = 0;
        if (Text(form.Token) is { Length: > 0 } token && (!int.TryParse(token, out from) || from < 0))
            throw new AwsException(form.WrongToken, "The specified token isn't valid.");
        return (all.Skip(from).Take(size), from + size < all.Count ? $"{from + size}" : null);
    }
}

/// <summary>How a service names what belongs to a page, and its errors.</summary>
internal sealed record PageForm(string Size, string Token, string WrongSize, string WrongToken)
{
    public static readonly PageForm
        Usual = new("maxResults", "nextToken", "InvalidParameterException", "InvalidParameterException"),
        Logs = Usual with { Size = "limit" },
        Ssm = new("MaxResults", "NextToken", "ValidationException", "InvalidNextToken");
}

/// <summary>All operations that this AWS answers. Any other is refused by name.</summary>
internal sealed class AwsOperations
{
    private readonly Dictionary<(string Target, string Operation), Func<AwsRequest, object?>> _handlers = [];
    private readonly Dictionary<string, (string Name, Func<AwsRequest, IReadOnlyList<Right>?> Rights)> _services = [];

    /// <summary>Says what the service is called in its rights, and which of them a call needs.</summary>
    /// <param name="target">X-Amz-Target before the dot, e.g. <c>AmazonSSM</c>; in the query protocol the API's version.</param>
    /// <param name="name">E.g. <c>ssm</c>.</param>
    /// <param name="rights">
    /// As in AWS's Service Authorization Reference; null for a call that is not listed, which is refused to a role and never let through
    /// unchecked.
    /// </param>
    public void AddService(string target, string name, Func<AwsRequest, IReadOnlyList<Right>?> rights) =>
        _services.Add(target, (name, rights));

    /// <param name="handler">Runs under the world's lock and waits for nothing. What it returns becomes the answer's JSON or XML.</param>
    public void Add(string target, string operation, Func<AwsRequest, object?> handler) => _handlers.Add((target, operation), handler);

    internal (string Action, IReadOnlyList<Right>? Rights) Rights(string target, AwsRequest request) =>
        _services.TryGetValue(target, out var service)
            ? ($"{service.Name}:{request.Operation}", service.Rights(request))
            : ($"{target}:{request.Operation}", null);

    /// <exception cref="AwsException">It is not modelled.</exception>
    internal Func<AwsRequest, object?> Find(string target, string operation, string errorCode) =>
        _handlers.GetValueOrDefault((target, operation))
        ?? throw AwsException.NotModelled(
            _handlers.Keys.Any(each => each.Target == target)
                ? $"The operation {operation}"
                : $"The service {target} (operation {operation})",
            errorCode);
}
