using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Docker.DotNet;

namespace Quorum.Base.Clients.Docker;

/// <summary>
/// The Docker engine that the Docker CLI would use. Docker.DotNet finds only the engine's address, so this type also finds the TLS files
/// and the context name. This file is also compiled into the embedded AWS.
/// </summary>
/// <param name="Context">The name of the Docker context. Null for the default context, which is configured by environment
/// variables.</param>
internal sealed record DockerEndpoint(Uri Address, string? Context, DockerTls? Tls)
{
    private const string DefaultContext = "default";

    /// <summary>How long to wait for a response. Docker Desktop needs up to ten seconds to wake its virtual machine.</summary>
    public static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    public static string ConfigurationFolder(Func<string, string?> readVariable) => readVariable("DOCKER_CONFIG") is [_, ..] folder
        ? folder
        : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".docker");

    /// <param name="host">The value of DOCKER_HOST, which overrides the Docker context.</param>
    /// <exception cref="Exception">Docker's configuration is invalid. The exception type depends on the error.</exception>
    public static DockerEndpoint Read(string? host, Func<string, string?> readVariable)
    {
        var folder = ConfigurationFolder(Variable);
        if (!string.IsNullOrEmpty(host)) return FromVariables(host, folder, Variable);

        var context = Variable("DOCKER_CONTEXT") ?? ReadJson<Configuration>(Path.Combine(folder, "config.json"))?.CurrentContext;
        return context is null or "" or DefaultContext
            ? new(DockerConfig.Instance.GetEndpoint(DefaultContext), Context: null, Tls: null)
            : FromContext(context, folder);

        string? Variable(string name) => readVariable(name) is [_, ..] value ? value : null;
    }

    /// <summary>Fails at once if the engine's named pipe does not exist. .NET would wait for the pipe until the timeout.</summary>
    /// <exception cref="HttpRequestException">The engine is not running.</exception>
    public void RequirePipe()
    {
        const int fileNotFound = 2;
        if (!OperatingSystem.IsWindows() || Address is not { Scheme: "npipe", Host: "." }) return;

        var isFree = WaitNamedPipe($@"\\.\pipe\{Address.Segments[^1]}", milliseconds: 1);
        if (isFree || Marshal.GetLastPInvokeError() != fileNotFound) return;

        // This is the exception for a missing Unix socket, so callers need no case for Windows.
        throw new HttpRequestException("The named pipe does not exist.", new SocketException((int)SocketError.AddressNotAvailable));
    }

    public override string ToString() => Context is null ? Address.OriginalString : $"{Address.OriginalString} (context '{Context}')";

    private static DockerEndpoint FromVariables(string host, string folder, Func<string, string?> variable)
    {
        var address = new Uri(host.Contains('/') ? host : $"tcp://{host}");
        var verifiesTls = variable("DOCKER_TLS_VERIFY") is not null;
        var usesTls = address.Scheme == "tcp" && (verifiesTls || variable("DOCKER_TLS") is not null);
        return new(address, Context: null, usesTls ? new(variable("DOCKER_CERT_PATH") ?? folder, verifiesTls) : null);
    }

    private static DockerEndpoint FromContext(string context, string folder)
    {
        var address = DockerConfig.Instance.GetEndpoint(context);
        var id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(context)));
        var metadata = ReadJson<Metadata>(Path.Combine(folder, "contexts", "meta", id, "meta.json"));
        var verifiesTls = metadata?.Endpoints["docker"].SkipTlsVerify != true;

        var tlsFolder = Path.Combine(folder, "contexts", "tls", id, "docker");
        var usesTls = address.Scheme == "tcp" && (Directory.Exists(tlsFolder) || !verifiesTls);
        return new(address, context, usesTls ? new(tlsFolder, verifiesTls) : null);
    }

    private static T? ReadJson<T>(string file)
    {
        try
        {
            var text = File.Exists(file) ? File.ReadAllText(file) : "";
            return string.IsNullOrWhiteSpace(text) ? default : JsonSerializer.Deserialize<T>(text, JsonSerializerOptions.Web);
        }
        catch (JsonException error)
        {
            // The parser's message is omitted, because it could include registry credentials.
            throw new DockerConfigurationException($"{file} has a mistake in line {error.LineNumber + 1}.");
        }
    }

    [DllImport("kernel32", CharSet = CharSet.Unicode, SetLastError = true)]
    private static extern bool WaitNamedPipe(string name, uint milliseconds);

    private sealed record Configuration(string? CurrentContext);

    private sealed record Metadata(Dictionary<string, EndpointMetadata> Endpoints);

    private sealed record EndpointMetadata(bool SkipTlsVerify);
}
