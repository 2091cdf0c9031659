using Quorum.Base.Input.Text;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Stack;

/// <summary>Plans and the embedded AWS run the team's code from <c>infra/</c> inside the build, so the build must include it.</summary>
internal static class TeamResources
{
    /// <exception cref="StageException">The folder has code for resources of the team's own, and the build lacks it.</exception>
    public static void RequireInTheBuild(string root)
    {
        var folder = Path.Combine(root, "infra");
        if (!Directory.Exists(folder) || InfraProgram.OwnResourcesOf(InfraProgram.TeamAssembly) is not []) return;

        var source = Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories).FirstOrDefault(DefinesResources);
        if (source is null) return;

        throw new StageException(
            $"The build does not reference infra/Infra.csproj, so it cannot see the resources of {Path.GetRelativePath(root, source)}.",
            $"add <ProjectReference Include=\"../infra/Infra.csproj\" /> to the build's project file, as in {Advice.Docs("extending")}");
    }

    private static bool DefinesResources(string file) =>
        TextFile.ReadAll(file).Split('\n').Any(line => line.Split("//")[0].Contains(nameof(IOwnResources), StringComparison.Ordinal));
}
