using System.Diagnostics;
using Quorum.Operations.Roll;

namespace Quorum.Tests.Operations.Roll;

public sealed class WipeScriptTests
{
    private const string FutureDeadline = "99999999999", AllFiles = ".hidden .quorum-lock .quorum-slot indices lost+found";

    [Theory]
    [InlineData("es-a1", FutureDeadline, false, ".quorum-lock .quorum-slot lost+found")]
    [InlineData("es-b1", FutureDeadline, false, AllFiles)]
    [InlineData("es-a1", "1", false, AllFiles)]
    [InlineData("es-a1", FutureDeadline, true, AllFiles)]
    public async Task Script_OnlyInTimeOnItsOwnUnusedVolume_EmptiesIt(string slot, string deadline, bool inUse, string remainingFiles)
    {
        LinuxOnly.ForContainers();
        var volume = Directory.CreateTempSubdirectory("quorum-wipe-");
        volume.CreateSubdirectory("indices/0");
        volume.CreateSubdirectory("lost+found");
        // A separate process writes the files. If the test process wrote them, a child process that another test is starting could inherit
        // its file locks.
        const string setupScript = "echo es-a1 | tee .quorum-slot .quorum-lock >.hidden; exec \"$@\"";
        string[] lockCommand = inUse ? ["flock", "--close", ".quorum-lock"] : [];
        string[] arguments =
            ["-c", setupScript, "-", .. lockCommand, "bash", "-c", VolumeWipe.Script, "-", volume.FullName, slot, deadline];

        using var run = Process.Start(new ProcessStartInfo("bash", arguments) { WorkingDirectory = volume.FullName })!;
        await run.WaitForExitAsync();

        var found = string.Join(' ', volume.GetFileSystemInfos().Select(each => each.Name).Order(StringComparer.Ordinal));
        volume.Delete(recursive: true);
        Assert.Equal((remainingFiles, remainingFiles == AllFiles), (found, run.ExitCode != 0));
    }
}
