namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>One call of the REST API.</summary>
/// <param name="methods">Separated by <c>|</c>.</param>
/// <param name="path">As in Elasticsearch's reference; <c>{name}</c> stands for any text, <c>{name?}</c> also for none.</param>
/// <param name="actions">
/// Elasticsearch's names of what it does, which roles are granted; <c>indices:</c> is about the path's <c>{index}</c> or, without one, all.
/// </param>
/// <param name="parameters">Those of the query that it takes, separated by blanks.</param>
internal sealed class Route(
    string methods, string path, string actions, Func<RestCall, Task<RestReply>> answer, string parameters = "")
{
    private readonly string[] _methods = methods.Split('|');
    private readonly string[] _path = path.Split('/', StringSplitOptions.RemoveEmptyEntries);

    public IReadOnlyList<string> Methods => _methods;
    public string Path => $"/{string.Join('/', _path)}";
    public string[] Actions { get; } = actions.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    public string[] Parameters { get; } = parameters.Split(' ');
    public Wildcards Wildcards { get; init; }

    /// <summary>Its wildcards find hidden indices without being asked to.</summary>
    public bool TakesHidden { get; init; }

    /// <summary>Its wildcards pass over closed indices unless they are asked for.</summary>
    public bool SkipsClosed { get; init; }

    /// <summary>Its wildcards pass over closed indices, and a name must be that of an open one.</summary>
    public bool NeedsOpen { get; init; }

    public Func<RestCall, Task<RestReply>> Answer => answer;

    public override string ToString() => $"{string.Join('|', _methods)} {Path}";

    /// <summary>Whether this is the call; if so, the call then has the values from the path.</summary>
    public bool Takes(RestCall call) => _methods.Contains(call.Method) && Takes(_path, call.Segments, call);

    /// <summary>The same question, without a change to the call.</summary>
    public bool Fits(RestCall call) => _methods.Contains(call.Method) && Takes(_path, call.Segments, null);

    private static bool Takes(ReadOnlySpan<string> path, ReadOnlySpan<string> given, RestCall? call)
    {
        if (path.IsEmpty) return given.IsEmpty;
        var name = path[0];
        var fits = !given.IsEmpty && (name[0] != '{' ? name == given[0] : !name.StartsWith("{index") || IsIndex(given[0]));
        if (fits && Takes(path[1..], given[1..], call))
        {
            // In /_resolve/index/{index}, the word must not hide the value.
            if (call is not null && call[name] is null) call.Set(name.Trim('{', '}', '?'), given[0]);
            return true;
        }
        return name.EndsWith("?}", StringComparison.Ordinal) && Takes(path[1..], given, call);
    }

    private static bool IsIndex(string name) => name[0] != '_' || name == "_all";
}
