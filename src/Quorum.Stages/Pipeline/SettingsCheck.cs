using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>
/// Checks what only the stages know how to read (infrastructure options, names of rules and versions), before the first of them runs.
/// </summary>
public static class SettingsCheck
{
    public static IEnumerable<InputProblem> Problems(QuorumSettings settings)
    {
        var problems = new List<InputProblem>();
        try
        {
            InfraSettings.From(settings, ProvisionOptions.Parse(settings.InfraOptions));
        }
        catch (InputException wrong)
        {
            problems.AddRange(wrong.Problems);
        }
        problems.AddRange(SkippableRules.Problems(settings));
        var known = settings.KnownVersions.Names;
        var names = $"names of known problems: {string.Join(", ", known)}";
        return problems.Concat(settings.AllowVersions.Except(known).Select(name => new InputProblem("AllowVersions", name, names)));
    }
}
