using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Input.Settings;

/// <summary>
/// What a person has agreed to with <c>--confirm</c> and <c>--allow</c>. Consent in a parameter file holds for every run. So it is
/// warned of, and only the guards of earlier releases take it.
/// </summary>
internal sealed class Consent(QuorumSettings settings)
{
    private IReadOnlyList<string> Names => settings.Provision.Allow;

    /// <summary>A warning for each consent that stands in a file.</summary>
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
                select $"{consent.File} gives {consent.Option} to every run. Take it out, and type it when you mean it";
        }
    }

    /// <summary>A warning for each name of <c>--allow</c> that no guard has needed so far.</summary>
    public IEnumerable<string> Unused => settings.Origin is { } origin
        ? Names.Except(origin.UsedConsent).Select(name => $"nothing in this run needed --allow {name}. Check its spelling, or leave it out")
        : [];

    /// <summary>This run again, with the cluster's name.</summary>
    public Advice Confirming => Advice.Again.With("--confirm", settings.ClusterName);

    /// <param name="given">The value of <c>--confirm</c>, or what a person has answered.</param>
    public bool Confirms(string? given) => given == settings.ClusterName;

    /// <summary>Like <see cref="Confirms"/>, but a parameter file does not count.</summary>
    public bool ConfirmsThisRun(string? given) => Confirms(given) && settings.Origin?.FileOf("Confirm") is null;

    /// <summary>Ask only when the run needs the name, because it then counts as used.</summary>
    public bool Allows(string? name)
    {
        if (name is null || !Names.Contains(name)) return false;

        settings.Origin?.UsedConsent.Add(name);
        return true;
    }

    /// <summary>Like <see cref="Allows"/>, but a parameter file does not count.</summary>
    public bool AllowsThisRun(string? name) => settings.Origin?.FileOfAllow is null && Allows(name);

    /// <summary>Returns the command with these names too. It repeats the present ones, because <c>--allow</c> replaces a file's.</summary>
    public Advice Allowing(IEnumerable<string> names, Advice? command = null) =>
        (command ?? Advice.Again).With("--allow", string.Join('+', settings.Origin?.FileOfAllow is null ? names : Names.Union(names)));
}
