using System.Text;
using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Inspection;

/// <summary>A request that a person has typed.</summary>
/// <param name="Path">With its query; with or without the first slash.</param>
internal sealed record CurlRequest(HttpMethod Method, string Path, byte[]? Body = null)
{
    private static readonly string[] Methods = ["GET", "HEAD", "PUT", "POST", "DELETE"];

    public bool Writes => IsWrite(Method.Method);

    public bool IsSearch => Path.Split('?')[0].Split('/')[^1] is "_search" or "_count" or "_msearch";

    /// <summary>Quorum cannot know what a POST does, so a search by POST counts too.</summary>
    public static bool IsWrite(string? method) => method?.ToUpperInvariant() is not (null or "GET" or "HEAD");

    /// <exception cref="InputException">It lists all that is wrong, but never the body.</exception>
    public static void Check(string? method, string? body, string? user)
    {
        var problems = new List<InputProblem>();
        if (method is not null && !Methods.Contains(method.ToUpperInvariant()))
            problems.Add(TypedText.OneOf("CurlMethod", method, Methods));
        else if (IsWrite(method) && user is null)
            problems.Add(new(
                "CurlAs", "", $"expected the user who sends the {method}: {LoginReader.Superuser}, or an application"));

        var rightName = user is null ? null : Account.NameProblem(user);
        if (rightName is not null) problems.Add(new("CurlAs", user!, $"expected {rightName}"));

        if (body is ['@', .. var file] && !File.Exists(file))
            problems.Add(new("CurlBody", body, "expected @ and a file that exists"));
        else if (body is not (null or ['@' or '{' or '[', ..]))
            problems.Add(new(
                "CurlBody", InputProblem.Secret, "expected JSON in single quotes, or @ and a file's name"));

        if (problems.Count > 0) throw new InputException(problems);
    }

    /// <param name="body">The text itself, or <c>@</c> and a file.</param>
    public static CurlRequest Read(string? path, string? method, string? body)
    {
        var text = body is ['@', .. var file] ? File.ReadAllText(file) : body;
        var bytes = text is null ? null : Encoding.UTF8.GetBytes(text);
        return new(HttpMethod.Parse((method ?? "GET").ToUpperInvariant()), path ?? "/", bytes);
    }

    /// <summary>Whatever the path is, the request goes to this node.</summary>
    public HttpRequestMessage To(Uri node) =>
        new(Method, $"{node.GetLeftPart(UriPartial.Authority)}/{Path.TrimStart('/')}")
        {
            // Elasticsearch takes the lines of a bulk under this type too.
            Content = Body is null
                ? null
                : new ByteArrayContent(Body) { Headers = { ContentType = new("application/json") } },
        };

    /// <summary>The text leaves the query out, because a query can hold a body.</summary>
    public override string ToString() => $"{Method} /{Path.TrimStart('/').Split('?')[0]}";
}
