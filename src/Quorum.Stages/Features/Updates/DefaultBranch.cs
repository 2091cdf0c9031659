using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Git;

namespace Quorum.Features.Updates;

/// <summary>Fits the template, which deploys the branch main, to a repository whose default branch has another name.</summary>
internal static class DefaultBranch
{
    private const string MainBranchTrigger = "branches: [main]";

    /// <summary>Names the branch in the workflow and the profiles of a folder that was just created from the template.</summary>
    /// <returns>The branch, or null if nothing was changed.</returns>
    public static string? ApplyToTemplate(string root)
    {
        var checkout = new Checkout(root);
        var isGitIgnored = Git.Run(root, "check-ignore", "--quiet", "build.sh") == 0;
        if (isGitIgnored || (checkout.DefaultBranch() ?? checkout.CurrentBranch()) is not ({ } branch and not "main")) return null;

        var workflow = Path.Combine(root, ".github", "workflows", "deploy.yml");
        var trigger = $"branches: [{JsonSerializer.Serialize(branch)}]";
        File.WriteAllText(workflow, File.ReadAllText(workflow).Replace(MainBranchTrigger, trigger, StringComparison.Ordinal));
        foreach (var file in Directory.GetFiles(Path.Combine(root, ".nuke"), "parameters.*.json"))
        {
            var profile = JsonNode.Parse(File.ReadAllText(file))!;
            profile["InfraOptions"]!["gitHubBranch"] = branch;
            File.WriteAllText(file, $"{profile.ToString().ReplaceLineEndings("\n")}\n");
        }

        return branch;
    }

    /// <summary>Warns of a workflow that no push starts. Correcting it is left to the team, because pushes would then deploy.</summary>
    public static string? Warning(string root, string file, string workflow)
    {
        if (!workflow.Contains(MainBranchTrigger, StringComparison.Ordinal)) return null;

        var checkout = new Checkout(root);
        if (checkout.HasBranch("main") || checkout.DefaultBranch() is not ({ } branch and not "main")) return null;

        return $"{file} deploys pushes to main, but this repository's default branch is {branch}. "
            + $"Change 'branches:' in that file, and set gitHubBranch to {branch} in each profile's InfraOptions.";
    }
}
