using System.Security.Cryptography;
using System.Text;
using Quorum.Stories.Real;

namespace Quorum.Stories.Interruptions.Ends;

/// <summary>How a run has ended, as values by name. Two runs that end alike have the same facts.</summary>
internal sealed class Facts
{
    private const string Absent = "not there";

    private readonly Dictionary<string, string> _values = [];

    public static async Task<Facts> ReadAsync(Checkout checkout, Origin origin)
    {
        var facts = new Facts();
        var parameters = Origin.ParametersOf(checkout);
        using var nodes = new Nodes(checkout, parameters);

        await new AwsFacts(checkout, origin, facts).AddAsync(parameters);
        if (nodes.Addresses.Count == 0) return facts;

        try
        {
            await new LoginFacts(nodes, facts).AddAsync(origin.Parameters, parameters);
            await new ClusterFacts(nodes, origin, facts).AddAsync();
        }
        catch (HttpRequestException unanswered)
        {
            var printed = checkout.Lab.Printed;
            throw new PromiseBrokenException($"the cluster is unreadable: {unanswered.Message}\n\n{printed}");
        }
        return facts;
    }

    /// <summary>Stands for a text that is too long to be shown.</summary>
    public static string Digest(IEnumerable<string> lines)
    {
        var text = string.Join('\n', lines.Order(StringComparer.Ordinal));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..8];
    }

    public void Add(string name, string value) => _values[name] = value;

    public List<string> DifferencesFrom(Facts whole) =>
    [
        .. _values.Keys.Union(whole._values.Keys)
            .Where(name => ValueOf(name) != whole.ValueOf(name))
            .Select(name => $"{name}: {ValueOf(name)}; without the interruption: {whole.ValueOf(name)}"),
    ];

    private string ValueOf(string name) => _values.GetValueOrDefault(name, Absent);
}
