namespace Quorum.Scenarios.Interruptions.Ends;

/// <summary>Records whether the nodes accept each current and previous password and API key from SSM.</summary>
internal sealed class LoginFacts(Nodes nodes, Facts facts)
{
    public async Task AddAsync(IReadOnlyDictionary<string, string> initialParameters, IReadOnlyDictionary<string, string> currentParameters)
    {
        foreach (var (name, value) in currentParameters) await RecordAcceptanceAsync($"the secret in {name}", Authorization(name, value));

        foreach (var (name, value) in initialParameters.Except(currentParameters))
            await RecordAcceptanceAsync($"the former secret in {name}", Authorization(name, value));
    }

    private async Task RecordAcceptanceAsync(string factName, string? authorization)
    {
        if (authorization is null) return;

        facts.Add(factName, $"accepted by {await nodes.CountAcceptingAsync(authorization)} nodes");
    }

    /// <returns>The Authorization header, or null if the parameter does not contain credentials.</returns>
    private string? Authorization(string name, string value)
    {
        if (name == nodes.Names.ElasticPassword) return Nodes.BasicAuth($"elastic:{value}");

        return name.Replace(nodes.Names.Path, "", StringComparison.Ordinal).Split('/') switch
        {
            ["", "users", var user] when user.Contains('-', StringComparison.Ordinal) => Nodes.BasicAuth($"{user}:{value}"),
            ["", "logins", _] => Nodes.BasicAuth(value),
            ["", "logins", _, "api-key"] => $"ApiKey {value}",
            _ => null,
        };
    }
}
