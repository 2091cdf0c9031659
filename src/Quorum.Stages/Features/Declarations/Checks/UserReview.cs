using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Features.Logins;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Validates an entry of <c>users.yml</c>, and converts it to an account.</summary>
internal sealed partial class UserReview(SourceFile file, FieldCheck fields)
{
    private const string Fields =
        "application rights read:names append:names monitoring:switch roles:names api_key initial_password own_password:switch "
        + "program:switch";

    /// <returns>Null when the file is refused.</returns>
    public Definition? Read(JsonObject users, string name)
    {
        if (users[name] is not { } body)
        {
            file.Refuse(file.PlaceOfEmpty(users, name), $"user {name} has no value", "indent its fields below it, or delete the line");
            return null;
        }

        RefusePassword(name, body);
        file.ReadLinesAsItems(body, "read", "append", "roles");
        if (!fields.Check(body, $"user {name}", Fields)) return null;

        CheckUser(name, body);
        var account = AccountOf(name, body);
        if (account.Roles.Count == 0)
            file.Refuse(body, $"user {name} has no permissions", "add one of the fields application, read, append, monitoring or roles");
        if (file.IsRefused) return null;

        return new(new(Kind.User, name), DeclaredUsers.Body(account), file.LocationOf(body))
        {
            Account = account,
            InitialPasswordParameter = body["initial_password"]?.ToString().Split(':')[1],
        };
    }

    private void RefusePassword(string name, JsonNode? body)
    {
        if (body is not JsonObject map || !map.Remove("password", out var password)) return;

        file.Refuse(
            password,
            "a password must not be in a file",
            $"delete it, or write initial_password: ssm:secrets/{name} to read the password from SSM");
    }

    private void CheckUser(string name, JsonNode body)
    {
        var application = body["application"];
        var nameRule = application is null ? Account.NameProblem(name) : Account.ApplicationNameProblem(name);
        if (nameRule is not null) file.Refuse(body, $"{name} cannot be a user's name", $"use {nameRule}");

        if (application is not null && (!IsOn(application) || body["read"] is not null))
        {
            file.Refuse(
                application,
                "the field \"application\" accepts only the value true, and cannot be combined with the field \"read\"",
                "for an application, write application: true and use \"roles\" instead of \"read\"; "
                + "for any other user, delete \"application\"");
        }

        // Refuse a field without a value. If an empty api_key counted as omitted, Deploy would invalidate a key that is in use.
        foreach (var (field, _) in body.AsObject().Where(entry => entry.Value is null))
        {
            var values = field == DeclaredUsers.ApiKeyField ? ApiKeySetting.ChoicesText : "a value, or delete the line";
            file.Refuse(file.PlaceOfEmpty(body, field), $"{field} of the user {name} has no value", $"write {values}");
        }

        foreach (var (field, list) in body.AsObject().Where(entry => entry.Value is JsonArray items && items.Contains(null)))
            file.Refuse(file.PlaceOfEmpty(list!), $"an item under \"{field}\" has no value", "write a value, or delete the item");

        var reference = body["initial_password"];
        if (reference is not null && !PasswordReference().IsMatch($"{reference}"))
            file.Refuse(reference, "initial_password is not a reference to SSM", $"write ssm:secrets/{name}");
    }

    private Account AccountOf(string name, JsonNode body)
    {
        var account = BaseAccount(name, body);
        if (body["append"] is { } append) account = AsShipper(account, append);
        if (IsOn(body["monitoring"])) account = AsMonitoring(account, body);
        account = account with { IsMarkedAsProgram = IsOn(body[DeclaredUsers.ProgramField]) };
        if (IsOn(body[DeclaredUsers.OwnPasswordField])) account = WithOwnPassword(account, body);

        account = account with { KeySetting = ApiKeySettingOf(body[DeclaredUsers.ApiKeyField]) };
        if (body["rights"] is { } permissions) account = WithPermissions(account, permissions);

        var roles = account.Roles.Union(JsonTree.Texts(body["roles"]));
        return account with { Roles = [.. roles], Declared = true };
    }

    private static bool IsOn(JsonNode? value) => TypedText.ParseBoolean($"{value}") == true;

    private Account BaseAccount(string name, JsonNode body)
    {
        if (body["application"] is not null) return Account.Application(name);

        var indices = Patterns(body["read"]);
        return indices.Count > 0 ? Account.Reader(name, indices) : new Account(name, []);
    }

    private Account AsShipper(Account account, JsonNode append)
    {
        if (account.OwnRole is not null)
        {
            file.Refuse(
                append,
                "the field append cannot be combined with the field application or read",
                "keep only one of these fields, and grant further permissions with the field roles");
        }

        var indices = Patterns(append);
        return indices.Count > 0 ? Account.Shipper(account.Name, indices) : account;
    }

    private Account AsMonitoring(Account account, JsonNode body)
    {
        if (account.OwnRole is not null)
        {
            file.Refuse(
                body,
                "the field monitoring cannot be combined with the field application, read or append",
                "keep only one of these fields, and grant further permissions with the field roles");
        }

        return Account.Monitoring(account.Name);
    }

    private Account WithOwnPassword(Account account, JsonNode body)
    {
        if (!account.IsPerson)
            file.Refuse(
                body,
                "own_password is only for a person, but the field application, append, monitoring or program makes this user a program's",
                "delete own_password; a program reads its password from SSM");

        return account with { OwnsPassword = true };
    }

    private ApiKeySetting ApiKeySettingOf(JsonNode? value)
    {
        if (value is null) return ApiKeySetting.None;

        // The message does not repeat the value, because somebody may have pasted a key.
        var choice = ApiKeySetting.Parse($"{value}");
        if (choice is null)
            file.Refuse(
                value,
                "api_key has an invalid value (Quorum generates the key, so you cannot supply one)",
                $"write {ApiKeySetting.ChoicesText}");

        return choice ?? ApiKeySetting.None;
    }

    private Account WithPermissions(Account account, JsonNode value)
    {
        if (!account.KeepsItsPermissions)
        {
            file.Refuse(value, "the field \"rights\" is only for an application", "delete the field, or add application: true");
            return account;
        }

        var permissions = ApplicationRole.Parse($"{value}");
        if (permissions is not null) return account.WithPermissions(permissions.Value);

        file.Refuse(value, $"{value} is not a valid value for the field \"rights\"", $"set the field to {ApplicationRole.ChoicesText}");
        return account;
    }

    /// <summary>Splits the list items into index patterns, as the Reader command does with its argument, and checks each pattern.</summary>
    private List<string> Patterns(JsonNode? list)
    {
        if (list is JsonArray items && items.Any(item => item is not (null or JsonValue)))
            file.Refuse(list, "an item under \"read\" or \"append\" is not an index name", "write names or patterns, such as shop-*");

        var patterns = JsonTree.Texts(list).SelectMany(Split).ToList();
        file.RefuseEach(list, RolePattern.ProblemWith, patterns);
        return patterns;
    }

    // An index's name can have neither a comma nor a space.
    private static string[] Split(string item) =>
        RolePattern.IsRegex(item) ? [item] : item.Split([',', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    [GeneratedRegex(@"\Assm:secrets(/[A-Za-z0-9._-]+)+\z")]
    private static partial Regex PasswordReference();
}
