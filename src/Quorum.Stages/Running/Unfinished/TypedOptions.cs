using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Running.Unfinished;

/// <summary>Turns a command and its settings back into the options that were typed, for the record.</summary>
internal static class TypedOptions
{
    /// <summary>A consent is given for one run. The root and a file to compare with belong to one machine.</summary>
    private static readonly string[] NeverKept = ["Confirm", "Root", "Since"];

    /// <summary>Returns the command's target with those of its options that were given.</summary>
    public static Advice Of(Command command)
    {
        var type = command.GetType();
        var names = type.GetConstructors().SelectMany(constructor => constructor.GetParameters())
            .Select(parameter => parameter.Name!)
            .Except(NeverKept);

        var advice = Advice.To(command.Name);
        foreach (var name in names)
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
    /// Returns the settings that say where this run goes. <c>--skip-rules</c> and <c>--allow</c> are not among them:
    /// the next person must judge for themselves whether a guard may be passed.
    /// </summary>
    public static IReadOnlyList<WorkOption> Of(QuorumSettings settings, Advice command)
    {
        var typed = Invocation.Current?.Shaping(command) ?? [];
        var options = typed
            .Where(option => command.Options.All(own => own.Name != option.Name))
            .Select(option => new WorkOption(option.Name, option.Value))
            .ToList();

        var versions = string.Join('+', settings.AllowVersions);
        if (versions.Length > 0) options.Add(new("--allow-versions", versions));
        if (settings.ClientsRestarted) options.Add(new("--clients-restarted"));
        return options;
    }
}
