using System.Text.RegularExpressions;

namespace Quorum.Stories.Real.Parity;

/// <summary>A route of the simulated nodes, as the embedded AWS lists it, and the requests that try it.</summary>
/// <param name="Path">With <c>{name}</c> for any text, and <c>{name?}</c> for any or none.</param>
/// <param name="Actions">What the simulator asks of a role.</param>
internal sealed partial record SimulatedRoute(string[] Methods, string Path, string[] Actions)
{
    /// <summary>The index of users and roles, and a restricted index that neither cluster has.</summary>
    private static readonly string[] Restricted = [".security-7", ".tasks"];

    /// <summary>The wildcard matches only the trial's indices, so a change reaches nobody else's.</summary>
    private static readonly string[] Names =
        [.. Fixture.Indices, Fixture.Absent, .. Restricted, "*parity*", $"{Fixture.Own},{Fixture.Foreign}"];

    private static readonly string[] NamesForReading = ["*", ".dot*", "foreign-*", $"*parity*,-{Fixture.Own}"];

    public string Method => Methods[0];

    public bool Reads => Method is "GET" or "HEAD";

    public bool Deletes => Method == "DELETE";

    private bool TakesIndex => Path.Contains("{index", StringComparison.Ordinal);

    /// <summary>The request about an index that exists, or about none.</summary>
    public Request Plain => For(Fixture.Own);

    /// <summary>One request for each kind of index name.</summary>
    public IEnumerable<Request> Requests()
    {
        if (!TakesIndex) return [Plain];
        if (!Reads) return Names.Select(For);

        string[] none = Path.Contains("{index?}", StringComparison.Ordinal) ? [""] : [];
        return Names.Concat(NamesForReading).Concat(none).Select(For);
    }

    public override string ToString() => $"{Method} {Path}";

    private Request For(string index)
    {
        var path = Placeholder().Replace(Path, place => RouteSamples.Value(this, place.Groups["name"].Value, index));
        var segments = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        var sample = RouteSamples.Of(this);
        return new(Method, $"/{string.Join('/', segments)}{sample.Query}", sample.Body)
        {
            FailsInAnyOrder = Method == "GET" && Actions.Length > 1,
        };
    }

    [GeneratedRegex(@"\{(?<name>[^}]+)\}")]
    private static partial Regex Placeholder();
}
