using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Applications;

/// <summary>Named as its target.</summary>
public enum AccountKind { Application, Reader, Shipper }

public enum LoginAction { Create, Rotate, Retire, Remove }

/// <summary>The checked parameters of the targets Application, Reader and Shipper.</summary>
/// <param name="Name">Null lists the accounts.</param>
/// <param name="Indices">What a reader may read, or a shipper may append to.</param>
public sealed partial record AccountRequest(AccountKind Kind, string? Name, LoginAction Action, IReadOnlyList<string> Indices)
{
    /// <summary>Null leaves an application the rights that it has, and gives a new one the narrow ones.</summary>
    internal ApplicationRights? Rights { get; init; }

    /// <summary>Null leaves a login with or without an API key, as it is.</summary>
    internal KeyChoice? Key { get; init; }

    /// <exception cref="InputException">With every wrong value.</exception>
    public static AccountRequest Read(AccountKind kind, string? name, string? action, string? indices = null) =>
        Read(kind, name, action, indices, rights: null);

    /// <exception cref="InputException">With every wrong value.</exception>
    internal static AccountRequest Read(AccountKind kind, string? name, string? action, string? indices, string? rights, string? key = null)
    {
        var problems = new List<InputProblem>();
        var right = kind == AccountKind.Application ? Account.ApplicationNameProblem(name ?? "") : Account.NameProblem(name ?? "");
        if ((name ?? action ?? indices ?? rights ?? key) is not null && right is not null)
            problems.Add(new($"{kind}Name", name ?? "", $"expected {right}"));

        var chosen = LoginAction.Create;
        if (action is not null && !(action.All(char.IsAsciiLetter) && Enum.TryParse(action, ignoreCase: true, out chosen)))
            problems.Add(new(nameof(LoginAction), action, "expected create, rotate, retire or remove"));

        string[] patterns = indices is null ? [] : [.. TypedText.Items(indices)];
        problems.AddRange(patterns.Where(pattern => !IndexPattern().IsMatch(pattern))
            .Select(pattern => new InputProblem(
                $"{kind}Indices", pattern, "expected an index's name or a pattern in lower case, e.g. shop-*")));
        if (indices is not null && chosen != LoginAction.Create)
            problems.Add(new($"{kind}Indices", indices, $"leave it out with --login-action {action}"));

        var chosenRights = ApplicationRole.Parse(rights);
        if (rights is not null && chosenRights is null)
            problems.Add(new(nameof(ApplicationRights), rights, $"expected {ApplicationRole.Choices}"));
        else if (rights is not null && chosen != LoginAction.Create)
            problems.Add(new(nameof(ApplicationRights), rights, $"leave it out with --login-action {action}"));

        // A wrong value is not repeated: somebody may have pasted a key.
        var chosenKey = KeyChoice.Parse(key);
        if (key is not null && chosenKey is null) problems.Add(new("LoginKey", InputProblem.Secret, $"expected {KeyChoice.Choices}"));
        else if (key is not null && chosen != LoginAction.Create)
            problems.Add(new("LoginKey", key, $"leave it out with --login-action {action}"));

        if (problems.Count > 0) throw new InputException(problems);
        return new(kind, name, chosen, patterns) { Rights = chosenRights, Key = chosenKey };
    }

    /// <summary>The command that does something else with the same account.</summary>
    public string Command(LoginAction action) => AdviceTo(action).ToString();

    /// <inheritdoc cref="Command"/>
    internal Advice AdviceTo(LoginAction action) =>
        action == LoginAction.Create ? Named : Named.With("--login-action", $"{action}".ToLowerInvariant());

    private Advice Named => Advice.To($"{Kind}").With($"--{Kind}-name".ToLowerInvariant(), Name?.ToLowerInvariant());

    [GeneratedRegex("""^(?![-_+])[^\p{Lu}\p{C}\s\\/"<>|,#:]{1,255}\z""")]
    private static partial Regex IndexPattern();
}
