using System.Text.Json;
using Build.Tests.BadInput;

namespace Build.Tests.Documents;

/// <summary>What people look things up in: approved by a person, and up to date.</summary>
public sealed class ApprovedTests
{
    [Fact]
    public async Task Help_NamesAndDescribesEveryTargetAndParameter()
    {
        await using var copy = new RepositoryCopy();
        var help = await copy.RunWithAsync(null, ["--help", "all"]);
        Assert.True(help.ExitCode == 0, help.All);
        Assert.Contains("Deploy (default)", help.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("<no description>", help.Output, StringComparison.Ordinal);
        Assert.All(
            BuildSchema.Targets.Concat(BuildSchema.Parameters.Keys.Select(name => $"--{Kebab(name)}")),
            name => Assert.Contains(name, help.Output));
    }

    /// <summary>Completion and editors read it, so it is tracked. Any run writes it; this switch does nothing else.</summary>
    [Fact]
    public async Task Schema_IsWhatTheBuildSays()
    {
        await using var copy = new RepositoryCopy();
        File.Delete(copy.At(".nuke/build.schema.json"));
        var run = await copy.RunWithAsync(null, ["--shell-completion"]);
        Assert.True(run.ExitCode == 0, run.All);
        Match(".nuke/build.schema.json", await File.ReadAllTextAsync(copy.At(".nuke/build.schema.json")));
    }

    /// <summary>The engine's own --plan opens a browser.</summary>
    [Fact]
    public async Task PlanSwitch_ListsThePipelineInItsOrderAndRunsNothing()
    {
        await using var copy = new RepositoryCopy();
        var run = await copy.RunWithAsync(null, ["--plan"]);
        Assert.True(run.ExitCode == 0 && run.Error.Length == 0, run.All);
        Assert.Equal(
            ["1. LocalUp", "2. BuildImage", "3. PushToEcr", "4. ProvisionInfra", "5. RollService", "6. SmokeTestCluster", "7. Deploy"],
            run.Lines.Where(line => line.Contains(". ", StringComparison.Ordinal))
                .Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[..2])));
        Assert.Null(copy.CloudPid);
    }

    [Fact]
    public void ParametersPage_IsWhatTheBuildSays()
    {
        var local = JsonSerializer.Deserialize<Dictionary<string, string>>(
            File.ReadAllText(Path.Combine(ProcessRun.Repository, ".nuke", "parameters.json")))!;
        var rows = BuildSchema.Parameters.OrderBy(parameter => parameter.Key, StringComparer.OrdinalIgnoreCase).Select(parameter =>
            $"| `--{Kebab(parameter.Key)}` | `{parameter.Key}` | {(local.TryGetValue(parameter.Key, out var value) ? $"`{value}`" : "")} | {parameter.Value} |\n");
        Match("docs/parameters.md", $"""
            # Parameters

            A value comes from the command line, the environment, the profile's file `.nuke/parameters.<profile>.json`, or `.nuke/parameters.json`, in this order. What is wrong is told all at once, before anything is changed. [input.md](input.md) has the forms that a value may take.

            | on the command line | in a file | local profile | what it is |
            | --- | --- | --- | --- |

            """.ReplaceLineEndings("\n") + string.Concat(rows));
    }

    /// <summary>With QUORUM_ACCEPT=1 the present text becomes the approved one, to be looked at and committed.</summary>
    private static void Match(string relative, string text)
    {
        var file = Path.Combine(ProcessRun.Repository, relative);
        if (Environment.GetEnvironmentVariable("QUORUM_ACCEPT") == "1") File.WriteAllText(file, text);
        var approved = File.ReadAllText(file).ReplaceLineEndings("\n");
        const string accept = "If the new text is right: QUORUM_ACCEPT=1 ./build.sh Test --test-project Build.Tests";
        Assert.True(approved == text, $"{relative}: new is '{text.Split('\n').Except(approved.Split('\n')).FirstOrDefault()}'. {accept}");
    }

    private static string Kebab(string name) =>
        string.Concat(name.Select((ch, i) => char.IsUpper(ch) && i > 0 ? $"-{char.ToLowerInvariant(ch)}" : $"{char.ToLowerInvariant(ch)}"));
}
