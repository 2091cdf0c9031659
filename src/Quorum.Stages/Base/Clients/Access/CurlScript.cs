namespace Quorum.Base.Clients.Access;

/// <summary>
/// Sends one request with curl, through the read-only SSM document that an earlier Quorum release deployed. That document stays in use
/// until an administrator updates it.
/// </summary>
internal static class CurlScript
{
    /// <summary>
    /// The maximum total size of the compressed request bodies in one SSM command. It leaves room for the script and the SSM document,
    /// which also count towards SSM's limit of 97 KB.
    /// </summary>
    internal const int MaxBodyCharacters = 48 * 1024;

    internal static BastionCall Call(BastionRequest request, SsmAccessOptions options)
    {
        var id = BastionCall.NewId();
        var path = request.Url.PathAndQuery.Replace("'", "%27");
        return new(
            id, request.Name, options.CommandTimeout,
            CreateDocumentCall(
                ("do", "ask"), ("method", request.Method.Method), ("path", path), ("type", request.Type), ("body", request.Body)),
            from => CreateDocumentCall(("do", "piece"), ("from", $"{from}")));

        DocumentCall CreateDocumentCall(params IEnumerable<(string Name, string Value)> values) => DocumentCall.Of(
            options.Document!, [.. values, ("id", id), ("user", options.User ?? ""), ("node", request.Url.Host.Split('.')[0])]);
    }

    /// <returns>Null if curl received a response.</returns>
    internal static HttpRequestException? Failure(CurlOutput output) => output.CurlExit == 0 ? null : new(
        // With these exit codes curl sent no request; with any other it may have.
        output.CurlExit is 6 or 7 or 35 or 51 or 58 or 60 or 77 ? HttpRequestError.ConnectionError : HttpRequestError.ResponseEnded,
        $"curl on the bastion exited with code {output.CurlExit}: {output.Error}");
}

/// <summary>The parsed output of the bastion's script.</summary>
internal sealed record CurlOutput(int CurlExit, int TotalCharacters, int Status, string ContentType, string Piece, string Error)
{
    /// <exception cref="HttpRequestException">The output does not belong to this request.</exception>
    internal static CurlOutput Parse(string output, string id)
    {
        var end = output.IndexOf('\n', StringComparison.Ordinal);
        var headerFields = end < 0 ? [] : output[..end].Split(' ', 6);
        if (headerFields.Length < 5
            || headerFields[0] != "quorum"
            || headerFields[1] != id
            || !int.TryParse(headerFields[2], out var exit)
            || !int.TryParse(headerFields[3], out var total)
            || !int.TryParse(headerFields[4], out var status))
            throw new HttpRequestException(
                HttpRequestError.ResponseEnded,
                "the bastion returned unexpected output: the output was truncated, or a tool is missing on the bastion");
        var rest = output[(end + 1)..];
        // Ignore the note that SSM appends when it truncates the output.
        return exit != 0
            ? new(exit, 0, status, "", "", rest.Trim())
            : new(
                exit, total, status, headerFields.Length > 5 ? headerFields[5].Trim() : "",
                new string([.. rest.TakeWhile(ch => char.IsAsciiLetterOrDigit(ch) || ch is '+' or '/' or '=')]), "");
    }
}
