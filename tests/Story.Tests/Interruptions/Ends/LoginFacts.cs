namespace Quorum.Stories.Interruptions.Ends;

/// <summary>Whether the nodes accept each password and key that SSM has, and each that it had before.</summary>
internal sealed class LoginFacts(Nodes nodes, Facts facts)
{
    public async Task AddAsync(IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> now)
    {
        foreach (var (name, value) in now) await TryAsync($"the secret in {name}", Authorization(name, value));

        foreach (var (name, value) in before.Except(now))
            await TryAsync($"the former secret in {name}", Authorization(name, value));
    }

    private async Task TryAsync(string secret, string? authorization)
    {
        if (authorization is null) return;

        facts.Add(secret, $"accepted by {await nodes.CountAcceptingAsync(authorization)} nodes");
    }

    /// <returns>Null for a parameter that is no login.</returns>
    private string? Authorization(string name, string value)
    {
        if (name == nodes.Names.ElasticPassword) return Nodes.Basic($"elastic:{value}");

        return name.Replace(nodes.Names.Path, "", StringComparison.Ordinal).Split('/') switch
        {
            ["", "users", var user] when user.Contains('-', StringComparison.Ordinal) => Nodes.Basic($"{user}:{value}"),
            ["", "logins", _] => Nodes.Basic(value),
            ["", "logins", _, "api-key"] => $"ApiKey {value}",
            _ => null,
        };
    }
}
