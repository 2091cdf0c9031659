using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Logins;

namespace Quorum.Scenarios.EndToEnd.Parity;

/// <summary>The indices, roles and users that the test creates in both clusters. All their names contain "parity".</summary>
internal sealed class Fixture(Comparison comparison)
{
    /// <summary>An index of the application <c>parity</c>.</summary>
    public const string AppIndex = "parity-own";

    public const string ForeignIndex = "foreign-parity",
        DottedIndex = ".dotted-parity",
        HiddenIndex = "hidden-parity",
        QuorumIndex = "quorum-parity";

    /// <summary>An index of the application that does not exist until somebody writes to it.</summary>
    public const string AbsentIndex = "parity-absent";

    /// <summary>The name of the user, role, template or other resource that the test requests read, change and delete.</summary>
    public const string ResourceName = "parity-thing";

    private const string SharedUser = "parity-actor", ApiKeyPath = "/_security/api_key";

    public static readonly string[] Indices = [AppIndex, ForeignIndex, DottedIndex, HiddenIndex, QuorumIndex];

    private readonly HashSet<string> _cleanupPaths = [];

    public string Password { get; } = RandomNumberGenerator.GetHexString(32);

    /// <summary>
    /// A single user that is given each role in turn. Creating a user per role would cost a real node two slow password hashes each time.
    /// </summary>
    private Login SharedLogin => Login.Of(SharedUser, Password);

    public async Task CreateAsync()
    {
        foreach (var index in Indices)
        {
            var settings = new { number_of_replicas = 0, hidden = index == HiddenIndex };
            await CreateAsync($"/{index}", new { settings });
            await comparison.ArrangeAsync(new("PUT", $"/{index}/_doc/1?refresh=true", "{}"));
        }

        await CreateUserAsync(ResourceName);
        await CreateUserAsync(SharedUser, SharedUser);
    }

    /// <summary>Creates a test user for each of Quorum's roles, using the product's role definitions.</summary>
    public async Task<List<Login>> CreateQuorumLoginsAsync()
    {
        Account[] accounts = [Account.Reader("parity", [AppIndex, "hidden-*"]), Account.Shipper("parity", ["parity-*"])];
        var roles = ClusterRoles.All.Select(each => each.Role).Concat(accounts.Select(account => account.OwnRole!));

        var logins = new List<Login>();
        foreach (var role in roles) logins.Add(await UserWithRoleAsync($"parity-{role.Name}", role.ToJson()));
        foreach (var permissions in Enum.GetValues<ApplicationRights>())
            logins.Add(await UserWithRoleAsync($"parity-application-{permissions}", ApplicationRole.For("parity", permissions).ToJson()));
        return logins;
    }

    public async Task<Login> CreateUserAsync(string name, params string[] roles)
    {
        await CreateAsync($"/_security/user/{name}", new { password = Password, roles });
        return Login.Of(name, Password);
    }

    public async Task<Login> UserWithRoleAsync(string name, JsonNode role)
    {
        await CreateAsync($"/_security/role/{name}", role);
        return await CreateUserAsync(name, name);
    }

    /// <summary>Creates an API key that is limited to the permissions that both its owner and the given role have.</summary>
    public async Task<Login> CreateApiKeyAsync(Login owner, JsonNode role)
    {
        var body = JsonSerializer.Serialize(new { name = ResourceName, role_descriptors = new { parity = role } });
        var created = await comparison.CompareAsync(owner, new("PUT", ApiKeyPath, body));
        GuaranteeViolatedException.Require(created.Real.IsSuccess && created.Simulated.IsSuccess, $"no key was made: {created}");
        return new($"a key of {owner}", $"ApiKey {created.Real.Field("encoded")}", $"ApiKey {created.Simulated.Field("encoded")}");
    }

    /// <summary>Gives the shared test user the specified role, and returns that user's login.</summary>
    public async Task<Login> LoginWithRoleAsync(object role)
    {
        await CreateAsync($"/_security/role/{SharedUser}?refresh=false", role);
        return SharedLogin with { Name = $"a user with {JsonSerializer.Serialize(role)}" };
    }

    /// <summary>Gives the shared test user a built-in role while <paramref name="act"/> runs.</summary>
    public async Task WithBuiltInRoleAsync(string role, Func<Login, Task> act)
    {
        await CreateAsync($"/_security/user/{SharedUser}?refresh=false", new { roles = new[] { role } });
        await act(SharedLogin with { Name = $"a user with the role {role}" });
        await CreateAsync($"/_security/user/{SharedUser}?refresh=false", new { roles = new[] { SharedUser } });
    }

    /// <summary>Registers a resource for cleanup, because a test request may create it.</summary>
    public void RemoveLater(string target) => _cleanupPaths.Add(target);

    public async Task RemoveAsync()
    {
        foreach (var target in _cleanupPaths) await comparison.RemoveAsync(target);
        await comparison.ArrangeAsync(new("DELETE", ApiKeyPath, """{"name":"parity*"}"""));
    }

    private async Task CreateAsync(string target, object body)
    {
        RemoveLater(target.Split('?')[0]);
        await comparison.ArrangeAsync(new("PUT", target, JsonSerializer.Serialize(body)));
    }
}
