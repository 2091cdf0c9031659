using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.Testing.Machine;

/// <summary>A call that changes something on AWS or in Elasticsearch.</summary>
/// <param name="Name">A stable name for the call. It contains no random ids, and nothing from the body except a resource name.</param>
/// <param name="Resource">The logical name, if the call changes a resource of the stack.</param>
internal sealed partial record Write(string Name, string? Resource = null)
{
    private static readonly string[] NamingFields = ["Name", "service", "serviceName", "family"];

    /// <summary>Whether the call stops a running task. Terminating an instance does not count, because its task is stopped first.</summary>
    public bool StopsANode { get; private init; }

    /// <summary>Whether the call acquires, renews or releases the cluster's lock.</summary>
    public bool IsLockOperation => Name.EndsWith("/roll/lock", StringComparison.Ordinal);

    /// <summary>
    /// Whether the call counts as a change. These calls do not count: lock operations, the records of runs and of who locks the
    /// stack, verifications and their log lines, and index refreshes.
    /// </summary>
    public bool IsAChange => !IsLockOperation
        && Name is not ("CreateLogStream" or "PutLogEvents")
        && Name.Split('/') is not ([.., "roll", "runs" or "stack"] or [.., "_verify" or "_refresh"]);

    /// <summary>
    /// Whether the call is one of many similar calls: a lock heartbeat, a write proof's document, or a change to a stack resource. A
    /// separate property test covers the stack's resources.
    /// </summary>
    public bool IsRepetitive => IsLockOperation || Resource is not null || Name.EndsWith("/_create/*", StringComparison.Ordinal);

    /// <returns>Null for a call that only reads.</returns>
    public static Write? Of(HttpRequestMessage request, byte[] body)
    {
        if (request.Method == HttpMethod.Get || request.Method == HttpMethod.Head) return null;

        var path = request.RequestUri!.AbsolutePath;
        if (path == "/") return OfAws(request, body);
        if (path.Split('/') is [_, "_quorum", "resources", var verb, var resource])
            return new($"{verb} a resource", Uri.UnescapeDataString(resource));

        return ReadOnlyPath.IsMatch(path) ? null : new($"{request.Method} {RandomPart.Replace(path, "*")}");
    }

    private static Write? OfAws(HttpRequestMessage request, byte[] body)
    {
        var isJson = request.Headers.NonValidated.TryGetValues("X-Amz-Target", out var target);
        var operation = isJson ? $"{target}".Split('.')[^1] : QueryAction.Match(Encoding.UTF8.GetString(body)).Value;
        if (ReadOnlyOperation.IsMatch(operation)) return null;

        var fields = isJson ? JsonNode.Parse(body) : null;
        var resource = NamingFields.Select(name => fields?[name]).FirstOrDefault(value => value is not null);
        return new(RandomPart.Replace($"{operation} {resource}".TrimEnd(), "*"))
        {
            StopsANode = operation == "StopTask" || (int?)fields?["desiredCount"] == 0,
        };
    }

    [GeneratedRegex("/(_search|_count|_mget|_simulate|_has_privileges|_cluster/allocation/explain)\\b")]
    private static partial Regex ReadOnlyPath { get; }

    [GeneratedRegex("^(Describe|Get|BatchGet|BatchCheck|List|Filter|AssumeRole)")]
    private static partial Regex ReadOnlyOperation { get; }

    [GeneratedRegex(@"(?<=\bAction=)\w+")]
    private static partial Regex QueryAction { get; }

    [GeneratedRegex(@"(?<=/(_create|uploads|api_key)/).+|(?<=/_nodes/)[^/]+(?=/)|\b[0-9a-f]{8,}\b")]
    private static partial Regex RandomPart { get; }
}
