using System.Text.Json.Nodes;

namespace Quorum.Testing;

// Helpers that let a scenario edit the files of its checkout.
internal sealed partial class Lab
{
    public const string ParameterFile = ".nuke/parameters.json", ConfigFile = "images/elasticsearch/config/elasticsearch.yml";

    public string Root => Copy.Root;

    public string ConfigPath => PathOf(ConfigFile);

    public static void CopyFolder(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy, overwrite: true);
        }
    }

    public string PathOf(string relative) => Copy.At(relative);

    /// <summary>Sets a parameter in a file.</summary>
    public void Set(string name, string value, string file = ParameterFile)
    {
        var parameters = JsonNode.Parse(File.ReadAllText(PathOf(file)))!;
        parameters[name] = value;
        File.WriteAllText(PathOf(file), parameters.ToJsonString());
    }

    /// <summary>Sets one of the infrastructure's options, and keeps the others.</summary>
    /// <param name="value">Null removes the option.</param>
    public void SetInfraOption(string key, string? value)
    {
        var currentOptions = $"{JsonNode.Parse(File.ReadAllText(PathOf(ParameterFile)))!["InfraOptions"]}";
        var others = currentOptions.Split(';', StringSplitOptions.RemoveEmptyEntries).Where(pair => pair.Split('=')[0] != key);
        Set("InfraOptions", string.Join(';', value is null ? others : others.Append($"{key}={value}")));
    }

    /// <summary>Applies the file edits that a documentation page shows. Edits to any profile are merged into the lab's profile.</summary>
    public void EditAsShownOn(Page page)
    {
        Assert.NotEmpty(page.Files);
        foreach (var (path, text) in page.Files)
        {
            if (!path.StartsWith(".nuke/parameters", StringComparison.Ordinal)) Copy.Write(path, text);
            else foreach (var (name, value) in JsonNode.Parse(text)!.AsObject()) Merge(name, value!);
        }

        void Merge(string name, JsonNode value)
        {
            if (name != "InfraOptions") Set(name, value is JsonObject ? value.ToJsonString() : $"{value}");
            else foreach (var (key, option) in value.AsObject()) SetInfraOption(key, $"{option}");
        }
    }

    /// <summary>Adds a line to <c>elasticsearch.yml</c>, replacing any existing line for the same setting.</summary>
    public void SetNodeSetting(string line)
    {
        RemoveNodeSetting(line.Split(':')[0]);
        File.AppendAllLines(ConfigPath, [line]);
    }

    public void RemoveNodeSetting(string setting) => File.WriteAllLines(
        ConfigPath, [.. File.ReadAllLines(ConfigPath).Where(line => !line.StartsWith($"{setting}:", StringComparison.Ordinal))]);

    /// <summary>Makes a harmless configuration change that causes the next deployment to restart every node.</summary>
    public void ConfigureRecovery(string speed) => SetNodeSetting($"indices.recovery.max_bytes_per_sec: {speed}");

    /// <summary>Adds a setting that prevents nodes from starting, and returns the previous configuration.</summary>
    public string BreakConfiguration()
    {
        var previousConfig = File.ReadAllText(ConfigPath);
        SetNodeSetting("no.such.setting: true");
        return previousConfig;
    }

    /// <summary>Searches the files written by Quorum and the embedded AWS, and returns the files that contain any of the texts.</summary>
    public IReadOnlyList<string> FilesWith(IReadOnlyList<string> texts) =>
    [
        .. new[] { Settings.ArtifactsFolder, PathOf(".nuke") }.Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
            // Skip the lock file: it is empty, and the embedded AWS holds it open exclusively.
            .Where(file => Path.GetFileName(file) != "lock")
            .Where(file => RepositoryCopy.Read(file) is var content && texts.Any(content.Contains)),
    ];
}
