using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Git;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Bootstrap;

/// <summary>Asks GitHub for the ids of the repository whose workflows will get the deploy role.</summary>
internal static partial class GitHubRepository
{
    /// <returns>The value for <c>gitHubRepository</c>, or an empty string after a warning.</returns>
    public static string Of(QuorumSettings settings, IOutput output)
    {
        if (settings.Infra.GitHubRepository != "") return settings.Infra.GitHubRepository;

        // Left to itself, gh would choose the upstream of a fork. Without the right to push, origin is somebody else's repository too.
        var origin = GitHubUrl().Match(GitProgram.Read(settings.Root, "config", "remote.origin.url") ?? "");
        if (origin.Success && Ask($"repos/{origin.Groups["name"]}", output) is { } found && (bool?)found["permissions"]?["push"] == true)
            return $"{found["owner"]?["login"]}@{found["owner"]?["id"]}/{found["name"]}@{found["id"]}";

        output.Say(
            "Warning: gitHubRepository stays unset, so GitHub cannot deploy. It needs a remote origin on github.com that you may push to, "
                + $"and a login with {ShellCommand.Of("gh auth login")}. To add it, run Bootstrap again before the first Deploy.");
        return "";
    }

    /// <returns>Null if gh is not installed, or if it fails. Its reason is then shown.</returns>
    private static JsonNode? Ask(string path, IOutput output)
    {
        var start = new ProcessStartInfo("gh", ["api", path, "--hostname", "github.com"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // These variables would make gh colour its JSON.
        (start.Environment["CLICOLOR_FORCE"], start.Environment["GH_FORCE_TTY"]) = (null, null);
        try
        {
            var gh = Process.RunAndCaptureText(start);
            if (gh.ExitStatus.ExitCode == 0) return JsonNode.Parse(gh.StandardOutput);

            if (gh.StandardError.Trim() is [_, ..] reason) output.Say(reason);
            return null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    [GeneratedRegex(@"^(\w+://)?([^@/]+@)?(ssh\.)?github\.com(:\d+/|[:/])(?<name>[\w-]+/[\w.-]+?)(\.git)?/?\z")]
    private static partial Regex GitHubUrl();
}
