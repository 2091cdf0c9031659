using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Spectre.Console;

namespace Quorum.Features.Verification;

/// <summary>Lists Verify's checks by group, with the next step below each failed check.</summary>
internal static class VerifyView
{
    private const int MarkWidth = 6;

    public static void Write(IAnsiConsole console, string title, VerifyResult result)
    {
        console.Say(title);
        foreach (var group in result.Checks.GroupBy(check => check.Group))
        {
            console.Say($"  {group.Key}");
            foreach (var check in group)
            {
                var mark = $"    {check.Mark,-MarkWidth} ";
                console.SayWithColour($"{mark}{check.Name}: {check.Evidence}", check.Mark, Colour(check.Verdict), indent: mark.Length);
                foreach (var step in check.Remedy.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                    console.Say($"{new string(' ', mark.Length)}→ {step}");
            }
        }
    }

    private static Color Colour(Verdict verdict) => verdict switch
    {
        Verdict.Pass => Color.Green,
        Verdict.Fail => Color.Red,
        _ => Color.Grey,
    };
}
