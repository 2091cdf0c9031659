using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Features.Images.Config;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Declarations;

/// <summary>Checks <c>settings.json</c>. Each setting is a definition of its own.</summary>
internal sealed class SettingReview(SourceFile file, ElasticsearchVersion version)
{
    private const string Persistent = "persistent.", Allocation = "cluster.routing.allocation";
    private const string InTheImage = "set it in images/elasticsearch/config/elasticsearch.yml";

    private static readonly (string Patterns, Problem Problem)[] Refused =
    [
        ("transient.*", new("would be lost in a restart", "move it to persistent")),
        ($"{Allocation}.enable {Allocation}.exclude.* {Allocation}.include.* {Allocation}.require.* "
            + $"{Allocation}.awareness.* cluster.routing.rebalance.enable cluster.auto_shrink_voting_configuration "
            + $"{Receipt.Prefix}*",
            new("is managed by the roll", "delete it")),
        ($"cluster.blocks.* {Allocation}.disk.threshold_enabled", new("is for emergencies", "delete it")),
        ("*password *secret_key *access_key *_token *.credentials *.secure_* *.Authorization",
            new("is a secret", $"keep it in SSM as a secure setting: {Advice.Docs("secrets")}")),
        ("node.* path.* bootstrap.* discovery.seed_* thread_pool.*size cluster.name network.host "
            + "http.port http.max_* http.cors.*",
            new("cannot change while a node runs", InTheImage)),
        ("index.*", new("is a setting of indices", "move it to an index template")),
    ];

    private readonly KnownSettings _known = KnownSettings.For(version.Major, version.Minor);

    public IEnumerable<Definition> Read(JsonObject body)
    {
        foreach (var (path, value) in JsonTree.Leaves(body).Take(ClusterFolder.MaxDefinitions + 1))
        {
            if (value is JsonObject) continue;

            var name = path.StartsWith(Persistent, StringComparison.Ordinal) ? path[Persistent.Length..] : path;
            var problem = ProblemWith(name, value);
            if (problem is null) yield return new(new(Kind.Setting, name), value!, file.PlaceOf(value!));
            else file.Refuse(value, $"{name} {problem.What}", problem.Remedy);
        }
    }

    private Problem? ProblemWith(string name, JsonNode? value)
    {
        if (name == $"{Allocation}.disk.threshold_enabled" && $"{value}" == "true") return null;

        foreach (var (patterns, problem) in Refused)
        {
            var matches = patterns.Split(' ').Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name));
            if (matches) return problem;
        }

        if (value is null) return new("has no value", "delete it to get the default back");
        if (Review.IsReference(value))
            return new(Review.WouldBeShown, $"keep it as a secure setting: {Advice.Docs("secrets")}");
        if (MayExist(name)) return null;

        var unknown = $"is no setting of Elasticsearch {version}";
        var nearest = _known.Nearest(name);
        return nearest is null ? new(unknown, "delete it") : new(unknown, $"did you mean {nearest}?");
    }

    /// <summary>A plausible name is enough if Quorum has no list of settings for exactly this version.</summary>
    private bool MayExist(string name)
    {
        if (_known.Has(name)) return true;

        var isExactList = _known.Version == new Version(version.Major, version.Minor);
        return !isExactList && _known.IsPlausible(name);
    }
}
