using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Running;

namespace Quorum.History;

/// <summary>Tells a person's choice of a commit from a push.</summary>
internal static class RunStarter
{
    /// <summary>
    /// Says whether the run is at a desk, or whether a person has given the workflow's input <c>commit</c>. A run that a workflow
    /// started also has that input, so it counts only if it says that it continues such a run.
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
