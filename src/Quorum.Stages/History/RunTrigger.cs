using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Running;

namespace Quorum.History;

/// <summary>Determines whether a user chose the commit to deploy, or a push triggered the deployment.</summary>
internal static class RunTrigger
{
    /// <summary>
    /// Returns true if a person chose the commit to deploy, by running on a workstation or by entering the workflow input <c>commit</c>. If
    /// a bot started the workflow, the input <c>chosen-by-person</c> must also be true.
    /// </summary>
    /// <param name="variable">Reads an environment variable.</param>
    public static bool IsManual(Func<string, string?> variable)
    {
        if (variable("GITHUB_ACTIONS") != "true") return true;

        var file = variable("GITHUB_EVENT_PATH");
        var started = File.Exists(file) ? RecordStore.Parse<JsonObject>(File.ReadAllText(file), JsonFormats.Strict) : null;
        if (started?["inputs"] is not JsonObject inputs || $"{inputs["commit"]}" == "") return false;

        var isBot = variable("GITHUB_ACTOR")?.EndsWith("[bot]", StringComparison.Ordinal) == true;
        return !isBot || $"{inputs["chosen-by-person"]}" == "true";
    }
}
