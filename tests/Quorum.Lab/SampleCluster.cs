namespace Quorum.Testing;

/// <summary>A cluster on which the tests and the benchmark count the requests of a command.</summary>
/// <param name="NodeGroups">The value of the parameter of that name.</param>
/// <param name="Users">The number of logins that have only a password.</param>
/// <param name="Teams">
/// Each team declares a lifecycle policy, a pipeline, an index template, a role, a synonym set and a log shipper with an API key.
/// </param>
internal sealed record SampleCluster(string Name, string NodeGroups, int Indices, int Users = 0, int Teams = 0, int Snapshots = 1)
{
    private const string IndexFile = """{ "mappings": { "properties": { "title": { "type": "text" }, "year": { "type": "integer" } } } }""";

    public static SampleCluster Small { get; } = new("small", """{ "data": { "PerZone": 2 } }""", Indices: 0);

    /// <summary>30 slots in four groups.</summary>
    public static SampleCluster Large { get; } = new(
        "large",
        """
        { "master": { "Roles": "master", "PerZone": 1 },
          "hot": { "Roles": "data_hot data_content ingest", "PerZone": 5 },
          "warm": { "Roles": "data_warm", "PerZone": 3 },
          "clients": { "Roles": [], "PerZone": 1 } }
        """,
        Indices: 300,
        Users: 100);

    /// <summary>12 slots that many teams share, so that the folder <c>cluster/</c> is large.</summary>
    public static SampleCluster Shared { get; } = new("shared", """{ "data": { "PerZone": 4 } }""", Indices: 40, Teams: 40, Snapshots: 30);

    /// <summary>9 slots whose indices are declared in <c>cluster/indices</c>.</summary>
    public static SampleCluster Declared { get; } =
        new("declared", """{ "data": { "PerZone": 3 } }""", Indices: 0, Teams: 5) { DeclaredIndices = 150 };

    public int DeclaredIndices { get; init; }

    public IEnumerable<string> IndexNames => Enumerable.Range(1, Indices).Select(number => $"tenant-{number:0000}");

    /// <summary>The files of the folder <c>cluster/</c>, by their paths in the checkout.</summary>
    public IEnumerable<(string Path, string Text)> Files
    {
        get
        {
            var teams = Enumerable.Range(1, Teams).Select(number => $"team{number}").ToList();
            var users = Enumerable.Range(1, Users).Select(number => $"user{number}:\n  roles: [viewer]\n");
            var shippers = teams.Select(team => $"{team}:\n  append: [\"{team}-*\"]\n  api_key: true\n");
            var indices = Enumerable.Range(1, DeclaredIndices).Select(number => ($"cluster/indices/catalog{number}.json", IndexFile));
            return Users + Teams == 0
                ? indices
                : [("cluster/users.yml", string.Concat(users.Concat(shippers))), .. teams.SelectMany(FilesOf), .. indices];
        }
    }

    private static (string Path, string Text)[] FilesOf(string team) =>
    [
        ($"cluster/ilm/{team}.json", """{ "policy": { "phases": { "hot": { "actions": { "rollover": { "max_age": "7d" } } } } } }"""),
        ($"cluster/ingest/{team}.json", $$"""{ "processors": [ { "set": { "field": "team", "value": "{{team}}" } } ] }"""),
        ($"cluster/index-templates/{team}.json", $$"""
            { "index_patterns": ["{{team}}-*"], "data_stream": {},
              "template": { "settings": { "index.lifecycle.name": "{{team}}", "index.default_pipeline": "{{team}}" } } }
            """),
        ($"cluster/roles/{team}_search.json", $$"""{ "indices": [ { "names": ["{{team}}-*"], "privileges": ["read"] } ] }"""),
        ($"cluster/synonyms/{team}.txt", "couch, sofa\n"),
    ];
}
