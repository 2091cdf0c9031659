using System.Diagnostics;
using System.Runtime.InteropServices;
using Quorum.Base.Clients.Local;

namespace Quorum.Tests.Base.Clients.Local;

public sealed class ProcessesTests
{
    [Fact]
    public async Task Terminate_RunningProcess_EndsItWithSigterm()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGTERM.");
        using var child = Process.Start("sleep", ["60"]);
        Assert.True(Processes.IsAlive(child.Id));

        Processes.Terminate(child.Id);

        var status = await child.WaitForExitStatusAsync(TestContext.Current.CancellationToken);
        Assert.Equal(PosixSignal.SIGTERM, status.Signal);
        Assert.False(Processes.IsAlive(child.Id));
    }

    [Fact]
    public void Terminate_NoSuchProcess_DoesNothing() => Assert.Null(Record.Exception(() => Processes.Terminate(int.MaxValue)));
}
