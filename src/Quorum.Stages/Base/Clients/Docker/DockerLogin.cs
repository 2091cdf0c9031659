using System.Net.Http.Headers;
using System.Text;
using Docker.DotNet.Models;

namespace Quorum.Base.Clients.Docker;

/// <summary>Credentials for a registry of base images. This is a class, because a record's ToString would print the secret.</summary>
/// <param name="server">The registry's address, in the form that the Docker engine uses.</param>
internal sealed class DockerLogin(string server, string user, string secret)
{
    /// <summary>The special user name that marks the secret as an OAuth 2 refresh token.</summary>
    public const string TokenUser = "<token>";

    public string? RefreshToken => user == TokenUser ? secret : null;

    public AuthenticationHeaderValue Basic => new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{secret}")));

    public AuthConfig ForEngine => RefreshToken is null
        ? new() { ServerAddress = server, Username = user, Password = secret }
        : new() { ServerAddress = server, IdentityToken = secret };
}
