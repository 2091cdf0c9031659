using System.Net.Http.Headers;
using System.Text;
using Docker.DotNet.Models;

namespace Quorum.Images;

/// <summary>A login at a registry of base images. It is not a record, so that nothing prints its secret.</summary>
/// <param name="server">The registry, as the engine names it.</param>
internal sealed class DockerLogin(string server, string user, string secret)
{
    /// <summary>With this user, the secret is a refresh token of OAuth 2.</summary>
    public const string TokenUser = "<token>";

    public string? RefreshToken => user == TokenUser ? secret : null;

    public AuthenticationHeaderValue Basic => new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{secret}")));

    public AuthConfig ForEngine => RefreshToken is null
        ? new() { ServerAddress = server, Username = user, Password = secret }
        : new() { ServerAddress = server, IdentityToken = secret };
}
