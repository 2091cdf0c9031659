using System.Diagnostics;

namespace Quorum.Stories.Interruptions;

/// <summary>
/// Plays a seeded sample of what <c>Rehearse --interruptions all</c> plays. The law needs a process of its own.
/// </summary>
public sealed class InterruptionTests
{
    [Fact]
    public async Task EachChangingCommand_InterruptedAndFollowedAsPrinted_EndsAsWithoutTheInterruption()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the law changes volumes as a POSIX machine has them");

        var (exit, output) = await PlayAsync("sample");

        Assert.True(exit == 0, output);
        Assert.Matches(@"(?m)^[1-9]\d+ points played, 0 failed", output);
    }

    [Fact]
    public async Task Choice_UnknownSituation_IsRefusedWithTheKnownOnes()
    {
        var (exit, output) = await PlayAsync("rolback:7-after");

        Assert.Equal(2, exit);
        Assert.Matches("There is no situation rolback.* rollback, ", output);
    }

    private static async Task<(int Exit, string Output)> PlayAsync(string choice)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        var project = own.Parent!.Parent!.Parent!;
        var repository = project.Parent!.Parent!.FullName;
        var built = Path.GetRelativePath(project.FullName, own.FullName);
        var program = Path.Combine(repository, "workshop", "Quorum.Interruptions", built, "Quorum.Interruptions.dll");

        var start = new ProcessStartInfo("dotnet", [program, repository, choice])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var law = Process.Start(start)!;
        var printed = await Task.WhenAll(law.StandardOutput.ReadToEndAsync(), law.StandardError.ReadToEndAsync());
        await law.WaitForExitAsync();
        return (law.ExitCode, string.Concat(printed));
    }
}
