using System.Globalization;
using Quorum.Foundation;

namespace Quorum.Settings;

/// <summary>Converts the build's parameters from text to settings and reports every wrong value.</summary>
public static class SettingsReader
{
    /// <param name="value">Returns a parameter's text by name; null when it is not set.</param>
    /// <param name="check">Finds what only others can know to be wrong.</param>
    /// <exception cref="InputException">At least one value is missing or wrong; the message has a line for each.</exception>
    public static QuorumSettings Read(
        string root, string profile, Func<string, string?> value, Func<QuorumSettings, IEnumerable<InputProblem>>? check = null)
    {
        var problems = new List<InputProblem>();
        var (version, image) = (Text("ElasticsearchVersion"), value("BaseImage") is { Length: > 0 } given ? given : null);
        var settings = new QuorumSettings
        {
            Root = root,
            Profile = profile,
            Cloud = Cloud(problems, value),
            AwsEndpoint = Uri.TryCreate(Environment.GetEnvironmentVariable("AWS_ENDPOINT_URL"), UriKind.Absolute, out var at) ? at : null,
            ClusterName = Text("ClusterName"),
            Region = Text("DeployRegion"),
            AccountId = Text("DeployAccount"),
            LocalPort = Number("LocalPort"),
            LocalRuntime = Text("LocalRuntime"),
            ZoneCount = Number("ZoneCount"),
            SlotsPerZone = Number("SlotsPerZone"),
            InstanceType = Text("SlotInstanceType"),
            VolumeSizeGiB = Number("VolumeSize"),
            VpcCidr = Text("VpcCidr"),
            RepositoryName = Text("RepositoryName"),
            ElasticsearchVersion = version,
            BaseImage = image ?? $"{QuorumSettings.OfficialImages}{version}",
            Platform = string.Join('+', Text("ImagePlatform").Split('+').Order(StringComparer.Ordinal)),
            Access = Text("ClusterAccess"),
            Security = value("ClusterSecurity") is { Length: > 0 } security ? security : "on",
            SkipRules = Names("SkipRules"),
            KnownVersions = KnownVersionsFile.OrBuiltIn(root),
            AllowVersions = Names("AllowVersions"),
            InfraOptions = value("InfraOptions") ?? "",
            WriteProbe = Flag("WriteProbe"),
        };
        // An unreadable value is reported once, not again as out of range.
        var unreadable = problems.Select(problem => problem.Parameter).ToHashSet();
        // An image that follows the version is wrong only when the version is.
        if (image is null) unreadable.Add("BaseImage");
        problems.AddRange(
            SettingsValidator.Problems(settings, value("NewRegion")).Where(problem => !unreadable.Contains(problem.Parameter)));
        var told = problems.Select(problem => problem.Parameter).ToHashSet();
        problems.AddRange((check?.Invoke(settings) ?? []).Where(problem => !told.Contains(problem.Parameter)));
        return problems.Count == 0 ? settings : throw new InputException(problems);

        string[] Names(string name) => TypedText.Items(value(name) ?? "");

        string Text(string name) => value(name) is { Length: > 0 } text ? text : Missing(name, "");

        T Missing<T>(string name, T substitute)
        {
            problems.Add(new(name, "", $"must be set: --{InputProblem.Kebab(name)}, the environment, or {ParameterFile.For(profile)}"));
            return substitute;
        }

        int Number(string name)
        {
            if (value(name) is not { Length: > 0 } text) return Missing(name, 0);
            if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)) return number;
            problems.Add(new(name, text, "a whole number in digits"));
            return 0;
        }

        bool Flag(string name)
        {
            if (value(name) is not { Length: > 0 } text) return Missing(name, false);
            if (bool.TryParse(text, out var flag)) return flag;
            problems.Add(new(name, text, "true or false"));
            return false;
        }
    }

    private static CloudKind Cloud(List<InputProblem> problems, Func<string, string?> value)
    {
        var text = value("Cloud") ?? "";
        if (Enum.TryParse<CloudKind>(text, ignoreCase: true, out var kind) && text.All(char.IsAsciiLetter)) return kind;
        problems.Add(new("Cloud", text, "local (the embedded AWS) or aws"));
        return CloudKind.Local;
    }
}
