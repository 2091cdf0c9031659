using System.Text.Json;
using System.Text.Json.Nodes;
using Docker.DotNet;
using Quorum.Foundation;

namespace Quorum.Images;

/// <summary>
/// The proxy for the RUN steps of a build. The docker command passes one to them, but the engine's API does not. It
/// does not count for the image's tag, because it only decides how the same files are fetched.
/// </summary>
/// <param name="Exceptions">The hosts that are reached directly, separated by commas.</param>
internal sealed record BuildProxy(Uri? Http, Uri? Https, string Exceptions)
{
    /// <summary>Java, and so the plugin installer, reads no proxy variable. It takes options from this one.</summary>
    public const string JavaVariable = "JDK_JAVA_OPTIONS";

    /// <summary>Only the engine of Docker Desktop itself can reach this host.</summary>
    private const string DesktopsOwn = "http.docker.internal";

    /// <summary>The build arguments. The engine keeps the usual proxy variables out of the image's history.</summary>
    public Dictionary<string, string> Arguments
    {
        get
        {
            var arguments = new Dictionary<string, string> { [JavaVariable] = string.Join(' ', JavaOptions()) };
            Add("HTTP_PROXY", Http?.OriginalString);
            Add("HTTPS_PROXY", Https?.OriginalString);
            Add("NO_PROXY", Exceptions);
            return arguments;

            void Add(string name, string? value)
            {
                if (string.IsNullOrEmpty(value)) return;

                arguments[name] = value;
                arguments[name.ToLowerInvariant()] = value;
            }
        }
    }

    /// <summary>Looks in the docker command's configuration, then in this process, and then asks the engine.</summary>
    /// <returns>Null when none of them has a proxy that a container can reach.</returns>
    public static async Task<BuildProxy?> FindAsync(
        IDockerClient engine, Func<string, string?> variable, CancellationToken cancellation)
    {
        var given = OfConfiguration(variable) ?? Of(Either("HTTP_PROXY"), Either("HTTPS_PROXY"), Either("NO_PROXY"));
        return given ?? await OfEngineAsync(engine, cancellation);

        string? Either(string name) => variable(name) ?? variable(name.ToLowerInvariant());
    }

    private static BuildProxy? OfConfiguration(Func<string, string?> variable)
    {
        var file = new DockerLogins(variable).ConfigurationFile;
        if (!File.Exists(file)) return null;

        try
        {
            var proxy = JsonNode.Parse(File.ReadAllText(file))?["proxies"]?["default"];
            return Of($"{proxy?["httpProxy"]}", $"{proxy?["httpsProxy"]}", $"{proxy?["noProxy"]}");
        }
        catch (Exception error)
            when (error is JsonException or ArgumentException or InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            // The docker command also goes on without a configuration that it cannot read.
            return null;
        }
    }

    private static async Task<BuildProxy?> OfEngineAsync(IDockerClient engine, CancellationToken cancellation)
    {
        try
        {
            var system = await engine.System.GetSystemInfoAsync(cancellation);
            return Of(system.HTTPProxy, system.HTTPSProxy, system.NoProxy);
        }
        catch (Exception error) when (error is DockerApiException or HttpRequestException)
        {
            // The build that follows says what is wrong with the engine.
            return null;
        }
    }

    private static BuildProxy? Of(string? http, string? https, string? exceptions)
    {
        var proxy = new BuildProxy(Reachable(http), Reachable(https), exceptions ?? "");
        return proxy is { Http: null, Https: null } ? null : proxy;
    }

    private static Uri? Reachable(string? text)
    {
        if (string.IsNullOrEmpty(text)) return null;

        var withScheme = text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}";
        if (!Uri.TryCreate(withScheme, UriKind.Absolute, out var url)) return null;

        // The engine tells its proxy with the login masked, and a container's loopback is not this machine's.
        var isMasked = url.UserInfo.EndsWith("xxxxx", StringComparison.Ordinal);
        if (isMasked || url.IsLoopback || url.Host == DesktopsOwn || url.Scheme is not ("http" or "https")) return null;

        if (url.UserInfo.Length > 0) Redaction.Shared.Add(url.UserInfo);
        return url;
    }

    // These options stay in the image's history, so they have no login.
    private IEnumerable<string> JavaOptions()
    {
        if (Http is not null) yield return $"-Dhttp.proxyHost={Http.Host} -Dhttp.proxyPort={Http.Port}";
        if (Https is not null) yield return $"-Dhttps.proxyHost={Https.Host} -Dhttps.proxyPort={Https.Port}";

        var hosts = Exceptions.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries)
            .Select(host => host.TrimStart('*', '.'))
            .Select(host => host.Length == 0 ? "*" : $"{host}|*.{host}");
        if (hosts.Any()) yield return $"-Dhttp.nonProxyHosts={string.Join('|', hosts)}";
    }
}
