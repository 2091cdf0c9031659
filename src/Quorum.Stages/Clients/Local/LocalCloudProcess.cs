using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Serialization;
using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Clients.Local;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Local;

/// <summary>The running embedded AWS's answer to <c>/_quorum/health</c>.</summary>
/// <param name="Modules">The code that it runs; null from a version that does not tell.</param>
public sealed record LocalCloudHealth(
    string Status, string Version, int Pid, string Folder, string Runtime, string RuntimeReason, string BaseImage = "",
    IReadOnlyList<ProgramModule>? Modules = null)
{
    /// <summary>Of the Docker engine that runs the tasks, e.g. <c>linux/arm64</c>; null when they are simulated.</summary>
    [JsonInclude]
    internal string? Platform { get; init; }

    /// <summary>The one region that it serves; null until the first write.</summary>
    [JsonInclude]
    internal string? Region { get; init; }
}

public sealed record ProgramModule(string Name, Guid Id);

/// <summary>
/// Starts the embedded AWS as a separate process and leaves it running, so that the next command finds the cluster. There is one for each
/// checkout and profile. A process on the port that serves another folder is never touched.
/// </summary>
public sealed class LocalCloudProcess(QuorumSettings settings, IClock clock)
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30), StopLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);
    private static readonly Func<int, TimeSpan> Pauses = Wait.Growing(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(100));
    private const int LogLines = 5, TakenCode = 3, DamagedCode = 4, FolderCode = 5;
    private readonly LocalCloudFolder _folder = new(settings);

    /// <summary>
    /// The settings with the port that this folder's embedded AWS really has, so that no command needs to name it: it may have been started
    /// with another, or have moved on because the configured one was taken.
    /// </summary>
    public static QuorumSettings Locate(QuorumSettings settings) =>
        settings.Cloud == CloudKind.Local && PortInUse(settings) is { } port ? settings with { LocalPort = port } : settings;

    /// <summary>The settings with the port of this folder's embedded AWS, or else with a free one, which is remembered.</summary>
    public static async Task<QuorumSettings> OnFreePortAsync(QuorumSettings settings, IClock clock, CancellationToken cancellation)
    {
        var ports = new LocalPorts(settings);
        var own = new LocalCloudProcess(Locate(settings with { LocalPort = ports.Remembered }), clock);
        if (own._folder.IsLocked() || await own.FindAsync(cancellation) is not null) return settings with { LocalPort = own.Port };
        own._folder.RequireWritable();
        var free = ports.FirstFree();
        ports.Remember(free);
        return settings with { LocalPort = free };
    }

    /// <summary>Why a new cluster must begin with simulated nodes. A process that is started says it as its own reason.</summary>
    internal string? Obstacle { get; init; }

    private int Port => settings.LocalPort;

    // The embedded AWS writes its process id and its port when it listens, and deletes them when it ends.
    // A command in a container does not see that process, but it sees the lock on the folder.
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
            // It is being deleted, or, on Windows, written.
            return null;
        }
    }

    /// <summary>Starts it unless it runs. An outdated one is ended first, and the new one goes on with its state.</summary>
    /// <exception cref="StageException">The program is not built, it ended, or it did not answer in time.</exception>
    public async Task<(LocalCloudHealth Health, bool Started)> EnsureStartedAsync(string programFile, CancellationToken cancellation)
    {
        var running = await FindSettledAsync(cancellation);
        if (running is not null && !IsOutdated(running, programFile)) return (running, false);
        _folder.RequireWritable();
        if (!File.Exists(programFile))
            throw new StageException(
                $"The embedded AWS is not built: {Path.GetRelativePath(settings.Root, programFile)} is missing.",
                $"{Advice.To("--help")} builds everything");

        if (running is not null) await ShutDownAsync(running, forget: false, cancellation);
        if (await LocalMachine.Current.HostAsync(settings.LocalFolder, Port)) return ((await FindAsync(cancellation))!, true);

        // A cluster does not move between runtimes, whatever "auto" would choose today.
        using var process = Start(programFile, running?.Runtime ?? settings.LocalRuntime);
        await foreach (var _ in new Wait("the embedded AWS to start", StartLimit, Pauses, clock).LooksAsync(cancellation))
        {
            try
            {
                if (await FindAsync(cancellation) is { } started) return (started, true);
            }
            catch (StageException) when (!process.HasExited)
            {
                // On a busy machine it listens for a while before it answers.
            }

            if (process.HasExited) break;
        }

        if (!process.HasExited)
            throw new StageException(
                $"The embedded AWS did not answer within {StartLimit.TotalSeconds:0} s on {settings.LocalEndpoint}.{LastLog()}",
                $"look at {Path.GetRelativePath(settings.Root, settings.LocalFolder)}/log.txt, then run again");
        var words = (await process.StandardError.ReadToEndAsync(cancellation)).Trim();
        var ended = $"The embedded AWS ended with exit code {process.ExitCode}: {(words.Length > 0 ? words : LastLog())}";
        if (process.ExitCode == TakenCode) throw new PortTakenException(ended);

        throw new StageException(ended, RemedyFor(process.ExitCode));
    }

    // The exit code tells the cause; the process's own message names the file, folder or port.
    private Remedy RemedyFor(int exitCode)
    {
        if (exitCode == DamagedCode) return $"{Advice.Again}: the damaged part starts empty, everything else is kept";
        if (exitCode != FolderCode) return "fix the cause above and run again";

        return $"make {Path.GetRelativePath(settings.Root, settings.LocalFolder)} writable for this user and run again";
    }

    /// <summary>
    /// Stops the process and waits until it has ended; false when none was running. <paramref name="forget"/> also deletes its state and
    /// volumes.
    /// </summary>
    public async Task<bool> StopAsync(bool forget, CancellationToken cancellation)
    {
        var running = await FindAsync(cancellation);
        // After a move, the process would delete what is at its former path.
        if (running is not null) await ShutDownAsync(running, forget && _folder.IsAt(running.Folder), cancellation);
        if (forget) await _folder.DeleteAsync(cancellation);
        return running is not null;
    }

    /// <summary>Ends processes whose checkout was deleted or moved away, and that are in the way of this one.</summary>
    public async Task EndOrphansAsync(CancellationToken cancellation)
    {
        foreach (var pid in _folder.Orphans())
        {
            // SIGTERM, which .NET cannot send, lets it take its containers along.
            using var kill = Process.Start("/bin/sh", ["-c", $"kill {pid} 2>/dev/null"]);
            await UntilEndedAsync(pid, cancellation);
        }
    }

    /// <summary>Whether it must be replaced: it is of another version, or was started before the checkout was moved.</summary>
    public bool IsOutdated(LocalCloudHealth running, string? programFile = null) =>
        !_folder.IsAt(running.Folder) || LocalCloudProgram.Differs(programFile ?? LocalCloudProgram.Location, running);

    private async Task ShutDownAsync(LocalCloudHealth running, bool forget, CancellationToken cancellation)
    {
        try
        {
            using var http = Client();
            using var told = await http.PostAsync(
                $"{settings.LocalEndpoint}/_quorum/shutdown{(forget ? "?forget=true" : "")}", null, cancellation);
            told.EnsureSuccessStatusCode();
        }
        catch (HttpRequestException silent) when (silent.StatusCode is null)
        {
            // It is ending already.
        }

        await UntilEndedAsync(running.Pid, cancellation);
    }

    private async Task UntilEndedAsync(int pid, CancellationToken cancellation)
    {
        var wait = new Wait("the embedded AWS to end", StopLimit, Pauses, clock);
        if (!await wait.UntilAsync(() => Task.FromResult(LocalMachine.Current.HasEnded(pid)), cancellation))
            throw new StageException($"The embedded AWS (pid {pid}) did not end within {StopLimit.TotalSeconds:0} s.", $"kill {pid}");
    }

    // A process that holds the folder and does not answer is starting or ending.
    private async Task<LocalCloudHealth?> FindSettledAsync(CancellationToken cancellation)
    {
        LocalCloudHealth? running = null;
        await new Wait("the embedded AWS to answer or end", StopLimit, Pauses, clock).UntilAsync(
            async () => (running = await FindAsync(cancellation)) is not null || !_folder.IsLocked(), cancellation);
        return running;
    }

    /// <summary>The embedded AWS of this folder; null when it does not run.</summary>
    public async Task<LocalCloudHealth?> FindAsync(CancellationToken cancellation) =>
        PortInUse(settings) == Port ? await AskAsync(cancellation) : null;

    private async Task<LocalCloudHealth?> AskAsync(CancellationToken cancellation, bool again = true)
    {
        try
        {
            using var http = Client();
            var health = await http.GetFromJsonAsync<LocalCloudHealth>(
                $"{settings.LocalEndpoint}/_quorum/health?baseImages={Uri.EscapeDataString(string.Join(',', settings.BaseImages))}",
                cancellation);
            return health?.Folder is { } served && !_folder.IsCopyOf(served) ? health : null;
        }
        // It knows the keys of its own folder only: one that refuses ours is of another checkout, profile or user.
        catch (HttpRequestException refused)
            when (refused.HttpRequestError is HttpRequestError.ConnectionError || refused.StatusCode is HttpStatusCode.Forbidden)
        {
            return null;
        }
        // A process that is ending drops its connections.
        catch (HttpRequestException dropped) when (again && dropped.StatusCode is null)
        {
            return await AskAsync(cancellation, again: false);
        }
        catch (Exception other)
            when (other is HttpRequestException or System.Text.Json.JsonException or TaskCanceledException
                && !cancellation.IsCancellationRequested)
        {
            // After a restart of the machine, other programs may have both the process id and the port.
            if (!_folder.IsLocked()) return null;
            throw new StageException(
                $"The embedded AWS runs, but does not answer on {settings.LocalEndpoint}.{LastLog()}",
                $"run again; if it stays silent, end the process in {Path.GetRelativePath(settings.Root, settings.LocalFolder)}/pid first");
        }
    }

    // The server must outlive this build and must not receive its Ctrl+C.
    private Process Start(string programFile, string runtime)
    {
        string[] command =
        [
            Environment.ProcessPath is { } self && Path.GetFileNameWithoutExtension(self) == "dotnet" ? self : "dotnet",
            OperatingSystem.IsWindows() ? WindowsStart.CopyOf(programFile, Path.Combine(settings.LocalFolder, "program")) : programFile,
            "serve", "--folder", settings.LocalFolder, "--port", $"{Port}", "--runtime", runtime,
            "--base-images", string.Join(',', settings.BaseImages), "--background",
            .. Obstacle is null ? [] : new[] { "--obstacle", Obstacle },
        ];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = settings.LocalFolder,
            // On Windows it gets a hidden console of its own, and so it survives the terminal.
            CreateNoWindow = true,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // It outlives this run and needs none of its secrets.
        SecretVariables.RemoveFrom(start.Environment);
        // It has another working folder, and must find the same Docker engine.
        foreach (var name in (string[])["DOCKER_CONFIG", "DOCKER_CERT_PATH"])
            if (Environment.GetEnvironmentVariable(name) is [_, ..] path) start.Environment[name] = Path.GetFullPath(path);
        // Simulated nodes trust the cluster's own CA only, and OpenSSL takes long to read the system's.
        if (runtime == "simulated" && OperatingSystem.IsLinux())
            start.Environment["SSL_CERT_FILE"] = start.Environment["SSL_CERT_DIR"] = "/dev/null";
        var process = (OperatingSystem.IsWindows() ? WindowsStart.WithoutOurStreams(start) : Process.Start(start))
            ?? throw new StageException("The embedded AWS could not be started.", "Is dotnet on PATH?");
        process.StandardInput.Close();
        return process;
    }

    private string LastLog()
    {
        var log = Path.Combine(settings.LocalFolder, "log.txt");
        if (!File.Exists(log)) return "";
        try { return $" The end of its log: {string.Join(" | ", File.ReadLines(log).TakeLast(LogLines))}"; }
        catch (IOException) { return ""; }
    }

    private HttpClient Client()
    {
        var http = new LocalAccessKey(settings.LocalKeyFile).Client();
        http.Timeout = Wire.Limit(AnswerLimit);
        return http;
    }
}
