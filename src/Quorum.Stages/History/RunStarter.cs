using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Running;

namespace Quorum.History;

/// <summary>Determines whether a user chose the commit to deploy, or a push triggered the deployment.</summary>
internal static class RunStarter
{
    /// <summary>
    /// Returns true if the run is on a workstation, or if a user set the workflow input <c>commit</c>. A run started by another workflow
    /// also has that input, so it counts only if its input <c>chosen-by-person</c> is true.
    /// </summary>
    /// <param name="variable">Reads an environment variable.</param>
    public static bool IsAPersonsChoice(Func<string, string?> variable)
    {
        if (variable("GITHUB_ACTIONS") != "true") return true;

        var file = variable("GITHUB_EVENT_PATH");
        var started = File.Exists(file) ? RecordStore.Parse<JsonObject>(File.ReadAllText(file), JsonFormats.Strict) : null;
        if (started?["inputs"] is not JsonObject inputs || $"{inputs["commit"]}" == "") return false;

        var isBot = variable("GITHUB_ACTOR")?.EndsWith("[bot]", StringComparison.Ordinal) == true;
        return !isBot || $"{inputs["chosen-by-person"]}" == "true";
    }
}
