using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.Logins;

/// <summary>The kind of an account. Each value has the name of the target that manages it.</summary>
internal enum AccountKind { Application, Reader, Shipper, Monitoring }

internal enum LoginAction { Create, Rotate, Retire, Remove }

/// <summary>The validated parameters of the targets Application, Reader, Shipper and Monitoring.</summary>
/// <param name="Name">The account's name, or null to list all accounts.</param>
/// <param name="Indices">The indices that a reader may read, or that a shipper may append to.</param>
internal sealed partial record AccountRequest(
    AccountKind Kind, string? Name, LoginAction Action, IReadOnlyList<string> Indices)
{
    /// <summary>
    /// The requested permissions. If null, an existing application keeps its permissions, and a new application gets the level
    /// <c>narrow</c>, which does not allow rollover.
    /// </summary>
    internal ApplicationRights? Permissions { get; init; }

    /// <summary>If null, the login keeps its current API key setting.</summary>
    internal ApiKeySetting? KeySetting { get; init; }

    /// <exception cref="InputException">Some values are invalid. The exception lists all of them.</exception>
    public static AccountRequest Read(
        AccountKind kind, string? name, string? action, string? indices = null, string? permissions = null, string? key = null)
    {
        var problems = new List<InputProblem>();

        var onlyLists = (name ?? action ?? indices ?? permissions ?? key) is null;
        if (!onlyLists) CheckName(kind, name ?? "", problems);

        var chosenAction = ReadAction(action, problems);

        // Indices, permissions and an API key can be specified only with the action Create.
        var actionConflict = chosenAction == LoginAction.Create ? null : $"omit this option when you use --login-action {action}";
        var patterns = ReadIndices(kind, indices, actionConflict, problems);
        var chosenPermissions = ReadPermissions(permissions, actionConflict, problems);
        var chosenKey = ReadKey(key, actionConflict, problems);

        if (problems.Count > 0) throw new InputException(problems);
        return new(kind, name, chosenAction, patterns) { Permissions = chosenPermissions, KeySetting = chosenKey };
    }

    private static void CheckName(AccountKind kind, string name, List<InputProblem> problems)
    {
        var isApplication = kind == AccountKind.Application;
        var expected = isApplication ? Account.ApplicationNameProblem(name) : Account.NameProblem(name);
        if (expected is not null) problems.Add(new($"{kind}Name", name, $"expected {expected}"));
    }

    private static LoginAction ReadAction(string? action, List<InputProblem> problems)
    {
        var chosen = LoginAction.Create;
        if (action is null) return chosen;

        var isKnown = action.All(char.IsAsciiLetter) && Enum.TryParse(action, ignoreCase: true, out chosen);
        if (!isKnown) problems.Add(new(nameof(LoginAction), action, "expected create, rotate, retire or remove"));
        return chosen;
    }

    private static string[] ReadIndices(
        AccountKind kind, string? indices, string? actionConflict, List<InputProblem> problems)
    {
        if (indices is null) return [];

        var parameter = $"{kind}Indices";
        string[] patterns = [.. TypedText.SplitList(indices)];
        foreach (var pattern in patterns.Where(pattern => !IndexPattern().IsMatch(pattern)))
            problems.Add(new(parameter, pattern, "expected an index's name or a pattern in lower case, e.g. shop-*"));

        if (actionConflict is not null) problems.Add(new(parameter, indices, actionConflict));
        return patterns;
    }

    private static ApplicationRights? ReadPermissions(string? permissions, string? actionConflict, List<InputProblem> problems)
    {
        if (permissions is null) return null;

        var chosen = ApplicationRole.Parse(permissions);
        if (chosen is null) problems.Add(new(nameof(ApplicationRights), permissions, $"expected {ApplicationRole.ChoicesText}"));
        else if (actionConflict is not null) problems.Add(new(nameof(ApplicationRights), permissions, actionConflict));
        return chosen;
    }

    private static ApiKeySetting? ReadKey(string? key, string? actionConflict, List<InputProblem> problems)
    {
        if (key is null) return null;

        // The message does not repeat an invalid value, because the user may have pasted a real API key.
        var chosen = ApiKeySetting.Parse(key);
        if (chosen is null) problems.Add(new("LoginKey", InputProblem.Secret, $"expected {ApiKeySetting.ChoicesText}"));
        else if (actionConflict is not null) problems.Add(new("LoginKey", key, actionConflict));
        return chosen;
    }

    /// <inheritdoc cref="Command"/>
    internal Advice AdviceTo(LoginAction action) =>
        action == LoginAction.Create ? CommandWithName : CommandWithName.With("--login-action", $"{action}".ToLowerInvariant());

    /// <summary>
    /// The command with all its options. It is safe to print: <c>--login-key</c> is only true, false or a lifetime such as 90d.
    /// </summary>
    internal Advice FullCommand
    {
        get
        {
            var command = AdviceTo(Action);
            var indices = JoinedNames.Join(Indices);
            if (indices.Length > 0) command = command.With($"--{Kind}-indices".ToLowerInvariant(), indices);
            if (Permissions is { } permissions) command = command.With("--application-rights", ApplicationRole.ToText(permissions));
            return KeySetting is null ? command : command.With("--login-key", KeySetting);
        }
    }

    private Advice CommandWithName => Advice.To($"{Kind}").With($"--{Kind}-name".ToLowerInvariant(), Name?.ToLowerInvariant());

    [GeneratedRegex("""^(?![-_+])[^\p{Lu}\p{C}\p{Pi}\p{Pf}\u2010-\u2015\s\\/"<>|,#:]{1,255}\z""")]
    private static partial Regex IndexPattern();
}
