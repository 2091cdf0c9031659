using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Web;

namespace Build.Tests.Workstations;

/// <summary>A fake Docker engine that stores only image names. It records each pull and build, and contacts no registry.</summary>
internal sealed class LaptopEngine : IDisposable
{
    // HttpListener cannot be used, because it rejects a POST without Content-Length, which the client sends to pull an image.
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private Task? _wakeUp;

    public LaptopEngine()
    {
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Host => $"tcp://{_listener.LocalEndpoint}";

    public string CpuArchitecture { get; init; } = "amd64";

    /// <summary>The server's TLS options, or null for plain HTTP.</summary>
    public SslServerAuthenticationOptions? Tls { get; init; }

    /// <summary>If set, the response to every request. Use it to imitate a server that is not a Docker engine.</summary>
    public string? FixedResponse { get; init; }

    public string DataFolder { get; init; } = "/var/lib/docker";

    /// <summary>How long the engine needs to wake up after its first request.</summary>
    public TimeSpan WakeUpTime { get; init; }

    public double MemoryGiB { get; init; } = 16;

    /// <summary>Returns the status and body of a failed pull from the given repository, or null to let the pull succeed.</summary>
    public Func<string, (int Status, string Body)?> PullFailure { get; set; } = _ => null;

    public ConcurrentBag<string> Images { get; } = [];

    public ConcurrentQueue<string> Pulls { get; } = [];

    public ConcurrentQueue<string> BuiltPlatforms { get; } = [];

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true) _ = ServeAsync(await _listener.AcceptTcpClientAsync());
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var connection = client;
        await (_wakeUp ??= Task.Delay(WakeUpTime));
        Stream stream = Tls is null ? connection.GetStream() : new SslStream(connection.GetStream());
        if (stream is SslStream tlsStream) await tlsStream.AuthenticateAsServerAsync(Tls!);

        using var reader = new StreamReader(stream);
        var target = (await reader.ReadLineAsync())!.Split(' ')[1];

        var (status, body) = FixedResponse is not null ? (200, FixedResponse) : Respond(new Uri($"http://engine{target}"));
        var head = $"HTTP/1.1 {status} X\r\nContent-Type: application/json\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(head + body));

        // Read the rest of the request. Closing a connection with unread data resets it, and the client may lose the response.
        await stream.CopyToAsync(Stream.Null);
    }

    private (int Status, string Body) Respond(Uri request)
    {
        var query = HttpUtility.ParseQueryString(request.Query);
        return Uri.UnescapeDataString(request.AbsolutePath).Split('/', StringSplitOptions.RemoveEmptyEntries) switch
        {
            ["version"] => Json(new { Version = "28.0", Arch = CpuArchitecture }),
            ["info"] => Json(new { MemTotal = (long)(MemoryGiB * (1L << 30)), DockerRootDir = DataFolder }),
            ["images", "json"] => Json(new[] { new { RepoTags = Images } }),
            ["images", "create"] => Pull(query["fromImage"]!, query["tag"]!),
            ["images", .. var name, "json"] => Inspect(string.Join('/', name)),
            ["images", .., "tag"] => Add($"{query["repo"]}:{query["tag"]}", "{}"),
            ["build"] => Build(query["t"]!, query["platform"]!),
            ["containers", "json"] => (200, "[]"),
            ["containers", _, "json"] => (404, "{}"),
            _ => (200, "{}"),
        };
    }

    private (int, string) Inspect(string image) =>
        Images.Contains(image) ? Json(new { Architecture = CpuArchitecture }) : (404, """{"message":"no such image"}""");

    private (int, string) Pull(string repository, string tagOrDigest)
    {
        var separator = tagOrDigest.StartsWith("sha256:", StringComparison.Ordinal) ? '@' : ':';
        var image = $"{repository}{separator}{tagOrDigest}";
        Pulls.Enqueue(image);

        return PullFailure(repository) ?? Add(image, """
            {"status":"Downloading","id":"a","progressDetail":{"current":150000000,"total":600000000}}
            {"status":"Download complete","id":"a"}

            """);
    }

    private (int, string) Build(string image, string platform)
    {
        BuiltPlatforms.Enqueue(platform);
        return Add(image, """{"stream":"Step 1/1 : FROM base\n"} {"aux":{"ID":"sha256:1"}}""");
    }

    private (int, string) Add(string image, string answer)
    {
        Images.Add(image);
        return (200, answer);
    }

    private static (int, string) Json(object value) => (200, JsonSerializer.Serialize(value));
}
