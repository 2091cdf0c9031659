using Quorum.Features.Images.Config;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Fit;

/// <summary>Checks that the image contains the files that analyzers refer to. Creating an index fails if such a file is missing.</summary>
internal static class AnalysisFiles
{
    private const string Config = "config/", Home = "/usr/share/elasticsearch/";

    public static IEnumerable<Incompatibility> FindMissing(Definition template, PlannedCluster cluster)
    {
        var settings = NewIndex.SettingsOf(template)
            .Where(setting => setting.Name.StartsWith("index.analysis.", StringComparison.Ordinal))
            .ToList();

        return from setting in settings
               from path in PathsIn(setting, settings)
               where !ImageContains(cluster.Image, path)
               select MissingFileProblem(setting, path, cluster.Image);
    }

    /// <returns>Paths relative to Elasticsearch's home folder. A folder's path ends with a slash.</returns>
    private static IEnumerable<string> PathsIn(SourcedSetting setting, List<SourcedSetting> all)
    {
        var parts = setting.Name.Split('.');
        if (parts is not [_, _, _, _, .., var option] || setting.Value.Length == 0) return [];

        if (option.EndsWith("_path", StringComparison.Ordinal) || option == "user_dictionary")
            return [RelativeToHome(setting.Value)];

        // The ICU tokenizer takes pairs of a writing system's code and a rule file, such as Latn:rules.rbbi.
        if (option == "rule_files") return setting.Value.Split(',').Select(pair => RelativeToHome(pair.Split(':')[^1]));

        var typeSetting = $"{setting.Name[..^option.Length]}type";
        var isHunspell = all.Exists(other => other.Name == typeSetting && other.Value == "hunspell");
        return isHunspell && option is "locale" or "language" or "lang" ? [$"{Config}hunspell/{setting.Value}/"] : [];
    }

    private static string RelativeToHome(string configuredPath)
    {
        var path = configuredPath.Trim();
        if (path.StartsWith(Home, StringComparison.Ordinal)) path = path[Home.Length..];
        else if (!path.StartsWith('/')) path = Config + path;

        var parts = path.Split('/').Where((part, position) => position == 0 || part is not ("" or "."));
        return string.Join('/', parts);
    }

    private static bool ImageContains(NodeImage image, string path) => path.EndsWith('/')
        ? image.Files.Any(file => file.StartsWith(path, StringComparison.Ordinal))
        : image.Files.Contains(path);

    private static Incompatibility MissingFileProblem(SourcedSetting setting, string path, NodeImage image)
    {
        Remedy remedy = path.StartsWith(Config, StringComparison.Ordinal)
            ? $"correct the name, or add images/elasticsearch/{path}"
            : "put the file below images/elasticsearch/config, and write its path relative to that folder";

        if (image.IsFileListComplete)
            return new(setting.Source, $"the image lacks {path}, which {setting.Name} refers to", remedy, IsRefused: true);

        var problem = $"{setting.Name} refers to {path}, which is not copied into the image from images/elasticsearch";
        return new(setting.Source, problem, $"ignore this if the base image or the Dockerfile provides the file; otherwise {remedy}");
    }
}
