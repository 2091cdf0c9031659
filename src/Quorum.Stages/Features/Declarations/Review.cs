using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Features.Secrets;
using Quorum.Foundation;
using Quorum.Input.Settings;
using Quorum.Secrets;

namespace Quorum.Features.Declarations;

/// <summary>Finds what is wrong with a definition, as far as that can be told without a cluster.</summary>
internal sealed partial class Review(SourceFile file)
{
    public const string WouldBeShown = "refers to a secret, which Elasticsearch would store and show as plain text";

    // A field's name is followed by {} for an object or [] for a list, and by ! when it is required.
    private const string Common = "version _meta{} deprecated";
    private const string UserFields = "application rights read[] append[] roles[] api_key initial_password";
    private const string TemplateFields = "settings{} mappings{} aliases{} lifecycle{} data_stream_options{}";
    private const string IndexRightsFields = "names! privileges! field_security{} query allow_restricted_indices";

    private static readonly Dictionary<Kind, string> Bodies = new()
    {
        [Kind.Ilm] = "policy{}!",
        [Kind.Pipeline] = $"processors[]! on_failure[] description field_access_pattern {Common}",
        [Kind.Component] = $"template{{}}! {Common}",
        [Kind.Template] = "index_patterns! template{} composed_of priority data_stream{} allow_auto_create "
            + $"ignore_missing_component_templates {Common}",
        [Kind.Slm] = "name! schedule! repository! config{} retention{} unhealthy_if_no_snapshot_within",
        [Kind.Role] = "cluster[] indices[] applications[] run_as global{} metadata{} description "
            + "remote_indices[] remote_cluster[]",
    };

    private static readonly Dictionary<string, string> Actions = new()
    {
        ["hot"] = "set_priority unfollow rollover readonly downsample shrink forcemerge searchable_snapshot",
        ["warm"] = "set_priority unfollow readonly downsample allocate migrate shrink forcemerge",
        ["cold"] = "set_priority unfollow readonly downsample searchable_snapshot allocate migrate freeze",
        ["frozen"] = "unfollow searchable_snapshot",
        ["delete"] = "wait_for_snapshot delete",
    };

    // Plugins add types, so only a near miss of a common one is refused.
    private static readonly string[] CommonTypes =
        ["keyword", "text", "integer", "long", "double", "float", "boolean", "date", "nested"];

    public static bool IsReference(JsonNode? value) =>
        value is JsonValue && $"{value}".StartsWith("ssm:", StringComparison.Ordinal) && $"{value}".Contains('/');

    /// <returns>Null when the file is refused.</returns>
    public Definition? Read(Id id, JsonNode? body)
    {
        CheckName(id, body);
        if (!CheckFields(body, $"{id}", Bodies[id.Kind])) return null;

        var definition = new Definition(id, body!, file.PlaceOf(body!));
        if (body!["template"] is { } template) CheckTemplate(template);
        if (body["policy"] is { } policy) CheckPolicy(policy);
        if (body["retention"] is { } retention) CheckRetention(retention);
        if (body["priority"] is { } priority) CheckPriority(priority);
        if (id.Kind == Kind.Role) CheckIndexRights(body);
        CheckPatterns(definition);
        foreach (var (path, value) in JsonTree.Leaves(body)) CheckSecret(path, value);

        return file.IsRefused ? null : definition;
    }

    /// <inheritdoc cref="Read"/>
    public Definition? ReadUser(string name, JsonNode? body)
    {
        RefusePassword(name, body);
        if (!CheckFields(body, $"user {name}", UserFields)) return null;

        CheckUser(name, body!);
        var account = AccountOf(name, body!);
        if (account.Roles.Count == 0)
            file.Refuse(body, $"user {name} has no rights", "add application, read, append or roles");
        if (file.IsRefused) return null;

        return new(new(Kind.User, name), DeclaredUsers.Body(account), file.PlaceOf(body!))
        {
            Account = account,
            InitialPassword = body!["initial_password"]?.ToString().Split(':')[1],
        };
    }

    private void RefusePassword(string name, JsonNode? body)
    {
        if (body is not JsonObject map || !map.Remove("password", out var password)) return;

        file.Refuse(
            password, "a password must not be in a file", $"delete it, or write initial_password: ssm:secrets/{name}");
    }

    private void CheckUser(string name, JsonNode body)
    {
        var application = body["application"];
        var nameRule = application is null ? Account.NameProblem(name) : Account.ApplicationNameProblem(name);
        if (nameRule is not null) file.Refuse(body, $"{name} cannot be a user's name", $"use {nameRule}");

        if (application is not null && ($"{application}" != "true" || body["read"] is not null))
        {
            file.Refuse(
                application, "application must be true, and does not go with read", "give further rights with roles");
        }

        var reference = body["initial_password"];
        if (reference is not null && !PasswordReference().IsMatch($"{reference}"))
            file.Refuse(reference, "initial_password is not a reference to SSM", $"write ssm:secrets/{name}");
    }

    private Account AccountOf(string name, JsonNode body)
    {
        var account = BaseAccount(name, body);
        if (body["append"] is { } append) account = AsShipper(account, append);

        account = account with { Key = KeyChoiceOf(body[DeclaredUsers.KeyField]) };
        if (body["rights"] is { } rights) account = WithRights(account, rights);

        var roles = account.Roles.Union(JsonTree.Texts(body["roles"]));
        return account with { Roles = [.. roles], Declared = true };
    }

    private static Account BaseAccount(string name, JsonNode body)
    {
        if (body["application"] is not null) return Account.Application(name);
        if (body["read"] is JsonArray { Count: > 0 } read) return Account.Reader(name, JsonTree.Texts(read));
        return new Account(name, []);
    }

    private Account AsShipper(Account account, JsonNode append)
    {
        if (account.OwnRole is not null)
            file.Refuse(append, "append does not go with application or read", "give further rights with roles");

        var indices = JsonTree.Texts(append).ToList();
        return indices.Count > 0 ? Account.Shipper(account.Name, indices) : account;
    }

    private KeyChoice KeyChoiceOf(JsonNode? word)
    {
        if (word is null) return KeyChoice.None;

        // The message does not repeat the value, because somebody may have pasted a key.
        var choice = KeyChoice.Parse($"{word}");
        if (choice is null)
            file.Refuse(word, "api_key only says whether Quorum makes a key", $"write {KeyChoice.Choices}");

        return choice ?? KeyChoice.None;
    }

    private Account WithRights(Account account, JsonNode word)
    {
        if (!account.KeepsItsRights)
        {
            file.Refuse(word, "rights is only for an application", "delete it, or add application: true");
            return account;
        }

        var rights = ApplicationRole.Parse($"{word}");
        if (rights is not null) return account.WithRights(rights.Value);

        file.Refuse(word, $"{word} is no kind of rights", $"write {ApplicationRole.Choices}");
        return account;
    }

    private void CheckName(Id id, JsonNode? body)
    {
        var isTemplate = id.Kind == Kind.Template || id.Kind == Kind.Component;
        if (id.Name.StartsWith('.'))
            file.Refuse(body, "names that begin with a dot are Elasticsearch's own", "choose another name");
        else if (!Name().IsMatch(id.Name))
            file.Refuse(body, $"{id} has no valid name", "use up to 100 letters, digits and . _ - @");
        else if (isTemplate && id.Name.Any(char.IsUpper))
            file.Refuse(body, "a template's name must be in lower case", $"name it {id.Name.ToLowerInvariant()}");

        if (id.IsQuorums) file.Refuse(body, "names that begin with quorum are reserved", "choose another name");
    }

    private void CheckRetention(JsonNode retention)
    {
        if (CheckFields(retention, "retention", "expire_after min_count max_count"))
            CheckTime(retention["expire_after"]);
    }

    private void CheckPriority(JsonNode priority)
    {
        if (!ulong.TryParse($"{priority}", out _))
            file.Refuse(priority, "priority is not a whole number from 0", "write one such as 200");
    }

    private void CheckIndexRights(JsonNode role)
    {
        foreach (var rights in role["indices"]?.AsArray() ?? [])
            CheckFields(rights, "an entry of indices", IndexRightsFields);
    }

    private void CheckPatterns(Definition definition)
    {
        if (!definition.Matches("quorum-")) return;

        var patterns = definition.Body["index_patterns"];
        file.Refuse(patterns, "the pattern also matches the indices quorum-*, which prove a roll", "narrow it");
    }

    private void CheckSecret(string path, JsonNode? value)
    {
        if (IsReference(value))
        {
            file.Refuse(value, $"{path} {WouldBeShown}", "delete it");
            return;
        }

        // Inside a list, such as a pipeline's processors, these names are fields of documents or keys of a table.
        var isInList = path.Contains('[');
        var hasSecretName = path.Split('.')[^1] is "password" or "secret_key" or "api_key";
        if (value is JsonValue && hasSecretName && !isInList)
            file.Refuse(value, $"{path} is a secret", "delete it; Elasticsearch would store and show it as plain text");
    }

    private void CheckTemplate(JsonNode template)
    {
        if (!CheckFields(template, "template", TemplateFields)) return;

        foreach (var (path, value) in JsonTree.Leaves(template["mappings"]))
        {
            var isFieldType = path.Split('.') is [.., "properties" or "fields", _, "type"];
            if (!isFieldType) continue;

            var meant = Array.Find(CommonTypes, type => Spelling.Distance(type, $"{value}") == 1);
            if (meant is not null) file.Refuse(value, $"{value} is no field type", $"did you mean {meant}?");
        }
    }

    private void CheckPolicy(JsonNode policy)
    {
        if (!CheckFields(policy, "policy", "phases{}! _meta{} deprecated")) return;
        if (!CheckFields(policy["phases"], "phases", string.Join(' ', Actions.Keys))) return;

        foreach (var (name, phase) in policy["phases"]!.AsObject())
        {
            if (!CheckFields(phase, $"the phase {name}", "min_age actions{}!")) continue;

            CheckTime(phase!["min_age"]);
            CheckFields(phase["actions"], $"the phase {name}", Actions[name]);
        }
    }

    private void CheckTime(JsonNode? value)
    {
        if (value is not null && !Time().IsMatch($"{value}"))
            file.Refuse(value, $"{value} is no time span", "write one such as 30d");
    }

    /// <summary>Refuses each field of an object that is unknown, has the wrong type or is missing.</summary>
    /// <returns>Whether nothing was refused.</returns>
    private bool CheckFields(JsonNode? node, string what, string fields)
    {
        var forms = fields.Split(' ').ToDictionary(form => form.TrimEnd('{', '}', '[', ']', '!'));
        Remedy takes = $"it takes {Words.List(forms.Keys)}";
        if (node is not JsonObject map)
        {
            file.Refuse(node, $"{what} is not an object", takes);
            return false;
        }

        var isValid = true;
        foreach (var (name, value) in map)
        {
            if (!forms.TryGetValue(name, out var form))
                Refuse(value ?? map, $"{name} is unknown in {what}", takes);
            else if (form.Contains('{') && value is not JsonObject)
                Refuse(value ?? map, $"{name} is not an object", "write { … }");
            else if (form.Contains('[') && value is not JsonArray)
                Refuse(value ?? map, $"{name} is not a list", "write [ … ]");
        }

        foreach (var (name, form) in forms)
        {
            var isRequired = form.EndsWith('!');
            if (isRequired && map[name] is null) Refuse(map, $"{what} has no {name}", "add it");
        }

        return isValid;

        void Refuse(JsonNode at, string problem, Remedy remedy)
        {
            file.Refuse(at, problem, remedy);
            isValid = false;
        }
    }

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._@-]{0,99}\z")]
    private static partial Regex Name();

    [GeneratedRegex(@"\Assm:secrets(/[A-Za-z0-9._-]+)+\z")]
    private static partial Regex PasswordReference();

    [GeneratedRegex(@"\A(0|[0-9]+ ?(d|h|m|s|ms|micros|nanos))\z")]
    private static partial Regex Time();
}
