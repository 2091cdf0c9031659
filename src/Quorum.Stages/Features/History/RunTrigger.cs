using System.Text.Json.Nodes;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>Determines whether a user chose the commit to deploy, or a push triggered the deployment.</summary>
internal static class RunTrigger
{
    /// <summary>
    /// Returns true if a person chose the commit to deploy, by running on a workstation or by entering the workflow input <c>commit</c>. If
    /// a bot started the workflow, the input <c>chosen-by-person</c> must also be true.
    /// </summary>
    /// <param name="readVariable">Reads an environment variable.</param>
    public static bool IsManual(Func<string, string?> readVariable)
    {
        if (readVariable("GITHUB_ACTIONS") != "true") return true;

        var file = readVariable("GITHUB_EVENT_PATH");
        var eventPayload = File.Exists(file) ? RecordStore.Parse<JsonObject>(File.ReadAllText(file), JsonFormats.Strict) : null;
        if (eventPayload?["inputs"] is not JsonObject inputs || $"{inputs["commit"]}" == "") return false;

        var isBot = readVariable("GITHUB_ACTOR")?.EndsWith("[bot]", StringComparison.Ordinal) == true;
        return !isBot || $"{inputs["chosen-by-person"]}" == "true";
    }
}
