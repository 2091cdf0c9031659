using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.Testing.Machine;

/// <summary>A call that changes something on AWS or in Elasticsearch.</summary>
/// <param name="Name">Has no value of a body but a resource's name, and nothing random.</param>
/// <param name="Resource">The logical name, if the call changes a resource of the stack.</param>
internal sealed partial record Write(string Name, string? Resource = null)
{
    private static readonly string[] NamingFields = ["Name", "service", "serviceName", "family"];

    /// <summary>It ends a running task. An instance is only ended when its task has stopped.</summary>
    public bool StopsANode { get; private init; }

    /// <summary>It takes, renews or frees the cluster's lock.</summary>
    public bool IsOfTheLock => Name.EndsWith("/roll/lock", StringComparison.Ordinal);

    /// <summary>
    /// The lock, Curl's note of who sends a request, a verification with its log line and a refresh change nothing.
    /// Nor does the note of who locks the stack.
    /// </summary>
    public bool IsAChange => !IsOfTheLock
        && Name is not ("CreateLogStream" or "PutLogEvents")
        && Name.Split('/') is not ([.., "roll", "curl" or "stack"] or [.., "_verify" or "_refresh"]);

    /// <summary>Heartbeats and the documents of a write proof are many, and all alike. Resources have a law of their own.</summary>
    public bool IsRepeated => IsOfTheLock || Resource is not null || Name.EndsWith("/_create/*", StringComparison.Ordinal);

    /// <returns>Null for a call that only reads.</returns>
    public static Write? Of(HttpRequestMessage request, byte[] body)
    {
        if (request.Method == HttpMethod.Get || request.Method == HttpMethod.Head) return null;

        var path = request.RequestUri!.AbsolutePath;
        if (path == "/") return OfAws(request, body);
        if (path.Split('/') is [_, "_quorum", "resources", var verb, var resource])
            return new($"{verb} a resource", Uri.UnescapeDataString(resource));

        return ReadingPath.IsMatch(path) ? null : new($"{request.Method} {RandomPart.Replace(path, "*")}");
    }

    private static Write? OfAws(HttpRequestMessage request, byte[] body)
    {
        var isJson = request.Headers.NonValidated.TryGetValues("X-Amz-Target", out var target);
        var operation = isJson ? $"{target}".Split('.')[^1] : QueryAction.Match(Encoding.UTF8.GetString(body)).Value;
        if (ReadingOperation.IsMatch(operation)) return null;

        var fields = isJson ? JsonNode.Parse(body) : null;
        var resource = NamingFields.Select(name => fields?[name]).FirstOrDefault(value => value is not null);
        return new(RandomPart.Replace($"{operation} {resource}".TrimEnd(), "*"))
        {
            StopsANode = operation == "StopTask" || (int?)fields?["desiredCount"] == 0,
        };
    }

    [GeneratedRegex("/(_search|_count|_mget|_simulate|_has_privileges|_cluster/allocation/explain)\\b")]
    private static partial Regex ReadingPath { get; }

    [GeneratedRegex("^(Describe|Get|BatchGet|BatchCheck|List|Filter|AssumeRole)")]
    private static partial Regex ReadingOperation { get; }

    [GeneratedRegex(@"(?<=\bAction=)\w+")]
    private static partial Regex QueryAction { get; }

    [GeneratedRegex(@"(?<=/(_create|uploads|api_key)/).+|(?<=/_nodes/)[^/]+(?=/)|\b[0-9a-f]{8,}\b")]
    private static partial Regex RandomPart { get; }
}
