using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Git;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.Bootstrap;

/// <summary>Asks GitHub for the ids of the repository whose workflows will get the deploy role.</summary>
internal static partial class GitHubRepository
{
    /// <returns>The value for <c>gitHubRepository</c>, or an empty string after a warning.</returns>
    public static string Of(QuorumSettings settings, List<Problem> warnings)
    {
        if (settings.Infra.GitHubRepository != "") return settings.Infra.GitHubRepository;

        // Left to itself, gh would choose the upstream of a fork. The URL is never shown, because it may hold a token.
        var url = GitProgram.Read(settings.Root, "config", "remote.origin.url");
        var origin = RepositoryUrl().Match(url ?? "");
        var (host, name) = (origin.Groups["host"].Value, origin.Groups["name"].Value);
        if (!origin.Success)
            return Unset(
                url is null ? "this folder has no remote origin" : "its remote origin is no repository on github.com",
                $"put the repository on GitHub ({Advice.Docs("your-repository")}), then run Bootstrap again");
        if (host is not ("github.com" or "ssh.github.com"))
            return Unset(
                $"the remote origin is on {host}, and not on github.com",
                $"if {host} is an ssh alias for github.com, set gitHubRepository to {name.Replace("/", "@OWNER-ID/")}@ID in InfraOptions, "
                    + $"with the ids from {ShellCommand.Of($"gh api repos/{name}").With("--jq", "[.owner.id,.id]")}\n"
                    + $"GitHub Enterprise Server and other hosts cannot deploy, so there you must deploy from your own machine");

        var (found, failure) = Ask($"repos/{name}");
        if (found is null)
            return Unset(
                $"gh could not read {name} ({failure})",
                $"log in with {ShellCommand.Of("gh auth login")}, then run Bootstrap again");

        // Without the right to push, origin is somebody else's repository.
        return (bool?)found["permissions"]?["push"] == true
            ? $"{found["owner"]?["login"]}@{found["owner"]?["id"]}/{found["name"]}@{found["id"]}"
            : Unset($"gh's user may not push to {name}", "point origin at your own repository, then run Bootstrap again");

        string Unset(string why, Remedy remedy)
        {
            warnings.Add(Problem.Warning($"GitHub cannot deploy unless gitHubRepository is set before the first Deploy: {why}", remedy));
            return "";
        }
    }

    /// <returns>GitHub's answer, or else why there is none.</returns>
    private static (JsonNode? Answer, string Failure) Ask(string path)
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
            var answer = gh.ExitStatus.ExitCode == 0 ? JsonNode.Parse(gh.StandardOutput) : null;
            return (answer, gh.StandardError.Trim().ReplaceLineEndings(" "));
        }
        catch (Win32Exception)
        {
            return (null, "it is not installed");
        }
    }

    [GeneratedRegex(@"^(\w+://)?([^@/]+@)?(?<host>\w[\w.-]*)(:\d+/|[:/])(?<name>[\w-]+/[\w.-]+?)(\.git)?/?\z")]
    private static partial Regex RepositoryUrl();
}
