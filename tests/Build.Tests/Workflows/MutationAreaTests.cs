using System.IO.Enumeration;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Build.Tests.Workflows;

/// <summary>A file or a test class that is renamed would drop out of mutation testing, and the weekly run would still pass.</summary>
public sealed class MutationAreaTests
{
    private static readonly string Folder = Path.Combine(ProcessRun.Repository, "tests", "mutation", "areas");

    public static TheoryData<string> Areas => [.. Names];

    private static IEnumerable<string> Names =>
        Directory.GetFiles(Folder, "*.json").Select(file => Path.GetFileNameWithoutExtension(file)).Order(StringComparer.Ordinal);

    [Fact]
    public void Workflow_EachWeek_RunsEveryArea()
    {
        var workflow = Yaml.Parse(File.ReadAllText(Path.Combine(ProcessRun.Repository, ".github", "workflows", "mutation.yml")));

        Assert.Equal(Names, workflow["jobs"]["mutate"]["strategy"]["matrix"]["area"].Items.Select(area => area.Text));
    }

    [Theory]
    [MemberData(nameof(Areas))]
    public void Patterns_OfAnArea_EachMatchAFile(string name)
    {
        var area = Read(name);
        var files = SourcesOf("src", area.Project).Select(file => file.Replace('\\', '/')).ToList();

        Assert.NotEmpty(area.Files);
        Assert.All(area.Files, pattern =>
            Assert.Contains(files, file => FileSystemName.MatchesSimpleExpression($"*/{pattern}", file, ignoreCase: false)));
    }

    [Theory]
    [MemberData(nameof(Areas))]
    public void Tests_OfAnArea_EachNameAClass(string name)
    {
        var area = Read(name);

        Assert.NotEmpty(area.Tests);
        foreach (var (project, classes) in area.Tests)
        {
            var files = SourcesOf("tests", project).ToLookup(Path.GetFileNameWithoutExtension);
            Assert.NotEmpty(classes);
            Assert.All(classes, test => Assert.Contains(files[test], file => Regex.IsMatch(File.ReadAllText(file), $@"class {test}\b")));
        }
    }

    private static Area Read(string name) =>
        JsonSerializer.Deserialize<Area>(File.ReadAllText(Path.Combine(Folder, $"{name}.json")), JsonSerializerOptions.Web)!;

    private static string[] SourcesOf(string folder, string project) =>
        Directory.GetFiles(Path.Combine(ProcessRun.Repository, folder, project), "*.cs", SearchOption.AllDirectories);

    private sealed record Area(string Project, string[] Files, Dictionary<string, string[]> Tests);
}
