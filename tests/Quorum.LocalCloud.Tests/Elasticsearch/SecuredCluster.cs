using System.Text;
using System.Text.Json;
using Quorum.LocalCloud.Tests.Specification;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>
/// Simulated nodes with security enabled. They hold regular, dot-prefixed, hidden and system indices with one document each.
/// </summary>
public sealed class SecuredCluster : IAsyncLifetime
{
    public const string Elastic = "elastic";

    private readonly RecordedCluster _cluster = new(ApiSpecification.Version8);
    private int _userCount;

    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAsync();
        var creator = await NewUserAsync("""{"indices":[{"names":"*","privileges":["all"],"allow_restricted_indices":true}]}""");
        foreach (var index in new[] { "shop", "billing", ".dotted", "hidden", ".kibana_1" })
        {
            var settings = new { settings = new { hidden = index == "hidden" } };
            Assert.Equal(200, (await SendAsync(creator, $"PUT /{index}", JsonSerializer.Serialize(settings))).Status);
            Assert.Equal(201, (await SendAsync(creator, $"PUT /{index}/_doc/1?refresh=true", "{}")).Status);
        }
    }

    /// <param name="role">A role's definition, or the name of a built-in role.</param>
    /// <returns>The name of a new user with this role.</returns>
    public async Task<string> NewUserAsync(string role)
    {
        var name = $"user{Interlocked.Increment(ref _userCount)}";
        var isDefinition = role.StartsWith('{');
        if (isDefinition) await _cluster.MustSendAsync("PUT", $"/_security/role/{name}", role);

        var user = new { password = RecordedCluster.Password, roles = new[] { isDefinition ? name : role } };
        await _cluster.MustSendAsync("PUT", $"/_security/user/{name}", JsonSerializer.Serialize(user));
        return name;
    }

    /// <param name="request">The HTTP method and path, separated by a space.</param>
    public async Task<NodeAnswer> SendAsync(string user, string request, string? body = null, string? runAs = null)
    {
        var parts = request.Split(' ', 2);
        using var message = new HttpRequestMessage(new(parts[0]), new Uri(_cluster.Client.Nodes[0], parts[1]));
        if (body is not null) message.Content = new StringContent(body, Encoding.UTF8, "application/json");
        if (runAs is not null) message.Headers.TryAddWithoutValidation("es-security-runas-user", runAs);

        using var login = _cluster.LogIn(user);
        using var response = await login.SendAsync(message, default);
        var text = await response.Content.ReadAsStringAsync();
        return new((int)response.StatusCode, text.Length > 0 ? text : $"{response.Headers.Warning}");
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();
}
