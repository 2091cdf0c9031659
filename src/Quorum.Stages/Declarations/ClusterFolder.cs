using Quorum.Foundation;
using Quorum.Images.Config;
using Quorum.Rollout;

namespace Quorum.Declarations;

/// <summary>Reads <c>cluster/</c>. Asks no cluster.</summary>
internal static class ClusterFolder
{
    public const string Name = "cluster";

    /// <summary>Each has an entry in the cluster's settings.</summary>
    public const int MaxDefinitions = 500;

    /// <returns>In the order in which they are applied; none without the folder.</returns>
    /// <exception cref="StageException">Every problem, with file and line.</exception>
    public static IReadOnlyList<Definition> Read(string root, ElasticsearchVersion version)
    {
        var folder = Path.Combine(root, Name);
        if (!Directory.Exists(folder)) return [];
        var findings = new Findings(Name);
        var found = new Dictionary<Id, Definition>();
        var paths = Directory.EnumerateFiles(folder, "*", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 3 })
            .Where(file => Path.GetExtension(file).ToLowerInvariant() is ".json" or ".yml" or ".yaml")
            .Select(file => Path.GetRelativePath(folder, file).Replace('\\', '/'));
        foreach (var (index, path) in paths.Order(StringComparer.Ordinal).Index())
        {
            foreach (var definition in ReadFile(folder, path, version, findings))
                if (!found.TryAdd(definition.Id, definition))
                    findings.Refuse(path, null, $"{definition.Id} is also in {found[definition.Id].Place}", "keep one");
            if (index < MaxDefinitions && found.Count <= MaxDefinitions) continue;
            findings.Refuse(path, null, $"the folder has more than {MaxDefinitions} definitions", "declare fewer");
            break;
        }
        findings.Require();
        return [.. found.Values.OrderBy(definition => Array.IndexOf(Kind.InOrder, definition.Id.Kind))];
    }

    private static IEnumerable<Definition> ReadFile(string folder, string path, ElasticsearchVersion version, Findings findings)
    {
        var parts = Path.ChangeExtension(path, null).Split('/');
        if (Array.Find(Kind.InOrder, each => each.Folder == parts[0] && parts.Length == (each.IsOneFile ? 1 : 2)) is not { } kind)
        {
            var folders = string.Join(", ", Kind.InOrder.Where(each => !each.IsOneFile).Select(each => $"{each.Folder}/"));
            findings.Refuse(path, null, "nothing reads this file", $"use settings.json, users.yml, {folders}");
            return [];
        }
        if (ReadText(folder, path, findings) is not { } text) return [];
        var file = new SourceFile(text, findings);
        if (file.Read() is not { } body) return [];
        var review = new Review(file);
        if (kind == Kind.Setting) return new SettingReview(file, version).Read(body);
        return kind == Kind.User
            ? body.Select(user => review.ReadUser(user.Key, user.Value)).OfType<Definition>()
            : review.Read(new(kind, parts[1]), body) is { } definition ? [definition] : [];
    }

    private static TextFile? ReadText(string folder, string path, Findings findings)
    {
        try
        {
            using var reader = new BinaryReader(File.OpenRead(Path.Combine(folder, path)));
            return TextFile.Read(path, reader.ReadBytes(TextFile.MaxBytes + 1), findings);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            findings.Refuse(path, null, $"cannot be read ({error.Message})", "check its permissions, or where the link leads");
            return null;
        }
    }
}
