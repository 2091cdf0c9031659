using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Git;
using Quorum.Features.Updates;

namespace Quorum.Workshop.Packing;

/// <summary>Fits the template, which deploys the branch main, to a repository whose default branch has another name.</summary>
internal static class TemplateBranch
{
    /// <summary>Names the branch in the workflow and the profiles of a folder that was just created from the template.</summary>
    /// <returns>The branch, or null if nothing was changed.</returns>
    public static string? Apply(string root)
    {
        var checkout = new Checkout(root);
        var isGitIgnored = Git.Run(root, "check-ignore", "--quiet", "build.sh") == 0;
        if (isGitIgnored || (checkout.DefaultBranch() ?? checkout.CurrentBranch()) is not ({ } branch and not "main")) return null;

        var workflow = Path.Combine(root, ".github", "workflows", "deploy.yml");
        var trigger = $"branches: [{JsonSerializer.Serialize(branch)}]";
        var text = File.ReadAllText(workflow).Replace(DefaultBranch.MainBranchTrigger, trigger, StringComparison.Ordinal);
        File.WriteAllText(workflow, text);
        foreach (var file in Directory.GetFiles(Path.Combine(root, ".nuke"), "parameters.*.json"))
        {
            var profile = JsonNode.Parse(File.ReadAllText(file))!;
            profile["InfraOptions"]!["gitHubBranch"] = branch;
            File.WriteAllText(file, $"{profile.ToString().ReplaceLineEndings("\n")}\n");
        }

        return branch;
    }
}
