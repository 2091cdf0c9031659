using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Running.Unfinished;

/// <summary>
/// Converts a command and its settings back into command-line options, which are stored so that the command can be resumed.
/// </summary>
internal static class CommandOptions
{
    /// <summary>The options that are never recorded. A confirmation is valid for only one run, and paths for only one machine.</summary>
    private static readonly string[] NeverRecorded = ["Confirm", "Root", "Since"];

    /// <summary>Returns the names of the options that the command reads.</summary>
    public static IEnumerable<string> NamesOf(Command command) =>
        command.GetType().GetConstructors().SelectMany(constructor => constructor.GetParameters()).Select(parameter => parameter.Name!);

    /// <summary>Returns the command's target with the options that the user specified.</summary>
    public static Advice Of(Command command)
    {
        var type = command.GetType();
        var advice = Advice.To(command.Name);
        foreach (var name in NamesOf(command).Except(NeverRecorded))
        {
            var option = $"--{InputProblem.Kebab(name)}";
            advice = type.GetProperty(name)?.GetValue(command) switch
            {
                true => advice.With(option),
                string value => advice.With(option, value),
                _ => advice,
            };
        }

        return advice;
    }

    /// <summary>
    /// Returns the options and variables to save, so that a resumed run makes the same change. <c>--skip-rules</c> and <c>--allow</c> are
    /// not saved, because whoever resumes the run must decide again whether to override a safety check.
    /// </summary>
    public static IReadOnlyList<WorkOption> Of(QuorumSettings settings, Advice command)
    {
        var options = RunOption.Join(Invocation.Current?.OptionsToRepeat(command) ?? [])
            .Where(option => command.Options.All(own => own.Name != option.Name))
            .Select(option => new WorkOption(option.Name, option.Value))
            .ToList();

        var versions = string.Join('+', settings.AllowVersions);
        if (versions.Length > 0) options.Add(new("--allow-versions", versions));
        if (settings.ClientsRestarted) options.Add(new("--clients-restarted"));
        return options;
    }
}
