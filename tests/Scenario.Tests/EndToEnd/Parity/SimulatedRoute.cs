using System.Text.RegularExpressions;

namespace Quorum.Scenarios.EndToEnd.Parity;

/// <summary>An API route of the simulated nodes, as listed by the embedded AWS, and the requests that test the route.</summary>
/// <param name="Path">A path template, where <c>{name}</c> is a required segment and <c>{name?}</c> is an optional segment.</param>
/// <param name="Actions">The security actions that the simulator requires a role to allow.</param>
internal sealed partial record SimulatedRoute(string[] Methods, string Path, string[] Actions)
{
    /// <summary>The index of users and roles, and a restricted index that neither cluster has.</summary>
    private static readonly string[] RestrictedIndices = [".security-7", ".tasks"];

    /// <summary>The index names to test. The wildcard matches only this test's indices, so no other index is changed.</summary>
    private static readonly string[] IndexNames =
        [.. Fixture.Indices, Fixture.AbsentIndex, .. RestrictedIndices, "*parity*", $"{Fixture.AppIndex},{Fixture.ForeignIndex}"];

    private static readonly string[] ReadOnlyIndexNames = ["*", ".dot*", "foreign-*", $"*parity*,-{Fixture.AppIndex}"];

    public string Method => Methods[0];

    public bool Reads => Method is "GET" or "HEAD";

    public bool Deletes => Method == "DELETE";

    private bool TakesIndex => Path.Contains("{index", StringComparison.Ordinal);

    /// <summary>The basic request for this route. If the route takes an index, the request uses an existing index.</summary>
    public Request BasicRequest => RequestFor(Fixture.AppIndex);

    /// <summary>Returns one request for each kind of index name.</summary>
    public IEnumerable<Request> Requests()
    {
        if (!TakesIndex) return [BasicRequest];
        if (!Reads) return IndexNames.Select(RequestFor);

        string[] omittedIndex = Path.Contains("{index?}", StringComparison.Ordinal) ? [""] : [];
        return IndexNames.Concat(ReadOnlyIndexNames).Concat(omittedIndex).Select(RequestFor);
    }

    public override string ToString() => $"{Method} {Path}";

    private Request RequestFor(string index)
    {
        var path = Placeholder().Replace(Path, match => RouteSamples.PlaceholderValue(this, match.Groups["name"].Value, index));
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
