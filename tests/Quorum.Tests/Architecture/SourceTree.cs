using System.Text.RegularExpressions;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Architecture;

/// <summary>A type declaration that was found in a source file.</summary>
/// <param name="Folder">The file's folder relative to the project, e.g. <c>Images</c>; empty for the project's root.</param>
internal sealed record DeclaredType(string Namespace, string Name, string Folder, bool IsPublic)
{
    public string FullName => $"{Namespace}.{Name}";
}

/// <summary>Finds each type's folder from the path of its source file, regardless of the type's namespace.</summary>
internal static partial class SourceTree
{
    public static string RootNamespaceOf(string project) => project == "Quorum.Stages" ? "Quorum" : project;

    /// <param name="project">A folder below src or simulator, e.g. <c>Quorum.Stages</c>.</param>
    public static IReadOnlyList<DeclaredType> TypesOf(string project)
    {
        var root = Path.Combine(Repository.Root, "src", project);
        if (!Directory.Exists(root)) root = Path.Combine(Repository.Root, "simulator", project);

        var types = new List<DeclaredType>();
        foreach (var file in Directory.EnumerateFiles(root, "*.cs", SearchOption.AllDirectories))
        {
            var folders = Path.GetRelativePath(root, file).Split(Path.DirectorySeparatorChar)[..^1];
            if (folders is ["bin" or "obj", ..]) continue;

            var text = File.ReadAllText(file);
            var namespaceName = Namespace().Match(text).Groups["name"].Value;
            foreach (Match type in Declaration().Matches(text))
                types.Add(new(namespaceName, type.Groups["name"].Value, string.Join('/', folders), type.Groups["public"].Success));
        }

        return types;
    }

    [GeneratedRegex(@"^namespace (?<name>[\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    // The pattern skips nested types, because only a top-level declaration starts in the first column.
    [GeneratedRegex(
        @"^(?:(?<public>public)|internal) (?:[a-z]+ )*?"
            + @"(?:record struct|class|record|struct|enum|interface|delegate [^(]+) (?<name>[A-Z]\w*)",
        RegexOptions.Multiline)]
    private static partial Regex Declaration();
}
