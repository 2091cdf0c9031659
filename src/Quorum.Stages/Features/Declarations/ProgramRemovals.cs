using Quorum.Base.Input.Settings;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>
/// Keeps a program's login enabled unless the run has <c>--allow login-NAME</c>. A revert would not end the outage, because a login that
/// returns gets new credentials.
/// </summary>
internal sealed class ProgramRemovals(Consent consent)
{
    private List<string> _withheld = [];

    /// <summary>The failure for what the last call of <see cref="Withhold"/> left out, or null.</summary>
    public Problem? Undone => RefusalFor(_withheld, Advice.Deploy);

    /// <summary>An interrupted run may have disabled a login without invalidating its keys. Finishing that needs no consent.</summary>
    public static bool DisablesAProgram(Change change) =>
        change is { Verb: Verb.Disable, Stored: { IsDisabled: false } user } && !DeclaredUsers.AccountOf(user).IsPerson;

    /// <returns>Null if the run has the consent for each program that the cluster has and the files lack.</returns>
    public Problem? FindRefusal(IEnumerable<Account> stored, IReadOnlyList<Definition> declared, Advice command)
    {
        var programs = stored.Where(account => account is { Declared: true, IsPerson: false }).Select(account => account.Name);
        var removed = programs.Except(declared.Select(definition => definition.Account?.Name).OfType<string>());
        return RefusalFor([.. removed.Where(LacksConsent)], command);
    }

    /// <summary>
    /// Skips each removal that lacks its consent, and the removal of that program's roles. New programs wait too, because one may be the
    /// same program under a mistyped name, and correcting that should need no consent.
    /// </summary>
    public ChangeSet Withhold(ChangeSet set)
    {
        var removals = set.Changes.Where(change => DisablesAProgram(change) && LacksConsent(change.Id.Name)).ToList();
        _withheld = removals.ConvertAll(removal => removal.Id.Name);
        if (removals is []) return set;

        var neededIds = removals.SelectMany(removal => removal.Stored!.References.Append(removal.Id)).ToHashSet();
        var why = $"it waits for {OptionFor(_withheld)}";
        var changes = set.Changes.Select(change => Waits(change) ? change with { Verb = Verb.Skip, Why = why } : change);
        return set with { Changes = [.. changes] };

        bool Waits(Change change) => (change.Verb is Verb.Disable or Verb.Remove && neededIds.Contains(change.Id))
            || change is { Verb: Verb.Create, LastApplied: null, Wanted.Account.IsPerson: false };
    }

    private static string ConsentName(string login) => $"login-{login}";

    private static string OptionFor(List<string> logins) => $"--allow {string.Join('+', logins.Select(ConsentName))}";

    private bool LacksConsent(string login) => !consent.AllowsThisRun(ConsentName(login));

    private Problem? RefusalFor(List<string> logins, Advice command) => logins is []
        ? null
        : new(
            $"Disabling a program's login needs {OptionFor(logins)}: cluster/users.yml no longer has {Words.List(logins)}. "
                + "A revert would not end the outage, because a login that returns gets new credentials",
            $"if that is a mistake, put each entry back, then {command}\n"
                + $"to go ahead: {consent.CommandWithAllow(logins.Select(ConsentName), command)}");
}
