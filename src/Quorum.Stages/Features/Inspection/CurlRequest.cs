using System.Text;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Features.Inspection;

/// <summary>An HTTP request that the user entered on the command line.</summary>
/// <param name="Path">The path, including any query string. The leading slash is optional.</param>
internal sealed record CurlRequest(HttpMethod Method, string Path, byte[]? Body = null)
{
    /// <summary>This is more than the 100 MB that Elasticsearch accepts by default.</summary>
    private const int MaxBodyMiB = 128;

    private static readonly string[] Methods = ["GET", "HEAD", "PUT", "POST", "DELETE"];

    public bool Writes => IsWrite(Method.Method);

    public bool IsSearch => Path.Split('?')[0].Split('/')[^1] is "_search" or "_count" or "_msearch";

    /// <summary>Whether the path begins with an address such as <c>localhost:9200</c>, as it does for curl.</summary>
    public bool HasAddress => Path.Split('/', '?')[0].Contains(':');

    /// <summary>
    /// Returns true for any method other than GET and HEAD. Even a search counts as a write if it uses POST, because Quorum cannot know
    /// what a POST does.
    /// </summary>
    public static bool IsWrite(string? method) => method?.ToUpperInvariant() is not (null or "GET" or "HEAD");

    /// <param name="readBody">Returns the result of <see cref="ReadBody"/>.</param>
    /// <param name="missingOptions">What to say of a write that has no user.</param>
    /// <exception cref="InputException">An option is invalid. The message lists every problem, but never includes the request
    /// body.</exception>
    public static void Check(string? method, string? body, Func<string?> readBody, string? user, string missingOptions)
    {
        var problems = new List<InputProblem>();
        if (method is not null && !Methods.Contains(method.ToUpperInvariant()))
            problems.Add(TypedText.OneOf("CurlMethod", method, Methods));
        else if (IsWrite(method) && user is null)
            problems.Add(new("CurlAs", "", $"a {method} {missingOptions}"));

        var nameError = user is null ? null : Account.NameProblem(user);
        if (nameError is not null) problems.Add(new("CurlAs", user!, $"expected {nameError}"));

        if (body is ['@', .. var file] && FileProblem(file, readBody) is { } fileProblem)
            problems.Add(new("CurlBody", body, fileProblem));
        else if (body is not (null or ['@' or '{' or '[', ..]))
            problems.Add(new(
                "CurlBody",
                InputProblem.Secret,
                "expected JSON in single quotes, or @ followed by a file name. Your value is hidden in case it contains a password"));

        if (problems.Count > 0) throw new InputException(problems);
    }

    /// <param name="body">The request body, or <c>@</c> followed by the name of a file that contains it.</param>
    /// <returns>Null if there is no body, or if the file is too large.</returns>
    public static string? ReadBody(string? body) =>
        body is ['@', .. var file] ? TextFile.Decode(File.OpenRead(file), MaxBodyMiB << 20) : body;

    public static CurlRequest Of(string? path, string? method, string? text)
    {
        var bytes = text is null ? null : Encoding.UTF8.GetBytes(text);
        return new(HttpMethod.Parse((method ?? "GET").ToUpperInvariant()), path ?? "/", bytes);
    }

    /// <summary>Creates the HTTP request for the given node. The path cannot redirect the request to another host.</summary>
    public HttpRequestMessage ToHttpRequest(Uri node) =>
        new(Method, $"{node.GetLeftPart(UriPartial.Authority)}/{Path.TrimStart('/')}")
        {
            // Elasticsearch also accepts application/json for the newline-delimited body of a bulk request.
            Content = Body is null
                ? null
                : new ByteArrayContent(Body) { Headers = { ContentType = new("application/json") } },
        };

    /// <summary>The method, with the index and its API or with a cluster's API. The rest of a path can hold a document's id.</summary>
    public string WithoutIds => Path.Split('?')[0].Split('/', StringSplitOptions.RemoveEmptyEntries) switch
    {
        [[not '_', ..] index, ['_', ..] api, ..] => $"{Method} /{index}/{api}",
        var parts => $"{Method} /{parts.FirstOrDefault()}",
    };

    /// <summary>Returns the method and the path. The query string is omitted, because it can contain a request body.</summary>
    public override string ToString() => $"{Method} /{Path.TrimStart('/').Split('?')[0]}";

    private static string? FileProblem(string file, Func<string?> readBody)
    {
        if (!File.Exists(file)) return "the file does not exist; check the path after the @";

        try
        {
            if (readBody() is not { } text) return $"the file is larger than {MaxBodyMiB} MiB; split it, and send each part on its own";

            return TextFile.FirstGarbledLine(text) is { } line ? $"line {line}: {TextFile.GarbledProblem}; {TextFile.GarbledRemedy}" : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "the file cannot be read; check its permissions";
        }
    }
}
