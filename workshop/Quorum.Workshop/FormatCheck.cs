using Nuke.Common.Tooling;
using Nuke.Common.Tools.Git;
using Quorum.Foundation;

namespace Quorum.Workshop;

/// <summary><c>dotnet format</c> on new and changed files. Files that nobody has touched, or that only moved, stay as they are.</summary>
internal static class FormatCheck
{
    private const string Since = "4be3468";

    /// <exception cref="StageException">The clone lacks the commit to compare with.</exception>
    public static IReadOnlyList<string> ChangedFiles(string root)
    {
        try
        {
            return
            [
                .. Git($"diff --name-only --find-renames=100% --diff-filter=AM {Since} -- *.cs"),
                .. Git("ls-files --others --exclude-standard -- *.cs"),
            ];
        }
        catch (ProcessException error)
        {
            throw new StageException($"git cannot compare this clone with {Since}.", "git fetch --unshallow", error);
        }

        IEnumerable<string> Git(string command) => GitTasks.Git(command, root, logOutput: false, logInvocation: false)
            .Where(line => line.Type == OutputType.Std).Select(line => line.Text);
    }

    /// <exception cref="StageException">A file is not formatted; the message names each place.</exception>
    public static async Task RunAsync(string root, IReadOnlyList<string> files, bool fix)
    {
        string[] verify = fix ? [] : ["--verify-no-changes"];
        if (await DotNet.RunAsync(root, ["format", "Quorum.slnx", .. verify, "--include", .. files]) is (not 0, var output))
            throw new StageException($"dotnet format found:{Environment.NewLine}{output.Trim()}", "./build.sh TestFormat --fix");
    }
}
