using System.IO.Enumeration;
using System.Text.Json.Nodes;
using Quorum.Base.Input.Values;
using Quorum.Features.Declarations.Checks;
using Quorum.Features.Images.Config;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Features.Declarations;

/// <summary>Validates each Elasticsearch cluster setting in <c>cluster/settings.json</c>.</summary>
internal sealed class SettingReview(SourceFile file, Version version)
{
    private const string PersistentPrefix = "persistent.", AllocationSetting = "cluster.routing.allocation";
    private const string SetInImageHint = "set it in images/elasticsearch/config/elasticsearch.yml";

    /// <summary>Settings that are static in every version, including settings of modules that Quorum has no list for.</summary>
    private const string AlwaysStaticPatterns = "node.* path.* bootstrap.* discovery.seed_* thread_pool.* cluster.name "
        + "network.host http.port http.max_* http.cors.* xpack.security.enabled xpack.security.*.ssl.* "
        + "xpack.security.authc.realms.*.order xpack.ml.enabled xpack.watcher.enabled s3.client.* reindex.remote.*";

    private static readonly Problem StaticSettingProblem = new("cannot change while a node runs", SetInImageHint);

    private static readonly (string Patterns, Problem Problem)[] ForbiddenSettings =
    [
        ("transient.*", new("would be lost in a restart of the cluster", "move it to persistent")),
        ($"{AllocationSetting}.enable {AllocationSetting}.exclude.* {AllocationSetting}.include.* {AllocationSetting}.require.* "
            + $"{AllocationSetting}.awareness.* cluster.routing.rebalance.enable cluster.auto_shrink_voting_configuration",
            new("is managed by Quorum during rolls", "delete it")),
        ("cluster.blocks.*", new("is for emergencies only, and cannot be declared", "delete it")),
        ("*password *secret_key *access_key *_token *.credentials *.secure_* *.Authorization",
            new("is a secret", $"keep it in SSM as a secure setting: {Advice.Docs("secrets")}")),
        ("index.*", new("is an index setting", "move it to an index template")),
    ];

    private readonly KnownSettings _knownSettings = KnownSettings.For(version.Major, version.Minor);
    private readonly ChangeableSettings _dynamicSettings = ChangeableSettings.For(version);

    /// <summary>
    /// Whether Quorum's lists of valid settings come from the minor version being deployed, such as 8.19. The patch number is ignored,
    /// because patch releases do not change existing settings.
    /// </summary>
    private bool HasListsForThisVersion => _dynamicSettings.List.DistanceTo(version) == 0;

    public IEnumerable<Definition> Read(JsonObject body)
    {
        // A pasted response to GET _cluster/settings also has Quorum's records.
        var settings =
            from leaf in JsonTree.Leaves(body)
            let name = leaf.Path.StartsWith(PersistentPrefix, StringComparison.Ordinal) ? leaf.Path[PersistentPrefix.Length..] : leaf.Path
            where leaf.Value is not JsonObject && !name.StartsWith(AppliedRecord.Prefix, StringComparison.Ordinal)
            select (leaf.Path, name, leaf.Value is JsonValue single ? AsMeant(name, single) : leaf.Value);

        foreach (var (path, name, value) in settings.Take(ClusterFolder.MaxDefinitions + 1))
        {
            if (name == "action.auto_create_index") CheckSeparators(value);
            if ($"{value}".Contains('*')) file.RefuseEach(value, IndexPattern.PastedProblem);

            var problem = CheckForbidden(name, value) ?? CheckForVersion(name, value!);
            if (problem is null) yield return new(new(Kind.Setting, name), value!, file.LocationOf(value!));
            else file.Refuse(value ?? file.PlaceOfEmpty(body, path), $"{name} {problem.What}", problem.Remedy);
        }
    }

    /// <summary>Returns whether a setting of <c>elasticsearch.yml</c> is known to be dynamic, and would pass this review.</summary>
    public static bool CanDeclare(string name, string value, Version version)
    {
        // A node fills in ${NAME} only in its own file.
        if (ChangeableSettings.For(version).Find(name) is null || value.Contains("${", StringComparison.Ordinal)) return false;

        var file = new SourceFile(new("", ""), new());
        return new SettingReview(file, version).Read(new() { [name] = value }).Any() && !file.IsRefused;
    }

    /// <summary>Reads a block of lines as a list, and a word such as yes as <c>elasticsearch.yml</c> does.</summary>
    private JsonNode AsMeant(string name, JsonValue value)
    {
        var isFreeText = name.StartsWith("cluster.metadata.", StringComparison.Ordinal);
        if (!isFreeText && JsonTree.LinesOf(value) is { } lines) return file.InPlaceOf(value, string.Join(',', lines));
        if (!file.IsUnquoted(value) || !bool.TryParse(NodeSettingValues.OfUnquoted($"{value}"), out var flag)) return value;

        // The log level off is no Boolean.
        var takesOnlyTheWord = _dynamicSettings.Find(name) is { } format
            && format.ExpectedIfInvalid($"{value}") is null
            && format.ExpectedIfInvalid("false") is not null;
        return takesOnlyTheWord ? value : file.InPlaceOf(value, flag);
    }

    // A plus sign in front of a pattern allows it.
    private void CheckSeparators(JsonNode? patterns)
    {
        var items = JsonTree.Texts(patterns).SelectMany(text => text.Split(',')).Select(item => item.TrimStart(' ', '+'));
        file.RefuseEach(patterns, item => IndexPattern.SeparatorProblem(item, "separate the patterns with commas"), items);
    }

    private static bool IsOneOf(string patterns, string name) =>
        patterns.Split(' ').Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name));

    /// <summary>Returns a problem if Quorum does not allow the setting in any Elasticsearch version.</summary>
    private static Problem? CheckForbidden(string name, JsonNode? value)
    {
        foreach (var (patterns, problem) in ForbiddenSettings)
        {
            if (IsOneOf(patterns, name)) return problem;
        }

        if (value is null) return new("has no value", "delete it to get the default back");

        var alone = new SettingLayers { Persistent = new Dictionary<string, string> { [name] = $"{value}" } };
        if (DisablingSettings.Find(alone, dataNodes: []).FirstOrDefault() is { } disabling)
            return new($"cannot be {value}, because then {disabling.Effect}", "delete it");

        if (!DefinitionReview.IsSsmReference(value)) return null;

        return new(DefinitionReview.SecretReferenceProblem, $"keep it as a secure setting: {Advice.Docs("secrets")}");
    }

    /// <summary>Returns a problem if Elasticsearch is certain to reject the setting, and adds a warning if it might.</summary>
    private Problem? CheckForVersion(string name, JsonNode value)
    {
        var format = _dynamicSettings.Find(name);
        if (format is not null) return CheckValue(name, value, format);

        var isEverDynamic = ChangeableSettings.InAnyVersion(name);
        if (IsOneOf(AlwaysStaticPatterns, name) && !isEverDynamic) return StaticSettingProblem;
        if (!_knownSettings.Contains(name)) return CheckUnknown(name, value);
        if (_knownSettings.MatchesOnlyModulePattern(name)) return CheckModuleSetting(name);

        var isCertainlyStatic = HasListsForThisVersion || (!isEverDynamic && version < ChangeableSettings.NewestVersion);
        if (isCertainlyStatic) return StaticSettingProblem;

        file.Warn(
            value,
            $"{name} {StaticSettingProblem.What} in Elasticsearch {_knownSettings.Version}, the closest version to yours that Quorum knows",
            $"if Elastic's reference for your version also lists the setting as static, {SetInImageHint}");
        return null;
    }

    /// <summary>
    /// Checks a setting of an Elasticsearch module. Quorum has no settings list for most modules, so Deploy also tests such settings on a
    /// node before the roll.
    /// </summary>
    private Problem? CheckModuleSetting(string name)
    {
        var suggestion = _dynamicSettings.Suggest(name);
        if (suggestion is not null) return new($"is not a setting of Elasticsearch {version}", $"did you mean {suggestion}?");

        var hasSecurityList = _dynamicSettings.List.IsCompleteFor(version) && _dynamicSettings.CoversSecurity;
        if (!hasSecurityList || !ChangeableSettings.IsSecuritySetting(name)) return null;

        return new("is not a dynamic setting", $"check its spelling, or {SetInImageHint}");
    }

    private Problem? CheckValue(string name, JsonNode value, SettingFormat format)
    {
        var expected = format.ExpectedIfInvalid(value is JsonArray ? value.ToJsonString() : $"{value}");
        if (expected is null) return null;
        if (HasListsForThisVersion) return new("cannot have this value", $"write {expected}");

        file.Warn(value, $"{name} cannot have this value in Elasticsearch {_knownSettings.Version}", $"write {expected}");
        return null;
    }

    private Problem? CheckUnknown(string name, JsonNode value)
    {
        var list = _dynamicSettings.List;
        var isRemoved = version > list.Version && _knownSettings.ExistedInOlderVersion(name);
        if (!list.IsCompleteFor(version) && !isRemoved && !_knownSettings.IsMisspelt(name))
        {
            var warning = $"{name} is not in Quorum's list of settings, which comes from Elasticsearch {list.Version}";
            file.Warn(value, warning, $"check that Elasticsearch {version} has this setting");
            return null;
        }

        var message = $"is not a setting of Elasticsearch {version}";
        var nearest = _knownSettings.Nearest(name);
        return nearest is null ? new(message, "delete it") : new(message, $"did you mean {nearest}?");
    }
}
