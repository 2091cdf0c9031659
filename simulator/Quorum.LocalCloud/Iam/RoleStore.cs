using System.Text.Json;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Iam;

/// <param name="Trust">Who may take it on, as a policy document.</param>
/// <param name="Policies">Documents of inline and attached policies.</param>
/// <param name="Boundary">Document of the permissions boundary; null when it has none.</param>
internal sealed record Role(string Name, string Trust, IReadOnlyList<string> Policies, string? Boundary)
{
    public const int DefaultSessionSeconds = 3600;

    public string Arn => $"arn:aws:iam::{World.Account}:role{Path}{Name}";

    public string Path { get; init; } = "/";

    /// <summary>The longest session that may be asked for.</summary>
    public int MaxSessionSeconds { get; init; } = DefaultSessionSeconds;

    /// <summary>As IAM decides for a session of this role.</summary>
    public Ruling May(string action, string resource, IReadOnlyDictionary<string, string> context)
    {
        var own = PolicyEvaluator.Evaluate(Policies, action, resource, context);
        return own == Ruling.Allowed && Boundary is { } boundary ? PolicyEvaluator.Evaluate([boundary], action, resource, context) : own;
    }
}

/// <param name="Profiles">Instance profile → role.</param>
/// <param name="Providers">OpenID Connect provider's address → audiences it is registered with.</param>
internal sealed record Identities(
    IReadOnlyList<Role> Roles, IReadOnlyDictionary<string, string> Profiles, IReadOnlyDictionary<string, string[]> Providers);

/// <summary>The roles and instance profiles of the applied graph. This AWS has no IAM interface to make others.</summary>
internal sealed class RoleStore(World world) : IStatePart
{
    private Identities _all = new([], new Dictionary<string, string>(), new Dictionary<string, string[]>());

    public string Name => "iam";

    public IReadOnlyDictionary<string, string[]> Providers => _all.Providers;

    /// <param name="arnOrName">A role's ARN or name, also with a path.</param>
    public Role? Find(string arnOrName) =>
        _all.Roles.FirstOrDefault(role => role.Name == arnOrName[(arnOrName.LastIndexOf('/') + 1)..]);

    /// <summary>The role of an instance profile.</summary>
    public Role? OfProfile(string profile) => _all.Profiles.TryGetValue(profile, out var role) ? Find(role) : null;

    /// <summary>Under the world's lock.</summary>
    internal void Replace(Identities all)
    {
        _all = all;
        world.State.Changed(Name);
    }

    public void Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, _all);

    public void Read(JsonElement json) => _all = json.Deserialize<Identities>() ?? throw new JsonException("it is empty");
}
