using System.Text.Json.Nodes;
using Quorum.Base.Input.Values;
using Quorum.Features.Declarations.Checks;
using Quorum.Features.Declarations.Known;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>
/// Checks well-formed files for definitions that Elasticsearch would reject, or would accept with harmful results. Sends no request.
/// </summary>
internal sealed class DefinitionValidator
{
    private readonly ClusterContent _content;

    public DefinitionValidator(ClusterContent content, IReadOnlyList<Definition> declared)
    {
        _content = content;

        // Check the files of cluster/ in the order in which Deploy applies them. Each file is checked against the cluster's current content
        // plus the files before it.
        var present = new Dictionary<Id, Definition>(content.Stored);
        foreach (var definition in declared.Where(each => !content.UnsupportedKinds.Contains(each.Id.Kind)))
        {
            if (!content.IsAppliedUnchanged(definition)) Check(definition, present);
            present[definition.Id] = definition;
            var makesIndices = definition.Id.Kind == Kind.Template || definition.Id.Kind == Kind.Index;
            if (makesIndices || IsUsedByUndeclaredTemplate(definition, declared)) CheckReplicas(definition, present);
        }

        CheckWatermarks(declared, present);
    }

    public List<string> Refusals { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>
    /// Collects problems that only the live cluster can confirm, such as a missing snapshot repository. They are errors if Quorum could
    /// query the cluster, and warnings otherwise.
    /// </summary>
    private List<string> ClusterProblems => _content.WasRead ? Refusals : Warnings;

    private void Check(Definition definition, Dictionary<Id, Definition> present)
    {
        var kind = definition.Id.Kind;
        CheckSize(definition);
        if (kind == Kind.Setting) return;

        foreach (var (name, _) in Settings(definition))
            CheckName(definition, name, "index setting", Vocabulary.IndexSettings);

        if (kind == Kind.Role) CheckRole(definition);
        if (kind == Kind.Slm) CheckSnapshotPolicy(definition, present);
        if (kind == Kind.User) CheckUserNames(definition);
        if (_content.HasBasicLicence) CheckLicence(definition);
        if (kind == Kind.Template) CheckClashes(definition, present);
    }

    private void CheckSize(Definition definition)
    {
        var problem = _content.SizeErrorOf(definition);
        if (problem is not null)
            Add(ClusterProblems, definition, problem, "split the definition, or connect to the cluster through a tunnel or directly");
    }

    private void CheckSnapshotPolicy(Definition policy, Dictionary<Id, Definition> present)
    {
        var schedule = new Cron($"{policy.Body["schedule"]}");
        var problem = schedule.Problem ?? WhyTooFrequent(schedule, present);
        var fix = schedule.Problem is null ? "take snapshots less often" : "write a schedule such as 0 30 1 * * ? (daily at 01:30 UTC)";
        if (problem is not null) Add(Refusals, policy, $"the schedule {problem}", $"{fix}");
        if (schedule.IgnoredSuffix is [_, ..] ignored)
            Add(Warnings, policy, $"Elasticsearch ignores {ignored} in the schedule", "delete that part, and write the time in UTC");

        var repository = $"{policy.Body["repository"]}";
        if (_content.Repositories.Contains(repository)) return;

        var known = string.Join(" or ", _content.Repositories);
        Add(ClusterProblems, policy, $"there is no repository {repository}", $"use {known}");
    }

    private string? WhyTooFrequent(Cron schedule, Dictionary<Id, Definition> present)
    {
        const string setting = "slm.minimum_interval";
        var dynamicValue = present.GetValueOrDefault(new(Kind.Setting, setting))?.Body.ToString();
        var minInterval = dynamicValue ?? _content.NodeSettings.GetValueOrDefault(setting) ?? "15m";
        var isTooFrequent = schedule.ShortestInterval?.TotalMilliseconds < EsValue.Milliseconds(minInterval);
        return isTooFrequent ? $"takes snapshots less than {minInterval} apart, which {setting} forbids" : null;
    }

    private void CheckUserNames(Definition user)
    {
        var takenNames = ClusterAccounts.UserNamesOf(user.Id.Name)
            .Where(name => _content.Stored.ContainsKey(new(Kind.UnmanagedUser, name)));
        foreach (var name in takenNames)
        {
            var problem = ClusterAccounts.NameTakenMessage(name, $"{user.Id}");
            Add(Refusals, user, problem, $"choose another name for {user.Id}, or delete user {name} from Elasticsearch");
        }
    }

    private void CheckWatermarks(IReadOnlyList<Definition> declared, Dictionary<Id, Definition> present)
    {
        var changed = declared.FirstOrDefault(each => WatermarkOrder.IsWatermark(each) && !_content.IsAppliedUnchanged(each));
        if (changed is null) return;

        // Compare only the watermarks that will still be set after the deployment. A watermark that was added through
        // cluster/settings.json, and is no longer in that file, will be reset to its default.
        var remainingWatermarks = present.Values.Where(WatermarkOrder.IsWatermark).Where(each =>
            declared.Contains(each) || _content.AppliedRecords.GetValueOrDefault(each.Id) is not { IsCreatedByQuorum: true });
        var problem = new WatermarkOrder(remainingWatermarks.ToDictionary(each => each.Id.Name, each => $"{each.Body}")).Problem;
        if (problem is not null) Add(ClusterProblems, changed, problem.What, problem.Remedy);
    }

    private void CheckLicence(Definition definition)
    {
        var feature = PaidFeature(definition);
        if (feature is null) return;

        Add(ClusterProblems, definition, $"the Basic licence lacks {feature}", "remove that feature, or install a licence first");
    }

    private void CheckClashes(Definition template, Dictionary<Id, Definition> present)
    {
        foreach (var other in present.Values.Where(other => Clashes(template, other)))
        {
            var problem = $"{other.Id} matches the same indices with the same priority {template.Priority}";
            Add(Refusals, template, problem, "choose another priority");
        }
    }

    private static bool Clashes(Definition template, Definition other)
    {
        if (other.Id.Kind != Kind.Template || other.Id == template.Id) return false;
        if (other.Priority != template.Priority) return false;

        // Do not report a conflict between a template and its own misnamed copy. An earlier Quorum release kept a file's profile suffix in
        // the name: it stored logs.staging.json as "logs.staging" instead of "logs". ChangeSet asks the user to delete that copy.
        if (other.Id.Name == $"{template.Id.Name}.{template.Profile}") return false;

        return other.IndexPatterns.Any(otherPattern =>
            template.IndexPatterns.Any(ownPattern => Vocabulary.PatternsOverlap(ownPattern, otherPattern)));
    }

    private void CheckRole(Definition role)
    {
        foreach (var (problem, isCertain) in PrivilegeCheck.Problems(role))
            Add(isCertain ? Refusals : Warnings, role, problem.What, problem.Remedy);
    }

    private static JsonArray IndexPermissions(Definition role) => role.Body["indices"] as JsonArray ?? [];

    private void CheckName(Definition definition, string name, string what, Vocabulary known)
    {
        var suggestion = known.Suggest(name);
        if (suggestion is not null)
            Add(Refusals, definition, $"{name} is not a known {what}", $"did you mean {suggestion}?");
        else if (!known.Contains(name))
            Add(Warnings, definition, $"Quorum does not know the {what} {name}", "check its spelling");
    }

    /// <summary>Returns true for a component of an index template that has no file, such as the built-in <c>logs</c>.</summary>
    private bool IsUsedByUndeclaredTemplate(Definition component, IReadOnlyList<Definition> declared)
    {
        if (component.Id.Kind != Kind.Component) return false;

        var undeclared = _content.Stored.Values.ExceptBy(declared.Select(each => each.Id), stored => stored.Id);
        return component.Id.IsCustom
            || undeclared.Any(stored => stored.Id.Kind == Kind.Template && stored.References.Contains(component.Id));
    }

    private void CheckReplicas(Definition template, Dictionary<Id, Definition> present)
    {
        var settings = template.PartsIn(present).SelectMany(Settings).ToLookup(each => each.Name, each => $"{each.Value}");

        var autoExpand = settings["index.auto_expand_replicas"].LastOrDefault();
        var fixedCount = settings["index.number_of_replicas"].LastOrDefault();
        var maxReplicas = autoExpand?.Split('-') is [_, var upper] ? upper : fixedCount;
        if (maxReplicas != "0") return;

        var subject = template.Id.Kind == Kind.Index ? "this index's shards" : "this template's indices";
        var problem = $"{subject} get no replica, so they would fail the smoke test and halt every roll";
        Add(Warnings, template, problem, "set at least one replica");
    }

    private static string? PaidFeature(Definition definition)
    {
        if (definition.Id.Kind == Kind.Role)
            return IndexPermissions(definition).Any(LimitsFieldsOrDocuments) ? "field and document level security" : null;

        if (definition.Id.Kind == Kind.Pipeline)
        {
            var processors = definition.Body["processors"] as JsonArray ?? [];
            return processors.OfType<JsonObject>().Any(NeedsRedactLicence) ? "the redact processor" : null;
        }

        var policy = JsonTree.Leaves(definition.Body["policy"]);
        return policy.Any(leaf => leaf.Path.Contains(".actions.searchable_snapshot")) ? "searchable snapshots" : null;
    }

    /// <summary>
    /// Returns whether an <c>indices</c> entry of a role uses field or document level security, which needs a paid licence. A grant of all
    /// fields (<c>*</c>), as Kibana writes it, is not field level security.
    /// </summary>
    private static bool LimitsFieldsOrDocuments(JsonNode? entry)
    {
        if ($"{entry?["query"]}".Length > 0) return true;
        if (entry?["field_security"] is not { } fields) return false;

        return !JsonTree.Texts(fields["grant"]).SequenceEqual(["*"]) || JsonTree.Texts(fields["except"]).Any();
    }

    private static bool NeedsRedactLicence(JsonObject processor) =>
        processor["redact"] is JsonObject redact && $"{redact["skip_if_unlicensed"]}" != "true";

    private static IEnumerable<(string Name, JsonNode? Value)> Settings(Definition definition) =>
        JsonTree.IndexSettingsIn(definition.IndexBody?["settings"]).Where(setting => setting.Value is not null);

    private static void Add(List<string> list, Definition definition, string problem, Remedy remedy) =>
        list.Add($"{definition.Location}: {problem} → {remedy}".ReplaceLineEndings(" "));
}
