using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Input.Settings;

/// <summary>Where the settings of one run come from. Every copy of those settings shares it.</summary>
/// <param name="read">Turns an input into settings.</param>
internal sealed class SettingsOrigin(BuildInput input, Func<BuildInput, QuorumSettings> read)
{
    /// <summary>The names of <c>--allow</c> that a guard has needed so far.</summary>
    public HashSet<string> UsedConsent { get; } = [];

    /// <summary>Returns the file that gives a parameter its value, or null when the run itself has it.</summary>
    public InputPlace? FileOf(string parameter) => FileOf(input.Of(parameter).FirstOrDefault(value => value.Text.Length > 0));

    /// <summary>All names of <c>--allow</c> come from one source: the parameter, or else the strongest <c>allow=</c>.</summary>
    public InputPlace? FileOfAllow => input.Text("Allow") is [_, ..]
        ? FileOf("Allow")
        : FileOf(input.Of(InfraOptions.Parameter).FirstOrDefault(HasAllow));

    /// <summary>Returns the settings that the same command line gives with other parameter files, or null when those are refused.</summary>
    /// <param name="readFile">Returns a file's text by its full path, or null.</param>
    public QuorumSettings? WithFiles(Func<string, string?> readFile)
    {
        try
        {
            return input.WithFiles?.Invoke(readFile) is { Problems: [] } other ? read(other) : null;
        }
        catch (StageException)
        {
            return null;
        }
    }

    private static InputPlace? FileOf(GivenValue? value) => value?.Place is { IsFile: true } file ? file : null;

    private static bool HasAllow(GivenValue options) =>
        InfraOptions.Pairs(options.Text).Any(pair => pair.StartsWith("allow=", StringComparison.Ordinal));
}
