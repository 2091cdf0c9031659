using System.Security.Cryptography;
using System.Text;

namespace Quorum.Scenarios.Interruptions.Ends;

/// <summary>The final state after a run, as named values. Two runs with equivalent results have the same values.</summary>
internal sealed class Facts
{
    private const string Absent = "not there";

    private readonly Dictionary<string, string> _values = [];

    public static async Task<Facts> ReadAsync(Lab lab, InitialState initialState)
    {
        var facts = new Facts();
        var parameters = InitialState.ParametersOf(lab);
        using var nodes = new Nodes(lab, parameters);

        await new AwsFacts(lab, initialState, facts).AddAsync(parameters);
        if (nodes.Addresses.Count == 0) return facts;

        try
        {
            await new LoginFacts(nodes, facts).AddAsync(initialState.Parameters, parameters);
            await new ClusterFacts(nodes, initialState, facts).AddAsync();
        }
        catch (HttpRequestException error)
        {
            var printed = lab.Transcript;
            throw new GuaranteeViolatedException($"the cluster is unreadable: {error.Message}\n\n{printed}");
        }
        return facts;
    }

    /// <summary>Returns a short hash of text that is too long to show.</summary>
    public static string Digest(IEnumerable<string> lines)
    {
        var text = string.Join('\n', lines.Order(StringComparer.Ordinal));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..8];
    }

    public void Add(string name, string value) => _values[name] = value;

    public bool Has(string name) => _values.ContainsKey(name);

    /// <param name="instanceFallback">An alternative state that each instance is also allowed to match.</param>
    public List<string> DifferencesFrom(Facts uninterrupted, Facts? instanceFallback = null) =>
    [
        .. _values.Keys.Union(uninterrupted._values.Keys)
            .Where(name => ValueOf(name) != uninterrupted.ValueOf(name))
            .Where(name => !name.StartsWith("instance of", StringComparison.Ordinal) || ValueOf(name) != instanceFallback?.ValueOf(name))
            .Select(name => $"{name}: {ValueOf(name)}; without the interruption: {uninterrupted.ValueOf(name)}"),
    ];

    private string ValueOf(string name) => _values.GetValueOrDefault(name, Absent);
}
