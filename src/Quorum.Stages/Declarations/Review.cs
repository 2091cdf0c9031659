using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Declarations;

/// <summary>Finds what is wrong with a definition, as far as that can be told without a cluster.</summary>
internal sealed partial class Review(SourceFile file)
{
    public const string WouldBeShown = "refers to a secret, which Elasticsearch would store and show as plain text";

    private const string Common = "version _meta{} deprecated";

    // A field's name is followed by {} for an object or [] for a list, and by ! when it is required.
    private static readonly Dictionary<Kind, string> Bodies = new()
    {
        [Kind.Ilm] = "policy{}!",
        [Kind.Pipeline] = $"processors[]! on_failure[] description field_access_pattern {Common}",
        [Kind.Component] = $"template{{}}! {Common}",
        [Kind.Template] = "index_patterns! template{} composed_of priority data_stream{} allow_auto_create "
            + $"ignore_missing_component_templates {Common}",
        [Kind.Slm] = "name! schedule! repository! config{} retention{} unhealthy_if_no_snapshot_within",
        [Kind.Role] = "cluster[] indices[] applications[] run_as global{} metadata{} description remote_indices[] remote_cluster[]",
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
    private static readonly string[] CommonTypes = ["keyword", "text", "integer", "long", "double", "float", "boolean", "date", "nested"];

    public static bool IsReference(JsonNode? value) =>
        value is JsonValue && $"{value}".StartsWith("ssm:", StringComparison.Ordinal) && $"{value}".Contains('/');

    /// <returns>Null when the file is refused.</returns>
    public Definition? Read(Id id, JsonNode? body)
    {
        if (id.Name.StartsWith('.')) file.Refuse(body, "names that begin with a dot are Elasticsearch's own", "choose another name");
        else if (!Name().IsMatch(id.Name)) file.Refuse(body, $"{id} has no valid name", "use up to 100 letters, digits and . _ - @");
        else if ((id.Kind == Kind.Template || id.Kind == Kind.Component) && id.Name.Any(char.IsUpper))
            file.Refuse(body, "a template's name must be in lower case", $"name it {id.Name.ToLowerInvariant()}");
        if (id.IsQuorums) file.Refuse(body, "names that begin with quorum are reserved", "choose another name");
        if (!Has(body, $"{id}", Bodies[id.Kind])) return null;
        var definition = new Definition(id, body!, file.PlaceOf(body!));
        if (body!["template"] is { } template) CheckTemplate(template);
        if (body["policy"] is { } policy) CheckPolicy(policy);
        if (body["retention"] is { } kept && Has(kept, "retention", "expire_after min_count max_count")) CheckTime(kept["expire_after"]);
        if (body["priority"] is { } priority && !ulong.TryParse($"{priority}", out _))
            file.Refuse(priority, "priority is not a whole number from 0", "write one such as 200");
        if (id.Kind == Kind.Role)
            foreach (var rights in body["indices"]?.AsArray() ?? [])
                Has(rights, "an entry of indices", "names! privileges! field_security{} query allow_restricted_indices");
        if (definition.Matches("quorum-"))
            file.Refuse(body["index_patterns"], "the pattern also matches the indices quorum-*, which prove a roll", "narrow it");
        foreach (var (path, value) in JsonTree.Leaves(body)) CheckSecret(path, value);
        return file.IsRefused ? null : definition;
    }

    /// <inheritdoc cref="Read"/>
    public Definition? ReadUser(string name, JsonNode? body)
    {
        if (body is JsonObject map && map.Remove("password", out var password))
            file.Refuse(password, "a password must not be in a file", $"delete it, or write initial_password: ssm:secrets/{name}");
        if (!Has(body, $"user {name}", "application rights read[] append[] roles[] api_key initial_password")) return null;
        var (application, read, reference) = (body!["application"], body["read"], body["initial_password"]);
        if ((application is null ? Account.NameProblem(name) : Account.ApplicationNameProblem(name)) is { } right)
            file.Refuse(body, $"{name} cannot be a user's name", $"use {right}");
        if (application is not null && ($"{application}" != "true" || read is not null))
            file.Refuse(application, "application must be true, and does not go with read", "give further rights with roles");
        if (reference is not null && !PasswordReference().IsMatch($"{reference}"))
            file.Refuse(reference, "initial_password is not a reference to SSM", $"write ssm:secrets/{name}");
        var account = application is not null ? Account.Application(name)
            : read is JsonArray { Count: > 0 } ? Account.Reader(name, JsonTree.Texts(read))
            : new Account(name, []);
        if (body["append"] is { } append) account = AsShipper(account, append);
        account = account with { Key = KeyChoiceOf(body[DeclaredUsers.KeyField]) };
        if (body["rights"] is { } rights) account = WithRights(account, rights);
        account = account with { Roles = [.. account.Roles.Union(JsonTree.Texts(body["roles"]))], Declared = true };
        if (account.Roles.Count == 0) file.Refuse(body, $"user {name} has no rights", "add application, read, append or roles");
        if (file.IsRefused) return null;
        return new(new(Kind.User, name), DeclaredUsers.Body(account), file.PlaceOf(body))
        {
            Account = account,
            InitialPassword = reference?.ToString().Split(':')[1],
        };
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

        // The value is not repeated: somebody may have pasted a key.
        var choice = KeyChoice.Parse($"{word}");
        if (choice is null) file.Refuse(word, "api_key only says whether Quorum makes a key", $"write {KeyChoice.Choices}");
        return choice ?? KeyChoice.None;
    }

    private Account WithRights(Account account, JsonNode word)
    {
        var rights = ApplicationRole.Parse($"{word}");
        if (!account.KeepsItsRights) file.Refuse(word, "rights is only for an application", "delete it, or add application: true");
        else if (rights is null) file.Refuse(word, $"{word} is no kind of rights", $"write {ApplicationRole.Choices}");
        else return account.WithRights(rights.Value);
        return account;
    }

    private void CheckSecret(string path, JsonNode? value)
    {
        if (IsReference(value)) file.Refuse(value, $"{path} {WouldBeShown}", "delete it");
        // In a processor, such a name is a field of the documents or a key of a table.
        else if (value is JsonValue && !path.Contains('[') && path.Split('.')[^1] is "password" or "secret_key" or "api_key")
            file.Refuse(value, $"{path} is a secret", "delete it; Elasticsearch would store and show it as plain text");
    }

    private void CheckTemplate(JsonNode template)
    {
        if (!Has(template, "template", "settings{} mappings{} aliases{} lifecycle{} data_stream_options{}")) return;
        foreach (var (path, value) in JsonTree.Leaves(template["mappings"]))
            if (path.Split('.') is [.., "properties" or "fields", _, "type"]
                && Array.Find(CommonTypes, type => Spelling.Distance(type, $"{value}") == 1) is { } meant)
                file.Refuse(value, $"{value} is no field type", $"did you mean {meant}?");
    }

    private void CheckPolicy(JsonNode policy)
    {
        if (!Has(policy, "policy", "phases{}! _meta{} deprecated") || !Has(policy["phases"], "phases", string.Join(' ', Actions.Keys)))
            return;
        foreach (var (name, phase) in policy["phases"]!.AsObject())
        {
            if (!Has(phase, $"the phase {name}", "min_age actions{}!")) continue;
            CheckTime(phase!["min_age"]);
            Has(phase["actions"], $"the phase {name}", Actions[name]);
        }
    }

    private void CheckTime(JsonNode? value)
    {
        if (value is not null && !Time().IsMatch($"{value}")) file.Refuse(value, $"{value} is no time span", "write one such as 30d");
    }

    private bool Has(JsonNode? node, string what, string fields)
    {
        var forms = fields.Split(' ').ToDictionary(form => form.TrimEnd('{', '}', '[', ']', '!'));
        var takes = $"it takes {string.Join(", ", forms.Keys)}";
        if (node is not JsonObject map) return Refuse(node, $"{what} is not an object", takes);
        var right = true;
        foreach (var (name, value) in map)
        {
            if (!forms.TryGetValue(name, out var form)) right = Refuse(value ?? map, $"{name} is unknown in {what}", takes);
            else if (form.Contains('{') && value is not JsonObject) right = Refuse(value ?? map, $"{name} is not an object", "write { … }");
            else if (form.Contains('[') && value is not JsonArray) right = Refuse(value ?? map, $"{name} is not a list", "write [ … ]");
        }
        foreach (var (name, form) in forms)
            if (form.EndsWith('!') && map[name] is null) right = Refuse(map, $"{what} has no {name}", "add it");
        return right;

        bool Refuse(JsonNode? at, string problem, string remedy)
        {
            file.Refuse(at, problem, remedy);
            return false;
        }
    }

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._@-]{0,99}\z")]
    private static partial Regex Name();

    [GeneratedRegex(@"\Assm:secrets(/[A-Za-z0-9._-]+)+\z")]
    private static partial Regex PasswordReference();

    [GeneratedRegex(@"\A(0|[0-9]+ ?(d|h|m|s|ms|micros|nanos))\z")]
    private static partial Regex Time();
}
