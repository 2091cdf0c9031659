using System.ComponentModel;
using System.Text;
using System.Text.Json;
using CliWrap;
using CliWrap.Buffered;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Docker;

/// <summary>
/// Finds registry credentials in the same places as the Docker CLI. The Docker engine stores no credentials, so they must be sent with each
/// pull.
/// </summary>
/// <param name="readVariable">Reads an environment variable.</param>
internal sealed class DockerLogins(Func<string, string?> readVariable)
{
    /// <summary>
    /// The environment variable that can hold the <c>auths</c> section of a Docker configuration, so that a CI job need not write
    /// credentials to disk.
    /// </summary>
    public const string AuthConfigVariable = "DOCKER_AUTH_CONFIG";

    private const string HubServer = "https://index.docker.io/v1/";

    /// <summary>The timeout for a credential helper. It allows time for the user to unlock a keychain.</summary>
    private static readonly TimeSpan HelperTimeout = TimeSpan.FromMinutes(1);

    public static DockerLogins OfThisProcess { get; } = new(RunEnvironment.Get);

    public string ConfigurationFile => Path.Combine(DockerEndpoint.ConfigurationFolder(readVariable), "config.json");

    public static string HowToLogIn(string host) =>
        $"log in with {ShellCommand.Of($"docker login {host}")}, or, for CI workflows, store the login in the secret {AuthConfigVariable}";

    /// <returns>Null when there is no login for this registry.</returns>
    /// <exception cref="StageException">DOCKER_AUTH_CONFIG is malformed.</exception>
    public async Task<DockerLogin?> FindAsync(string host, CancellationToken cancellation)
    {
        var server = ServerOf(host);
        if (FromVariable(server) is { } login) return login;

        try
        {
            var configuration = Parse<Configuration>(File.ReadAllText(ConfigurationFile));
            var helper = configuration.CredHelpers?.GetValueOrDefault(server) ?? configuration.CredsStore;
            return string.IsNullOrEmpty(helper) ? FindStored(configuration, server) : await QueryHelperAsync(helper, server, cancellation);
        }
        catch (Exception error)
            when (error is JsonException or FormatException or IOException or UnauthorizedAccessException or Win32Exception)
        {
            // Continue without credentials. A public image needs none, and a private registry will return its own error.
            return null;
        }
    }

    private DockerLogin? FromVariable(string server)
    {
        var text = readVariable(AuthConfigVariable);
        if (string.IsNullOrWhiteSpace(text)) return null;

        try
        {
            return FindStored(Parse<Configuration>(text), server);
        }
        catch (Exception error) when (error is JsonException or FormatException)
        {
            // The parser's message is omitted, because it could include the secret.
            throw new StageException(
                $"{AuthConfigVariable} is not a valid Docker configuration.",
                """set it to {"auths":{"HOST":{"auth":"LOGIN"}}}, where LOGIN is USER:PASSWORD in base64""");
        }
    }

    private static DockerLogin? FindStored(Configuration configuration, string server)
    {
        var entry = configuration.Auths?.FirstOrDefault(pair => ServerOf(pair.Key) == server).Value;
        if (entry is null) return null;
        if (!string.IsNullOrEmpty(entry.IdentityToken)) return Login(server, DockerLogin.TokenUser, entry.IdentityToken);
        if (string.IsNullOrEmpty(entry.Auth)) return Login(server, entry.Username, entry.Password);

        var parts = Encoding.UTF8.GetString(Convert.FromBase64String(entry.Auth)).Split(':', 2);
        return parts is [var user, var password] ? Login(server, user, password) : throw new FormatException();
    }

    private static async Task<DockerLogin?> QueryHelperAsync(string helper, string server, CancellationToken cancellation)
    {
        var command = Cli.Wrap($"docker-credential-{helper}")
            .WithArguments("get")
            .WithStandardInputPipe(PipeSource.FromString(server))
            .WithValidation(CommandResultValidation.None);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(HelperTimeout);
        try
        {
            var result = await command.ExecuteBufferedAsync(timeout.Token);
            var response = Parse<HelperResponse>(result.StandardOutput);
            return Login(server, response.Username, response.Secret);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    private static DockerLogin? Login(string server, string? user, string? secret)
    {
        if (string.IsNullOrEmpty(user) || string.IsNullOrEmpty(secret)) return null;

        Redaction.Shared.AddCredentials(user, secret);
        return new(server, user, secret);
    }

    /// <summary>Normalizes a registry address. Older Docker configurations use URLs, and Docker Hub has several host names.</summary>
    private static string ServerOf(string address)
    {
        var host = address.Split("://")[^1].Split('/')[0];
        return host is "docker.io" or "index.docker.io" or "registry-1.docker.io" ? HubServer : host;
    }

    private static T Parse<T>(string json) => JsonSerializer.Deserialize<T>(json, JsonSerializerOptions.Web) ?? throw new JsonException();

    private sealed record Configuration(Dictionary<string, Entry?>? Auths, Dictionary<string, string?>? CredHelpers, string? CredsStore);

    private sealed record Entry(string? Auth, string? Username, string? Password, string? IdentityToken);

    private sealed record HelperResponse(string? Username, string? Secret);
}
