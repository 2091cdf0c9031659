using System.Diagnostics;
using System.Net;
using System.Text.Json.Serialization;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Local;

/// <summary>The embedded AWS's response to <c>/_quorum/health</c>.</summary>
/// <param name="Modules">The .NET modules (DLLs) of the running embedded AWS, or null if it is too old to report them.</param>
internal sealed record LocalCloudHealth(
    string Status, string Version, int Pid, string Folder, string Runtime, string RuntimeReason, string BaseImage = "",
    IReadOnlyList<ProgramModule>? Modules = null)
{
    /// <summary>The platform of the Docker engine that runs the tasks, such as <c>linux/arm64</c>. Null for simulated tasks.</summary>
    [JsonInclude]
    internal string? Platform { get; init; }

    /// <summary>
    /// The one region that the embedded AWS simulates: the region in which its first resource was created. Null until then.
    /// </summary>
    [JsonInclude]
    internal string? Region { get; init; }

    /// <summary>Why the Docker engine that runs the tasks cannot be reached, or null if it can.</summary>
    [JsonInclude]
    internal string? EngineError { get; init; }
}

internal sealed record ProgramModule(string Name, Guid Id);

/// <summary>
/// Starts the embedded AWS as a separate process and leaves it running, so that the next command finds the cluster. Each checkout and
/// profile has its own process. A process that serves another folder is never touched, even if it uses the configured port.
/// </summary>
internal sealed class LocalCloudProcess(QuorumSettings settings, IClock clock)
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30), StopLimit = TimeSpan.FromSeconds(60);
    // The embedded AWS may first wait ten seconds for the Docker engine.
    private static readonly TimeSpan ResponseLimit = TimeSpan.FromSeconds(15);
    private static readonly Func<int, TimeSpan> Backoff =
        Wait.ExponentialBackoff(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(100));
    private const int LogTailLines = 5, PortTakenExitCode = 3, DamagedStateExitCode = 4, FolderErrorExitCode = 5;
    private readonly LocalCloudFolder _folder = new(settings);

    /// <summary>
    /// Returns a copy of the settings in which <c>LocalPort</c> is the port that the embedded AWS actually listens on. This can differ from
    /// the configured port, for example if that port was in use at startup.
    /// </summary>
    public static QuorumSettings Locate(QuorumSettings settings) =>
        settings.Cloud == CloudKind.Local && PortInUse(settings) is { } port ? settings with { LocalPort = port } : settings;

    /// <summary>
    /// Returns a copy of the settings in which <c>LocalPort</c> is the port of this profile's running embedded AWS. If none is running, it
    /// chooses a free port and saves the choice for later runs.
    /// </summary>
    public static async Task<QuorumSettings> OnFreePortAsync(QuorumSettings settings, IClock clock, CancellationToken cancellation)
    {
        var ports = new LocalPorts(settings);
        var cloud = new LocalCloudProcess(Locate(settings with { LocalPort = ports.PreferredPort }), clock);
        if (cloud._folder.IsLocked() || await cloud.FindAsync(cancellation) is not null) return settings with { LocalPort = cloud.Port };
        cloud._folder.RequireWritable();
        var free = ports.FirstFree();
        ports.Remember(free);
        return settings with { LocalPort = free };
    }

    /// <summary>The reason why a new cluster must use simulated nodes. It is passed to the embedded AWS, which reports it.</summary>
    internal string? SimulationReason { get; init; }

    private int Port => settings.LocalPort;

    // While the embedded AWS is listening, its pid file contains its process id and port. The file is trusted if that process is alive, or
    // if the state folder is locked. The lock check is for builds in a container, which cannot see the host's processes.
    private static int? PortInUse(QuorumSettings settings)
    {
        var file = Path.Combine(settings.LocalFolder, "pid");
        try
        {
            return File.Exists(file) && File.ReadAllLines(file) is [var pid, var port, ..] && int.TryParse(pid, out var id)
                && (Processes.IsAlive(id) || new LocalCloudFolder(settings).IsLocked()) && int.TryParse(port, out var found)
                ? found
                : null;
        }
        catch (IOException)
        {
            // Report no port. The embedded AWS is just deleting or writing its pid file, so it is stopping or has not finished starting.
            return null;
        }
    }

    /// <summary>Starts the embedded AWS if it is not running. An outdated process is replaced, and its state is kept.</summary>
    /// <exception cref="StageException">The program is not built, has exited, or did not respond in time.</exception>
    public async Task<(LocalCloudHealth Health, bool Started)> EnsureStartedAsync(string programFile, CancellationToken cancellation)
    {
        var running = await AwaitHealthOrExitAsync(cancellation);
        if (running is not null && !IsOutdated(running, programFile)) return (running, false);
        _folder.RequireWritable();
        if (!File.Exists(programFile))
            throw new StageException(
                $"The embedded AWS is not built: {Path.GetRelativePath(settings.Root, programFile)} is missing.",
                $"delete the folder build/bin to force a recompile, then run any command, such as {Advice.To("--help")}");

        if (running is not null) await ShutDownAsync(running, forget: false, cancellation);
        if (await LocalMachine.Current.TryHostInProcessAsync(settings.LocalFolder, Port)) return ((await FindAsync(cancellation))!, true);

        // When the embedded AWS is restarted, keep its kind of nodes (containers or simulated) instead of detecting Docker again.
        using var process = Start(programFile, running?.Runtime ?? settings.LocalRuntime);
        await foreach (var _ in new Wait("the embedded AWS to start", StartLimit, Backoff, clock).PollsAsync(cancellation))
        {
            try
            {
                if (await FindAsync(cancellation) is { } started) return (started, true);
            }
            catch (StageException) when (!process.HasExited)
            {
                // Keep waiting. On a busy machine, the embedded AWS accepts connections some time before it can respond.
            }

            if (process.HasExited) break;
        }

        if (!process.HasExited)
            throw new StageException(
                $"The embedded AWS did not respond within {StartLimit.TotalSeconds:0} s on {settings.LocalEndpoint}.{LogTail()}",
                $"check {Path.GetRelativePath(settings.Root, settings.LocalFolder)}/log.txt, then run again");
        var errorOutput = (await process.StandardError.ReadToEndAsync(cancellation)).Trim();
        var exitMessage =
            $"The embedded AWS stopped with exit code {process.ExitCode}: {(errorOutput.Length > 0 ? errorOutput : LogTail())}";
        if (process.ExitCode == PortTakenExitCode) throw new PortTakenException(exitMessage);

        throw new StageException(exitMessage, RemedyFor(process.ExitCode));
    }

    // Returns the advice for an embedded AWS that exited during startup.
    private Remedy RemedyFor(int exitCode)
    {
        if (exitCode == DamagedStateExitCode) return $"run again to start without the damaged part of the state: {Advice.Rerun}";
        if (exitCode != FolderErrorExitCode) return "fix the cause above and run again";

        var folder = Path.GetRelativePath(settings.Root, settings.LocalFolder);
        return $"make {folder} writable for this user, or stop the process that is using it; then run again";
    }

    /// <summary>
    /// Stops the embedded AWS and waits for it to exit. Returns false if it was not running. With <paramref name="forget"/>, also deletes
    /// its state and volumes.
    /// </summary>
    public async Task<bool> StopAsync(bool forget, CancellationToken cancellation)
    {
        var running = await FindAsync(cancellation);
        // If the state folder was moved, the embedded AWS knows only the old path. Do not ask it to delete its state, because it would
        // delete whatever is now at that path.
        if (running is not null) await ShutDownAsync(running, forget && _folder.IsAt(running.Folder), cancellation);
        if (forget) await _folder.DeleteAsync(cancellation);
        return running is not null;
    }

    /// <summary>
    /// Stops embedded AWS processes that a deleted or moved checkout left running, because they still occupy the nodes' addresses.
    /// </summary>
    public async Task EndOrphansAsync(CancellationToken cancellation)
    {
        foreach (var pid in _folder.FindOrphanProcesses())
        {
            // SIGTERM lets the process stop its containers.
            Processes.Terminate(pid);
            await UntilExitedAsync(pid, cancellation);
        }
    }

    /// <summary>
    /// Returns whether the embedded AWS needs a restart, because its code has changed or the checkout has moved since it started.
    /// </summary>
    public bool IsOutdated(LocalCloudHealth running, string? programFile = null) =>
        !_folder.IsAt(running.Folder) || LocalCloudProgram.DiffersFromRunning(programFile ?? LocalCloudProgram.Location, running);

    private async Task ShutDownAsync(LocalCloudHealth running, bool forget, CancellationToken cancellation)
    {
        try
        {
            using var http = Client();
            using var response = await http.PostAsync(
                $"{settings.LocalEndpoint}/_quorum/shutdown{(forget ? "?forget=true" : "")}", null, cancellation);
            response.EnsureSuccessStatusCode();
        }
        catch (HttpRequestException failure) when (failure.StatusCode is null)
        {
            // The embedded AWS is already shutting down.
        }

        await UntilExitedAsync(running.Pid, cancellation);
    }

    private async Task UntilExitedAsync(int pid, CancellationToken cancellation)
    {
        var wait = new Wait("the embedded AWS to exit", StopLimit, Backoff, clock);
        if (!await wait.UntilAsync(() => Task.FromResult(LocalMachine.Current.HasExited(pid)), cancellation))
            throw new StageException(
                $"The embedded AWS (pid {pid}) did not exit within {StopLimit.TotalSeconds:0} s.",
                ShellCommand.Of($"kill {pid}").ToString());
    }

    // If the embedded AWS has locked its state folder but does not respond, it is starting or shutting down. Wait until it responds or
    // exits.
    private async Task<LocalCloudHealth?> AwaitHealthOrExitAsync(CancellationToken cancellation)
    {
        LocalCloudHealth? running = null;
        await new Wait("the embedded AWS to respond or exit", StopLimit, Backoff, clock).UntilAsync(
            async () => (running = await FindAsync(cancellation)) is not null || !_folder.IsLocked(), cancellation);
        return running;
    }

    /// <summary>Returns the health of this folder's embedded AWS, or null if it is not running.</summary>
    public async Task<LocalCloudHealth?> FindAsync(CancellationToken cancellation) =>
        PortInUse(settings) == Port ? await ReadHealthAsync(cancellation) : null;

    private async Task<LocalCloudHealth?> ReadHealthAsync(CancellationToken cancellation, bool mayRetry = true)
    {
        try
        {
            using var http = Client();
            var health = await http.GetFromJsonAsync<LocalCloudHealth>(
                $"{settings.LocalEndpoint}/_quorum/health?baseImages={Uri.EscapeDataString(string.Join(',', settings.BaseImages))}",
                cancellation);
            return health?.Folder is { } servedFolder && !_folder.IsCopyOf(servedFolder) ? health : null;
        }
        // An embedded AWS that rejects this folder's access key belongs to another checkout, profile or user.
        catch (HttpRequestException refused)
            when (refused.HttpRequestError is HttpRequestError.ConnectionError || refused.StatusCode is HttpStatusCode.Forbidden)
        {
            return null;
        }
        // A process that is shutting down drops its connections, so try once more.
        catch (HttpRequestException dropped) when (mayRetry && dropped.StatusCode is null)
        {
            return await ReadHealthAsync(cancellation, mayRetry: false);
        }
        catch (Exception other)
            when (other is HttpRequestException or System.Text.Json.JsonException or TaskCanceledException
                && !cancellation.IsCancellationRequested)
        {
            // After a reboot, unrelated programs may have reused both the recorded process id and the port.
            if (!_folder.IsLocked()) return null;
            throw new StageException(
                $"The embedded AWS is running, but does not respond on {settings.LocalEndpoint}.{LogTail()}",
                $"run again; if there is still no response, first stop the process whose id is in "
                    + $"{Path.GetRelativePath(settings.Root, settings.LocalFolder)}/pid");
        }
    }

    // The embedded AWS must keep running after this build exits or is stopped with Ctrl+C.
    private Process Start(string programFile, string runtime)
    {
        string[] command =
        [
            Environment.ProcessPath is { } self && Path.GetFileNameWithoutExtension(self) == "dotnet" ? self : "dotnet",
            OperatingSystem.IsWindows() ? CopyOf(programFile) : programFile,
            "serve", "--folder", settings.LocalFolder, "--port", $"{Port}", "--runtime", runtime,
            "--base-images", string.Join(',', settings.BaseImages), "--background",
            .. SimulationReason is null ? [] : new[] { "--obstacle", SimulationReason },
        ];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = settings.LocalFolder,
            // On Windows, this gives the process its own hidden console, so it keeps running when the terminal closes.
            CreateNoWindow = true,
            // Elsewhere, a session of its own keeps the terminal's signals away. On Windows, this would take that console away.
            StartDetached = !OperatingSystem.IsWindows(),
            // An inherited handle would keep the build's output pipe open until the embedded AWS exits.
            InheritedHandles = [],
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // The embedded AWS outlives this run, so it must not inherit secrets that it does not need.
        SecretVariables.RemoveFrom(start.Environment);
        // Make the paths in Docker's environment variables absolute, because the embedded AWS has a different working directory.
        foreach (var name in (string[])["DOCKER_CONFIG", "DOCKER_CERT_PATH"])
            if (RunEnvironment.Get(name) is [_, ..] path) start.Environment[name] = Path.GetFullPath(path);
        // Skip the system's CA certificates, which OpenSSL is slow to load. Simulated nodes trust only the cluster's CA.
        if (runtime == "simulated" && OperatingSystem.IsLinux())
            start.Environment["SSL_CERT_FILE"] = start.Environment["SSL_CERT_DIR"] = "/dev/null";
        var process = Process.Start(start)
            ?? throw new StageException("The embedded AWS could not be started.", "check that dotnet is on PATH");
        process.StandardInput.Close();
        return process;
    }

    // Windows locks the files of a running program, so running the original would block the next build.
    private string CopyOf(string programFile)
    {
        var folder = Path.Combine(settings.LocalFolder, "program");
        Directory.CreateDirectory(folder);
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(programFile)!))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);

        return Path.Combine(folder, Path.GetFileName(programFile));
    }

    private string LogTail()
    {
        var log = Path.Combine(settings.LocalFolder, "log.txt");
        if (!File.Exists(log)) return "";
        try
        {
            // On Windows, a reader must allow the embedded AWS to keep writing.
            using var reader = new StreamReader(new FileStream(log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
            var lines = reader.ReadToEnd().Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
            return $" The end of its log: {string.Join(" | ", lines.TakeLast(LogTailLines))}";
        }
        catch (IOException) { return ""; }
    }

    private HttpClient Client()
    {
        var http = new LocalAccessKey(settings.LocalKeyFile).Client();
        http.Timeout = HttpTransport.ClientTimeout(ResponseLimit);
        return http;
    }
}
