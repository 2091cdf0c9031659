using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using static Quorum.StandIns.Text;

namespace Quorum.StandIns;

/// <summary>
/// Declares the real package's public types that the stand-in does not implement, so that both cause the same name conflicts at compile
/// time. The types are empty static classes, which compile quickly and cannot be used by mistake.
/// </summary>
/// <param name="list">The real package's type names, with one line for each namespace: <c>Namespace: Name Generic`1 …</c></param>
internal sealed class TypeNamesWriter(string list)
{
    private static readonly Regex Declaration = new(@"namespace (?<space>[\w.]+)|public (\w+ )*(class|interface|struct) (?<name>\w+)");

    private readonly (string Space, string Name)[] _real =
    [
        .. from line in list.Split('\n')
           let words = line.Split([':', ' ', '\r'], StringSplitOptions.RemoveEmptyEntries)
           from name in words.Skip(1)
           select (words[0], name),
    ];

    /// <param name="written">The stand-in without its generated code.</param>
    /// <param name="generated">The code that was generated from the stand-in's schema.</param>
    public string Write(IAssemblySymbol written, IEnumerable<string> generated)
    {
        var declared = PublicTypes(written.GlobalNamespace).Concat(generated.SelectMany(PublicTypes)).ToList();
        return $"""
            {Lines(declared.Except(_real), type => $"#error The real package has no {type.Space}.{type.Name}: see type-names.txt.")}
            {Lines(_real.Except(declared).GroupBy(type => type.Space, type => type.Name), Namespace)}
            """;
    }

    private static string Namespace(IGrouping<string, string> names) => $$"""
        namespace {{names.Key}}
        {
            {{Lines(names, name => $"public static class {WithTypeParameters(name)};")}}
        }
        """;

    private static string WithTypeParameters(string name) => name.Split('`') is { Length: 2 } parts
        ? $"{parts[0]}<{string.Join(", ", Enumerable.Range(1, int.Parse(parts[1])).Select(number => $"T{number}"))}>"
        : name;

    private static IEnumerable<(string Space, string Name)> PublicTypes(INamespaceSymbol space) => space.GetTypeMembers()
        .Where(type => type.DeclaredAccessibility == Accessibility.Public)
        .Select(type => (space.ToDisplayString(), type.MetadataName))
        .Concat(space.GetNamespaceMembers().SelectMany(PublicTypes));

    private static IEnumerable<(string Space, string Name)> PublicTypes(string source)
    {
        var space = "";
        foreach (Match match in Declaration.Matches(source))
        {
            if (match.Groups["space"].Success) space = match.Groups["space"].Value;
            else yield return (space, match.Groups["name"].Value);
        }
    }
}
