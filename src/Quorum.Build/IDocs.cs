using Quorum.Base.Input.Settings;
using Quorum.Build.Engine;
using Quorum.Features.Documentation;
using Quorum.Foundation;

namespace Quorum.Build;

/// <summary>
/// The <c>Docs</c> target, which shows the manual offline. Every build that uses Quorum's targets includes it, because Quorum's messages
/// refer to pages of the manual.
/// </summary>
public interface IDocs : IStage
{
    [Parameter("Docs: the page to show, which you can also type directly after Docs; by default, all pages are listed")]
    [Follows(nameof(Docs))]
    sealed string? DocsPage => TryGetValue(() => DocsPage);

    Target Docs => _ => _
        .Description("Lists the pages of the documentation, or shows one, e.g. ./build.sh Docs runbooks")
        .Executes(() => Print(RootDirectory, DocsPage));

    /// <summary>
    /// Returns whether Docs is the only requested target. If so, Docs runs before the settings are validated, because a user with invalid
    /// settings needs the documentation most.
    /// </summary>
    internal static bool IsOnlyTarget(BuildInput input) =>
        input.Items(BuildShape.Target) is [nameof(Docs)]
        && !input.IsOn(nameof(Help))
        && !input.IsOn(nameof(Plan))
        && !UnreadOptions.Of(input, plan: []).Any()
        && input.Problems.All(problem => problem.Place != InputPlace.CommandLine);

    internal static void Print(string root, string? page)
    {
        DataOutput.Writer.Write(Manual.Of(root, typeof(IDocs).Assembly).Show(page, DataOutput.Stdout.Profile.Width));
    }
}
