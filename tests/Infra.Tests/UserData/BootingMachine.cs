using System.Text.RegularExpressions;
using Quorum.Infra;
using Quorum.Infra.Components;

namespace Infra.Tests.UserDataScript;

/// <summary>A slot's instance in qemu, with a real kernel, systemd, NVMe and XFS. Its scripts are in <c>tests/machine</c>.</summary>
internal sealed class BootingMachine : IAsyncDisposable
{
    public static readonly InfraConfig Cluster = Configs.Small with { ClusterName = "quorum-local", Region = "us-east-1" };

    private static readonly string ToolsFolder = Path.Combine(ProcessRun.Repository, ".nuke", "temp", "tools");
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1), TimeLimit = TimeSpan.FromMinutes(20);

    private readonly DirectoryInfo _workFolder = Directory.CreateTempSubdirectory("boot-");

    /// <summary>The file that holds the data volume.</summary>
    public string VolumeFile => PathOf("volume.img");

    /// <summary>The console output of all instances that were launched so far.</summary>
    public string Console => Read("console.log");

    /// <summary>The log of AWS CLI calls. Each line begins with the call's exit code.</summary>
    public string Calls => Read("calls.log");

    public static async Task<BootingMachine> StartAsync()
    {
        var canRunAsRoot = Environment.IsPrivilegedProcess || Environment.GetEnvironmentVariable("GITHUB_ACTIONS") == "true";
        var hasTools = ProcessRun.OnPath("qemu-system-x86_64") is not null
            && File.Exists(Path.Combine(ToolsFolder, "provider", "installed"));
        Assert.SkipUnless(canRunAsRoot && hasTools, "It needs root, qemu and moto. .ci/run scheduled installs them.");

        await RunAsync("make-image", Path.Combine(ToolsFolder, "machine"));
        var machine = new BootingMachine();
        await machine.RunVmCommandAsync("up");
        return machine;
    }

    /// <summary>Starts a new instance of es-a1.</summary>
    public async Task LaunchAsync(InfraConfig config)
    {
        await File.WriteAllTextAsync(PathOf("script"), UserData.Script(config, config.Slots[0], "Z0"));
        await RunVmCommandAsync("launch", PathOf("script"));
    }

    /// <param name="command">A subcommand of the script <c>tests/machine/vm</c>.</param>
    public Task<string> RunVmCommandAsync(params string[] command) => RunAsync("vm", [_workFolder.FullName, ToolsFolder, .. command]);

    public Task<string> InGuestAsync(string command) => RunVmCommandAsync("guest", command);

    /// <param name="failingServices">The AWS services that respond with 503.</param>
    /// <param name="hangingPaths">The Elasticsearch API paths that never respond.</param>
    public void InjectFaults(string failingServices, string hangingPaths = "")
    {
        File.WriteAllText(PathOf("down"), failingServices);
        File.WriteAllText(PathOf("slow"), hangingPaths);
    }

    /// <summary>Waits until a pattern has appeared in the console output the specified number of times.</summary>
    public async Task UntilAsync(string text, int times = 1)
    {
        using var limit = new CancellationTokenSource(TimeLimit);
        while (Regex.Count(Console, text) < times)
        {
            Assert.False(limit.IsCancellationRequested, $"the console does not say {text}:\n{Console[^Math.Min(Console.Length, 6000)..]}");
            await Task.Delay(PollInterval);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await RunVmCommandAsync("down");
        _workFolder.Delete(recursive: true);
    }

    private static async Task<string> RunAsync(string script, params string[] arguments)
    {
        var file = Path.Combine(ProcessRun.Repository, "tests", "machine", script);
        var run = await ProcessRun.RunAsync(ProcessRun.Start(file, ProcessRun.Repository, arguments, environment: null));
        Assert.True(run.ExitCode == 0, run.All);
        return run.Output;
    }

    private string PathOf(string file) => Path.Combine(_workFolder.FullName, file);

    private string Read(string file)
    {
        using var reader = new StreamReader(new FileStream(PathOf(file), FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd();
    }
}
