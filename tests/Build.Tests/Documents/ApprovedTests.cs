using System.Text.Json;
using System.Text.RegularExpressions;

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
        var rows = BuildSchema.Parameters.Where(parameter => !BuildSchema.OfTheWorkshop.Contains(parameter.Key))
            .OrderBy(parameter => parameter.Key, StringComparer.OrdinalIgnoreCase)
            .ToLookup(
                parameter => local.ContainsKey(parameter.Key),
                parameter => local.TryGetValue(parameter.Key, out var value)
                    ? $"| `--{Kebab(parameter.Key)}` | `{value}` | {parameter.Value} |"
                    : $"| `--{Kebab(parameter.Key)}` | {parameter.Value} |");
        Match("docs/reference/parameters.md", $"""
            # Parameters

            `--slots-per-zone` is `SlotsPerZone` in a file, and `SLOTS_PER_ZONE` in the environment. If a parameter is set in several
            places, the first of these applies: command line, environment, `.nuke/parameters.<profile>.json`, `.nuke/parameters.json`.
            See also [how input is read](input.md), and [Concepts](../getting-started/concepts.md)
            for profile, login, roll, bastion and smoke test.

            ## Preset in `.nuke/parameters.json`

            These values also apply on AWS, unless your profile overrides them.

            | parameter | preset value | what it is |
            | --- | --- | --- |
            {string.Join('\n', rows[true])}

            ## Others

            If a description begins with the names of [targets](targets.md), such as "Curl:", the parameter applies to those targets.

            | parameter | what it is |
            | --- | --- |
            {string.Join('\n', rows[false])}

            """.ReplaceLineEndings("\n"));
    }

    [Fact]
    public async Task TargetsPage_IsWhatTheBuildSays()
    {
        await using var copy = new RepositoryCopy();
        var help = (await copy.RunWithAsync(null, ["--help", "all"])).Output.ReplaceLineEndings("\n");
        var texts = Regex.Matches(help, @"(?m)^  ([A-Z]\w+).*\n    (\S.*)$").ToDictionary(row => row.Groups[1].Value, row => row.Groups[2]);
        var rows = BuildSchema.Targets.Order(StringComparer.Ordinal)
            .ToLookup(BuildSchema.OfTheWorkshop.Contains, target => $"| `{target}` | {texts[target]} |");
        Match("docs/reference/targets.md", $"""
            # Targets

            A target is a command of the build, such as `./build.sh Status`. Add `--help` to see [its parameters](parameters.md).
            [Concepts](../getting-started/concepts.md) explains slot, roll, login and embedded AWS.

            `Deploy` runs five stages: `BuildImage`, `PushToEcr`, `ProvisionInfra`, `RollService` and `SmokeTestCluster`.
            A stage also runs those that it depends on, so `RollService` can change the infrastructure too.

            | target | what it does |
            | --- | --- |
            {string.Join('\n', rows[false])}

            ## In Quorum's own repository

            | target | what it does |
            | --- | --- |
            {string.Join('\n', rows[true])}

            """.ReplaceLineEndings("\n"));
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
