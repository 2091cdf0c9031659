using System.Text.Json.Nodes;

namespace Build.Tests.Workflows;

/// <summary>Simulates actions/checkout, including its repository, ref, fetch-depth and path inputs.</summary>
internal static class SimulatedCheckout
{
    /// <summary>The repository whose workflows the tests run.</summary>
    public const string OwnRepository = "octo/quorum";

    private const string Script = """
        git clone -q --shared --no-checkout "$1" .
        git checkout -q "$2" --
        if [ "$3" != 0 ] && oldest=$(git rev-parse -q --verify "HEAD~$(($3 - 1))"); then echo "$oldest" >.git/shallow; fi
        """;

    /// <summary>Returns the folder in which the simulated GitHub stores a repository.</summary>
    public static string BareRepositoryOf(string simulationRoot, string repository) => Path.Combine(simulationRoot, "github", repository);

    /// <returns>An error message, or an empty string on success.</returns>
    public static async Task<string> RunAsync(string simulationRoot, string workspace, JsonObject inputs)
    {
        var folder = Path.GetFullPath(Input("path", "."), workspace);
        if (!$"{folder}/".StartsWith($"{workspace}/", StringComparison.Ordinal)) return $"{folder} is outside the workspace";
        // Deleting the target folder also removes any earlier checkout in one of its subfolders.
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);
        string[] arguments =
        [
            "-ec",
            Script,
            "-",
            BareRepositoryOf(simulationRoot, Input("repository", OwnRepository)),
            Input("ref", "main"),
            Input("fetch-depth", "1"),
        ];
        var environment = new Dictionary<string, string?> { ["HOME"] = simulationRoot };
        var run = await ProcessRun.RunAsync(ProcessRun.Start("/bin/bash", folder, arguments, environment));
        return run.ExitCode == 0 ? "" : run.All;

        string Input(string name, string defaultValue) => inputs[name]?.ToString() is { Length: > 0 } value ? value : defaultValue;
    }
}
