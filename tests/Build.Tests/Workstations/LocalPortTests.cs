using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Quorum.Base.Clients.Local;
using Quorum.Foundation;

namespace Build.Tests.Workstations;

/// <summary>Tests how the embedded AWS process coexists with other programs on a workstation.</summary>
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

        Assert.Contains($"(port {copy.Port} was in use)", await SucceedAsync(copy, "LocalUp"), StringComparison.Ordinal);
        var port = PortOf(copy);
        Assert.InRange(port, copy.Port + 1, copy.Port + 19);
        Assert.Contains("stopped the embedded AWS;", await SucceedAsync(copy, "LocalDown"), StringComparison.Ordinal);
        Assert.Contains("was not running", await SucceedAsync(copy, "LocalDown"), StringComparison.Ordinal);
        Assert.False(other.Pending(), "The other program got a connection.");

        other.Stop();
        await SucceedAsync(copy, "LocalUp", "--profile", "local");
        Assert.Equal(port, PortOf(copy));
    }

    [Fact]
    public async Task Port_ThatIsTakenWhileTheEmbeddedAwsStarts_IsReplacedByTheNextFreePort()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
        var chosenPort = lab.Settings.LocalPort;
        using var other = new TcpListener(IPAddress.Loopback, chosenPort);

        var outcome = await lab.OutcomeOfAsync(["LocalUp"], new() { OnOutput = OccupyPort });

        Assert.Contains($"(port {chosenPort} was in use)", outcome.Summary, StringComparison.Ordinal);

        // LocalUp prints this line after it has chosen the port.
        void OccupyPort(string printed)
        {
            if (printed.Contains("embedded AWS: checking", StringComparison.Ordinal)) other.Start();
        }
    }

    /// <summary>After a reboot, a stale pid file may contain a process id and a port that other programs now use.</summary>
    [Fact]
    public async Task ProcessIdAndPort_ThatAnotherProgramHasNow_AreNotTakenForTheEmbeddedAws()
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty, LabMode.Process);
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
            // Delete the pid file, because the clean-up would otherwise kill the process listed in it, which is this test.
            File.Delete(file);
        }
    }

    [Fact]
    public async Task EmbeddedAws_AfterCtrlCAndAClosedTerminal_KeepsRunningInItsOwnSession()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && ProcessRun.CanInterrupt, "the session is read from /proc, and Ctrl+C must arrive");
        await using var copy = new RepositoryCopy();
        copy.Configure(("LocalPort", $"{copy.Port}"), ("LocalRuntime", "simulated"));
        await SucceedAsync(copy, "LocalUp");
        var pid = copy.CloudPid!.Value;

        await ProcessRun.InterruptAsync(pid);
        using var hangUp = Process.Start("kill", ["-HUP", $"{pid}"]);
        await hangUp.WaitForExitAsync();

        Assert.Contains("running on", await SucceedAsync(copy, "LocalUp"), StringComparison.Ordinal);
        // In /proc/PID/stat, the process name is followed by the state, the parent, the process group and the session.
        Assert.Equal($"{pid}", File.ReadAllText($"/proc/{pid}/stat").Split(") ")[^1].Split(' ')[3]);
    }

    private static int PortOf(RepositoryCopy copy) => int.Parse(File.ReadAllLines(Path.Combine(copy.LocalFolder, "pid"))[1], null);

    private static async Task<string> SucceedAsync(RepositoryCopy copy, params string[] arguments)
    {
        var run = await copy.RunWithAsync(null, arguments);
        Assert.True(run.ExitCode == 0, run.All);
        return run.Output;
    }
}
