using Amazon.Runtime;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// The key of the embedded AWS. Its process makes a new one at each start and writes it to a file that only this user may read, so
/// each call checks whether the file has changed.
/// </summary>
/// <param name="file">In the format of AWS's own tools, which take it as <c>AWS_SHARED_CREDENTIALS_FILE</c>.</param>
internal sealed class LocalAccessKey(string file) : AWSCredentials
{
    private Reading? _last;

    public override ImmutableCredentials GetCredentials()
    {
        // Without the file no embedded AWS runs. The call finds that out, and says so better.
        var found = new FileInfo(file);
        if (!found.Exists) return new("nobody", "none", null);
        if (_last is { } last && last.Written == found.LastWriteTimeUtc) return last.Key;

        var values = File.ReadLines(file)
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(pair => pair.Length == 2)
            .ToDictionary(pair => pair[0], pair => pair[1]);
        var key = new ImmutableCredentials(values["aws_access_key_id"], values["aws_secret_access_key"], null);
        _last = new(found.LastWriteTimeUtc, key);
        return key;
    }

    /// <summary>Signs what no SDK client sends: Quorum's own interface, <c>/_quorum/…</c>.</summary>
    public HttpClient Client(string region = "us-east-1", string service = "quorum") => Client(this, region, service);

    /// <summary>The same with another key of the embedded AWS, e.g. a role's.</summary>
    public static HttpClient Client(AWSCredentials key, string region, string service)
    {
        var wire = HttpTransport.CreateHandler(new SocketsHttpHandler { UseProxy = false });
        return new(new SigningHandler(key, region, service) { InnerHandler = wire });
    }

    private sealed record Reading(DateTime Written, ImmutableCredentials Key);
}
