using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Input.Settings;

/// <summary>
/// The confirmations that the user gave with <c>--confirm</c> and <c>--allow</c>. A confirmation in a parameters file would apply to every
/// run, so it causes a warning. Older safety checks still accept it for compatibility, but newer checks ignore it.
/// </summary>
internal sealed class Consent(QuorumSettings settings)
{
    private IReadOnlyList<string> Names => settings.Provision.Allow;

    /// <summary>A warning for each confirmation that is stored in a parameters file.</summary>
    public IEnumerable<string> InFiles
    {
        get
        {
            if (settings.Origin is not { } origin) return [];

            (string Option, InputPlace? File)[] given =
            [
                ("--confirm", origin.FileOf("Confirm")),
                ("--delete-data", origin.FileOf("DeleteData")),
                ($"--allow {string.Join('+', Names)}", Names.Count == 0 ? null : origin.FileOfAllow),
            ];
            return
                from consent in given
                where consent.File is not null
                select $"{consent.File} sets {consent.Option} for every run. "
                    + "Remove it from the file, and pass it on the command line when you need it";
        }
    }

    /// <summary>A warning for each value of <c>--allow</c> that no safety check has needed so far in this run.</summary>
    public IEnumerable<string> Unused => settings.Origin is { } origin
        ? Names.Except(origin.UsedConsent).Select(name => $"nothing in this run needed --allow {name}. Check its spelling, or leave it out")
        : [];

    /// <summary>The current command, with <c>--confirm</c> and the cluster's name added.</summary>
    public Advice Confirming => Advice.Again.With("--confirm", settings.ClusterName);

    /// <param name="given">The value of <c>--confirm</c>, or the user's reply to a prompt.</param>
    public bool Confirms(string? given) => given == settings.ClusterName;

    /// <summary>Works like <see cref="Confirms"/>, but ignores a confirmation that is stored in a parameters file.</summary>
    public bool ConfirmsThisRun(string? given) => Confirms(given) && settings.Origin?.FileOf("Confirm") is null;

    /// <summary>
    /// Returns whether <c>--allow</c> lists the name. Call this only when the run needs the permission, because it marks the name as used.
    /// </summary>
    public bool Allows(string? name)
    {
        if (name is null || !Names.Contains(name)) return false;

        settings.Origin?.UsedConsent.Add(name);
        return true;
    }

    /// <summary>Works like <see cref="Allows"/>, but ignores names that are stored in a parameters file.</summary>
    public bool AllowsThisRun(string? name) => settings.Origin?.FileOfAllow is null && Allows(name);

    /// <summary>
    /// Returns the command with the given names added to <c>--allow</c>. Names from a parameters file are repeated, because the command
    /// line overrides the file.
    /// </summary>
    public Advice Allowing(IEnumerable<string> names, Advice? command = null) =>
        (command ?? Advice.Again).With("--allow", string.Join('+', settings.Origin?.FileOfAllow is null ? names : Names.Union(names)));
}
