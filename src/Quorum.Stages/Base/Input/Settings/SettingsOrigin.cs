using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>Records where a run's settings came from. All copies of the settings share one instance.</summary>
/// <param name="read">Turns an input into settings.</param>
internal sealed class SettingsOrigin(BuildInput input, Func<BuildInput, QuorumSettings> read)
{
    /// <summary>The values of <c>--allow</c> that a safety check has needed so far in this run.</summary>
    public HashSet<string> UsedConsent { get; } = [];

    /// <summary>
    /// The parameters file that this run's <c>--allow</c> list comes from, or null if the list is not from a file. The list is read from
    /// the Allow parameter or, if Allow is not set, from <c>allow=</c> in InfraOptions.
    /// </summary>
    public InputPlace? AllowListFile => input.Text("Allow") is [_, ..]
        ? FileOf(input.Of("Allow").First())
        : FileOf(input.Of(InfraOptions.Parameter).FirstOrDefault(options => HasKey(options, "allow")));

    /// <summary>Returns the value that the files give a parameter, whatever the run's options and variables say.</summary>
    public string? TextInFiles(string parameter) => input.FileValues.FirstOrDefault(value => value.Parameter.Name == parameter)?.Text;

    /// <summary>Returns where a parameter's effective value is set, or null.</summary>
    public InputPlace? PlaceOf(string parameter) => input.Of(parameter).FirstOrDefault()?.Place;

    /// <summary>Returns whether any source sets this key of InfraOptions, even if only to its default.</summary>
    public bool SetsOption(string key) => input.Of(InfraOptions.Parameter).Any(options => HasKey(options, key));

    /// <summary>Returns the settings as the run's input gave them, before any command adjusted them.</summary>
    public QuorumSettings AsGiven() => read(input);

    /// <summary>
    /// Returns the settings that the same command line produces with different parameters files, or null if those files are invalid.
    /// </summary>
    /// <param name="readFile">Returns a file's text by its full path, or null.</param>
    /// <param name="ignoresOverrides">Whether to ignore options and variables that change the cluster's configuration. Those that only
    /// select the cluster, such as its account and region, always apply.</param>
    public QuorumSettings? WithFiles(Func<string, string?> readFile, bool ignoresOverrides)
    {
        var shapeParameters = Setting.All
            .Where(setting => setting.Propagation == OptionPropagation.Configuration)
            .Select(setting => setting.Parameter);
        string[] onlyFromFiles = ignoresOverrides ? [.. shapeParameters, InfraOptions.Parameter] : [];
        try
        {
            return input.WithFiles?.Invoke(readFile, onlyFromFiles) is { Problems: [] } other ? read(other) : null;
        }
        catch (StageException)
        {
            return null;
        }
    }

    private static InputPlace? FileOf(GivenValue? value) => value?.Place is { IsFile: true } file ? file : null;

    private static bool HasKey(GivenValue options, string key) =>
        InfraOptions.Pairs(options.Text).Any(pair => pair.StartsWith($"{key}=", StringComparison.Ordinal) && pair != $"{key}=");
}
