using System.Text.Json;
using System.Text.Json.Nodes;
using Docker.DotNet;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Docker;

/// <summary>
/// The proxy settings for the RUN steps of an image build. The Docker CLI passes such settings automatically, but the Engine API does not.
/// The proxy does not affect the image's tag, because it does not change the image's content.
/// </summary>
/// <param name="NoProxyHosts">The hosts that are reached directly, separated by commas.</param>
internal sealed record BuildProxy(Uri? Http, Uri? Https, string NoProxyHosts)
{
    /// <summary>
    /// The environment variable that passes proxy options to Java. The plugin installer runs on Java, which ignores HTTP_PROXY and
    /// HTTPS_PROXY.
    /// </summary>
    public const string JavaVariable = "JDK_JAVA_OPTIONS";

    /// <summary>The host name of Docker Desktop's internal proxy, which containers cannot reach.</summary>
    private const string DockerDesktopProxyHost = "http.docker.internal";

    /// <summary>The build arguments. The engine keeps the usual proxy variables out of the image's history.</summary>
    public Dictionary<string, string> Arguments
    {
        get
        {
            var arguments = new Dictionary<string, string> { [JavaVariable] = string.Join(' ', JavaOptions()) };
            Add("HTTP_PROXY", Http?.OriginalString);
            Add("HTTPS_PROXY", Https?.OriginalString);
            Add("NO_PROXY", NoProxyHosts);
            return arguments;

            void Add(string name, string? value)
            {
                if (string.IsNullOrEmpty(value)) return;

                arguments[name] = value;
                arguments[name.ToLowerInvariant()] = value;
            }
        }
    }

    /// <summary>
    /// Looks for proxy settings in the Docker CLI's configuration, then in the environment, and then in the Docker engine.
    /// </summary>
    /// <returns>Null if there is no proxy that a container can reach.</returns>
    public static async Task<BuildProxy?> FindAsync(
        IDockerClient engine, Func<string, string?> readVariable, CancellationToken cancellation)
    {
        var configured = FromDockerConfig(readVariable)
            ?? Of(ReadAnyCase("HTTP_PROXY"), ReadAnyCase("HTTPS_PROXY"), ReadAnyCase("NO_PROXY"));
        return configured ?? await FromEngineAsync(engine, cancellation);

        string? ReadAnyCase(string name) => readVariable(name) ?? readVariable(name.ToLowerInvariant());
    }

    private static BuildProxy? FromDockerConfig(Func<string, string?> readVariable)
    {
        var file = new DockerLogins(readVariable).ConfigurationFile;
        if (!File.Exists(file)) return null;

        try
        {
            var proxy = JsonNode.Parse(File.ReadAllText(file))?["proxies"]?["default"];
            return Of($"{proxy?["httpProxy"]}", $"{proxy?["httpsProxy"]}", $"{proxy?["noProxy"]}");
        }
        catch (Exception error)
            when (error is JsonException or ArgumentException or InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            // Ignore an unreadable configuration file, as the Docker CLI does.
            return null;
        }
    }

    private static async Task<BuildProxy?> FromEngineAsync(IDockerClient engine, CancellationToken cancellation)
    {
        try
        {
            var system = await engine.System.GetSystemInfoAsync(cancellation);
            return Of(system.HTTPProxy, system.HTTPSProxy, system.NoProxy);
        }
        catch (Exception error) when (error is DockerApiException or HttpRequestException)
        {
            // Ignore the error here. The build that follows reports any problem with the Docker engine.
            return null;
        }
    }

    private static BuildProxy? Of(string? http, string? https, string? noProxyHosts)
    {
        var proxy = new BuildProxy(ParseReachableUrl(http), ParseReachableUrl(https), noProxyHosts ?? "");
        return proxy is { Http: null, Https: null } ? null : proxy;
    }

    private static Uri? ParseReachableUrl(string? text)
    {
        if (string.IsNullOrEmpty(text)) return null;

        var withScheme = text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}";
        if (!Uri.TryCreate(withScheme, UriKind.Absolute, out var url)) return null;

        // A proxy URL is unusable if the Docker engine has masked its credentials, or if it has a loopback address, which would refer to
        // the container itself.
        var isMasked = url.UserInfo.EndsWith("xxxxx", StringComparison.Ordinal);
        if (isMasked || url.IsLoopback || url.Host == DockerDesktopProxyHost || url.Scheme is not ("http" or "https")) return null;

        if (url.UserInfo.Length > 0) Redaction.Shared.Add(url.UserInfo);
        return url;
    }

    // The Java options are stored in the image's history, so they omit the proxy's credentials.
    private IEnumerable<string> JavaOptions()
    {
        if (Http is not null) yield return $"-Dhttp.proxyHost={Http.Host} -Dhttp.proxyPort={Http.Port}";
        if (Https is not null) yield return $"-Dhttps.proxyHost={Https.Host} -Dhttps.proxyPort={Https.Port}";

        var hosts = NoProxyHosts.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries)
            .Select(host => host.TrimStart('*', '.'))
            .Select(host => host.Length == 0 ? "*" : $"{host}|*.{host}");
        if (hosts.Any()) yield return $"-Dhttp.nonProxyHosts={string.Join('|', hosts)}";
    }
}
