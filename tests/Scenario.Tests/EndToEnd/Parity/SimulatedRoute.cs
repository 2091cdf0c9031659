using System.Text.RegularExpressions;

namespace Quorum.Scenarios.EndToEnd.Parity;

/// <summary>An API route of the simulated nodes, as listed by the embedded AWS, and the requests that test the route.</summary>
/// <param name="Path">A path template, where <c>{name}</c> is a required segment and <c>{name?}</c> is an optional segment.</param>
/// <param name="Actions">The security actions that the simulator requires a role to allow.</param>
internal sealed partial record SimulatedRoute(string[] Methods, string Path, string[] Actions)
{
    /// <summary>The index of users and roles, and a restricted index that neither cluster has.</summary>
    private static readonly string[] Restricted = [".security-7", ".tasks"];

    /// <summary>The index names to test. The wildcard matches only this test's indices, so no other index is changed.</summary>
    private static readonly string[] Names =
        [.. Fixture.Indices, Fixture.AbsentIndex, .. Restricted, "*parity*", $"{Fixture.OwnIndex},{Fixture.ForeignIndex}"];

    private static readonly string[] NamesForReading = ["*", ".dot*", "foreign-*", $"*parity*,-{Fixture.OwnIndex}"];

    public string Method => Methods[0];

    public bool Reads => Method is "GET" or "HEAD";

    public bool Deletes => Method == "DELETE";

    private bool TakesIndex => Path.Contains("{index", StringComparison.Ordinal);

    /// <summary>The basic request for this route. If the route takes an index, the request uses an existing index.</summary>
    public Request BasicRequest => For(Fixture.OwnIndex);

    /// <summary>Returns one request for each kind of index name.</summary>
    public IEnumerable<Request> Requests()
    {
        if (!TakesIndex) return [BasicRequest];
        if (!Reads) return Names.Select(For);

        string[] none = Path.Contains("{index?}", StringComparison.Ordinal) ? [""] : [];
        return Names.Concat(NamesForReading).Concat(none).Select(For);
    }

    public override string ToString() => $"{Method} {Path}";

    private Request For(string index)
    {
        var path = Placeholder().Replace(Path, location => RouteSamples.Value(this, location.Groups["name"].Value, index));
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
