using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Quorum.Foundation;
using Quorum.Local;

namespace Build.Tests.Desks;

/// <summary>The process of the embedded AWS among the other programs of a desk.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class LocalPortTests
{
    [Fact]
    public async Task Port_OfAnotherProgram_IsLeftAloneAndTheNextFreeOneIsRemembered()
    {
        await using var copy = new RepositoryCopy();
        copy.Configure(("LocalPort", $"{copy.Port}"), ("LocalRuntime", "simulated"));
        using var other = new TcpListener(IPAddress.Loopback, copy.Port);
        other.Start();

        Assert.Contains($"({copy.Port} was taken)", await WellAsync(copy, "LocalUp"), StringComparison.Ordinal);
        var port = PortOf(copy);
        Assert.InRange(port, copy.Port + 1, copy.Port + 19);
        Assert.Contains("ended;", await WellAsync(copy, "LocalDown"), StringComparison.Ordinal);
        Assert.Contains("was not running", await WellAsync(copy, "LocalDown"), StringComparison.Ordinal);
        Assert.False(other.Pending(), "The other program got a connection.");

        other.Stop();
        await WellAsync(copy, "LocalUp", "--profile", "local");
        Assert.Equal(port, PortOf(copy));
    }

    [Fact]
    public async Task Port_ThatIsTakenWhileTheEmbeddedAwsStarts_GivesWayToTheNextFreeOne()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, Place.Process);
        var chosen = lab.Settings.LocalPort;
        using var other = new TcpListener(IPAddress.Loopback, chosen);
        using var context = new Quorum.Pipeline.StageContext(lab.Settings, SystemClock.Instance);

        // The first report comes when the port has been chosen.
        var takePort = new SynchronousProgress<StageProgress>(_ => other.Start());
        var outcome = await new LocalUpCommand().RunOnAsync(context, progress: takePort);

        Assert.Contains($"({chosen} was taken)", outcome.Summary, StringComparison.Ordinal);
    }

    /// <summary>After a restart of the machine, the file of a killed process names a process id and a port that others have now.</summary>
    [Fact]
    public async Task ProcessIdAndPort_ThatAnotherProgramHasNow_AreNotTakenForTheEmbeddedAws()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, Place.Process);
        await using var other = new LoopbackServer(context => LoopbackServer.EndAsync(context, "hello"u8.ToArray()));
        var file = Path.Combine(Directory.CreateDirectory(lab.Copy.LocalFolder).FullName, "pid");
        File.WriteAllText(file, $"{Environment.ProcessId}\n{other.Port}\n");
        try
        {
            var settings = LocalCloudProcess.Locate(lab.Settings);

            Assert.False(await new LocalCloudProcess(settings, SystemClock.Instance).StopAsync(forget: false, default));
            Assert.NotEqual(other.Port, (await LocalCloudProcess.OnFreePortAsync(settings, SystemClock.Instance, default)).LocalPort);
        }
        finally
        {
            // The clean-up kills the process that the file names.
            File.Delete(file);
        }
    }

    /// <summary>It leaves the terminal by itself, because macOS has no program <c>setsid</c>.</summary>
    [Fact]
    public async Task EmbeddedAws_AfterCtrlCAndAClosedTerminal_GoesOnInASessionOfItsOwn()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && ProcessRun.CanInterrupt, "the session is read from /proc, and Ctrl+C must arrive");
        await using var copy = new RepositoryCopy();
        copy.Configure(("LocalPort", $"{copy.Port}"), ("LocalRuntime", "simulated"));
        await WellAsync(copy, "LocalUp");
        var pid = copy.CloudPid!.Value;

        await ProcessRun.InterruptAsync(pid);
        using var hangUp = Process.Start("kill", ["-HUP", $"{pid}"]);
        await hangUp.WaitForExitAsync();

        Assert.Contains("running on", await WellAsync(copy, "LocalUp"), StringComparison.Ordinal);
        // After the name come the state, the parent, the group and the session.
        Assert.Equal($"{pid}", File.ReadAllText($"/proc/{pid}/stat").Split(") ")[^1].Split(' ')[3]);
    }

    private static int PortOf(RepositoryCopy copy) => int.Parse(File.ReadAllLines(Path.Combine(copy.LocalFolder, "pid"))[1], null);

    private static async Task<string> WellAsync(RepositoryCopy copy, params string[] arguments)
    {
        var run = await copy.RunWithAsync(null, arguments);
        Assert.True(run.ExitCode == 0, run.All);
        return run.Output;
    }
}
