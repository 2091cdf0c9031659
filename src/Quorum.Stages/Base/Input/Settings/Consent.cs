using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>
/// The user's approval of risky actions, given with <c>--confirm</c> and <c>--allow</c>. A value of <c>--confirm</c> from a parameters
/// file never reaches a command.
/// </summary>
internal sealed class Consent(QuorumSettings settings)
{
    private const int HashLength = 6;

    private IReadOnlyList<string> Names => settings.Provision.Allow;

    /// <summary>A warning if a parameters file has an Allow list.</summary>
    public IEnumerable<string> StoredConsentWarnings => Names.Count > 0 && settings.Origin?.AllowListFile is { } file
        ?
        [
            $"{file} sets --allow {string.Join('+', Names)} for every run, which can approve a destructive action by accident. "
                + "Remove it from the file, and pass it on the command line when you need it",
        ]
        : [];

    /// <summary>A warning for each value of <c>--allow</c> that no safety check has needed so far in this run.</summary>
    public IEnumerable<string> UnusedWarnings => settings.Origin is { } origin
        ? Names.Except(origin.UsedConsent).Select(name =>
            $"nothing in this run needed --allow {name}: no safety check asked for that approval. Check its spelling, or leave it out")
        : [];

    /// <summary>The current command, with <c>--confirm</c> and the cluster's name added.</summary>
    public Advice CommandWithConfirm => Advice.Rerun.With("--confirm", settings.ClusterName);

    /// <summary>Returns a name for <c>--allow</c> that approves only one change, which the given texts identify.</summary>
    public static string NameOf(string prefix, params IEnumerable<string> change) => $"{prefix}-{ShortHash.Of(change)[..HashLength]}";

    /// <param name="confirmation">The value of <c>--confirm</c>, or the user's reply to a prompt.</param>
    public bool Confirms(string? confirmation) => confirmation == settings.ClusterName;

    /// <summary>
    /// Returns whether the user passed <c>--allow NAME</c>. Call this only when the run needs that approval, because the call suppresses
    /// the warning about an unneeded <c>--allow</c>.
    /// </summary>
    public bool Allows(string? name)
    {
        if (name is null || !Names.Contains(name)) return false;

        settings.Origin?.UsedConsent.Add(name);
        return true;
    }

    /// <summary>
    /// Returns whether the user passed <c>--allow NAME</c> for this particular run. A value in a parameters file does not count, because it
    /// would approve the risky action in every future run too.
    /// </summary>
    public bool AllowsThisRun(string? name) => settings.Origin?.AllowListFile is null && Allows(name);

    /// <summary>
    /// Returns a suggested command that passes these names to <c>--allow</c>. The option replaces any Allow list in a parameters file, so
    /// the command includes that list's names too.
    /// </summary>
    public Advice CommandWithAllow(IEnumerable<string> names, Advice? command = null) =>
        (command ?? Advice.Rerun).With("--allow", JoinedNames.Join(settings.Origin?.AllowListFile is null ? names : Names.Union(names)));

    /// <summary>Works like <see cref="CommandWithAllow"/>, and keeps the names that this run was given.</summary>
    public Advice CommandAlsoAllowing(IEnumerable<string> names, Advice? command = null) => CommandWithAllow(Names.Union(names), command);
}
