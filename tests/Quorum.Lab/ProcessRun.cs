using System.Diagnostics;

namespace Quorum.Testing;

/// <summary>What a finished process left behind.</summary>
/// <param name="Lines">Standard output without escape sequences, no-break spaces as spaces, "blank" lines (U+200B) empty.</param>
internal sealed record ProcessResult(int ExitCode, string Output, string Error, int ProcessId)
{
    public IReadOnlyList<string> Lines { get; } =
        [.. Output.Split('\n').Select(
            x => x.TrimEnd('\r').Replace('\u00a0', ' ').Replace("\u200b", "", StringComparison.Ordinal).TrimEnd())];

    /// <summary>For assertion messages.</summary>
    public string All => $"exit code {ExitCode}\n{Output}\n{Error}";
}

/// <summary>Runs programs with an environment of their own, so that nothing of the surrounding build reaches them.</summary>
internal static class ProcessRun
{
    /// <summary>Far above what any of these needs; only so that a hanging process becomes a failure with its output.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(8);

    private static readonly string[] Inherited =
        [
            "PATH", "HOME", "TMPDIR", "TEMP", "TMP", "USERPROFILE", "SystemRoot", "DOTNET_ROOT", "NUGET_PACKAGES", "SSL_CERT_FILE",
            "SSL_CERT_DIR", "APPDATA", "LOCALAPPDATA", "ProgramData", "ProgramFiles", "ProgramFiles(x86)", "PATHEXT", "ComSpec",
        ];

    public static ProcessStartInfo Start(
        string file, string folder, IEnumerable<string> arguments, IReadOnlyDictionary<string, string?>? environment)
    {
        var start = new ProcessStartInfo(file, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
            StandardOutputEncoding = System.Text.Encoding.UTF8,
            StandardErrorEncoding = System.Text.Encoding.UTF8,
        };
        var kept = Inherited.Select(name => (name, Environment.GetEnvironmentVariable(name))).Where(x => x.Item2 != null).ToList();
        start.Environment.Clear();
        foreach (var (name, value) in kept) start.Environment[name] = value;
        foreach (var (name, value) in RuntimeTuning.Variables) start.Environment[name] = value;
        start.Environment["TERM"] = "dumb";
        // Whether this machine has the plugin must not choose what is tested. TunnelScenarioTests has the tunnel.
        start.Environment["SESSION_PLUGIN"] = "none";
        // Nor whether it has a Docker engine, which would be asked to pull Elasticsearch.
        start.Environment["DOCKER_HOST"] = "unix:///no/engine/docker.sock";
        // On EC2, a run without credentials would get those of the instance's role.
        start.Environment["AWS_EC2_METADATA_DISABLED"] = "true";
        start.Environment["QUORUM_SHELL"] = "posix";
        start.Environment["LANG"] = "C.UTF-8";
        start.Environment["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1";
        start.Environment["POWERSHELL_TELEMETRY_OPTOUT"] = "1";
        // On a busy machine, the watcher of "dotnet new" reads its list of templates while the same process still writes it.
        start.Environment["TEMPLATE_ENGINE_DISABLE_FILEWATCHER"] = "1";
        foreach (var (name, value) in environment ?? new Dictionary<string, string?>())
        {
            if (value == null) start.Environment.Remove(name);
            else start.Environment[name] = value;
        }

        return start;
    }

    /// <param name="marks">
    /// In this order: as soon as standard output has a line with the words, the function gets the process id. Meanwhile nothing is read.
    /// </param>
    public static async Task<ProcessResult> RunAsync(ProcessStartInfo start, params (string Words, Func<int, Task> Then)[] marks)
    {
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var error = process.StandardError.ReadToEndAsync();
        var output = new System.Text.StringBuilder();
        using var limit = new CancellationTokenSource(Limit);
        try
        {
            var reached = 0;
            while (await process.StandardOutput.ReadLineAsync(limit.Token) is { } line)
            {
                output.Append(line).Append('\n');
                if (reached < marks.Length && line.Contains(marks[reached].Words, StringComparison.Ordinal))
                    await marks[reached++].Then(process.Id);
            }

            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            Assert.Fail($"{start.FileName} {string.Join(' ', start.ArgumentList)} did not end:\n{output}");
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: true);
        }

        return new ProcessResult(process.ExitCode, output.ToString(), await error, process.Id);
    }

    /// <summary>Runs a quiet tool that must succeed. It blocks, because virtual time would run on during an <c>await</c>.</summary>
    public static void Must(string tool, params string[] arguments) => Must(tool, arguments, environment: null);

    public static void Must(string tool, string[] arguments, Dictionary<string, string?>? environment)
    {
        using var process = Process.Start(Start(tool, Path.GetTempPath(), arguments, environment))!;
        var errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{tool} {string.Join(' ', arguments)} failed: {errors}");
    }

    public static async Task KillAsync(int pid)
    {
        using var process = Process.GetProcessById(pid);
        process.Kill();
        await process.WaitForExitAsync();
    }

    /// <summary>As Ctrl+C does.</summary>
    public static async Task InterruptAsync(int pid)
    {
        using var kill = Process.Start("kill", ["-INT", $"{pid}"]);
        await kill.WaitForExitAsync();
    }

    /// <summary>
    /// Whether a run can be interrupted as by Ctrl+C: a shell's background jobs ignore SIGINT, and so does all that they start.
    /// </summary>
    public static bool CanInterrupt =>
        !OperatingSystem.IsWindows() && OnPath("kill") is not null && !(File.Exists(OwnStatus) && File.ReadLines(OwnStatus)
            .FirstOrDefault(line => line.StartsWith("SigIgn:", StringComparison.Ordinal)) is { } ignored
        && (ulong.Parse(
            ignored[7..].Trim(),
            System.Globalization.NumberStyles.HexNumber,
            System.Globalization.CultureInfo.InvariantCulture) & InterruptBit) != 0);

    private const string OwnStatus = "/proc/self/status";
    private const ulong InterruptBit = 1 << (2 - 1);

    public static string? OnPath(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Where(x => x.Length > 0).Select(
            x => Path.Combine(x, OperatingSystem.IsWindows() ? name + ".exe" : name)).FirstOrDefault(File.Exists);

    public static string Repository { get; } = FindRepository();

    private static string FindRepository()
    {
        for (var folder = AppContext.BaseDirectory; folder != null; folder = Path.GetDirectoryName(folder))
        {
            if (File.Exists(Path.Combine(folder, "Quorum.slnx"))) return folder;
        }

        throw new InvalidOperationException("No Quorum.slnx above the tests.");
    }
}

/// <summary>A folder of its own that is gone afterwards; its name has a space on purpose.</summary>
internal sealed class TemporaryFolder(bool prefersMemory = false) : IDisposable
{
    private const string Prefix = "quorum build ", Memory = "/dev/shm";
    private const long EnoughBytes = 1L << 30;

    public string Path { get; } = Folders.RealPath(Create(prefersMemory));

    public string At(string relative) => System.IO.Path.Combine(Path, relative.Replace('/', System.IO.Path.DirectorySeparatorChar));

    public string Write(string relative, string text)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(At(relative))!);
        File.WriteAllText(At(relative), text);
        return At(relative);
    }

    public void Dispose() => Folders.Delete(Path);

    // Simulated nodes replace their files at each change, and on a disk every replacement waits.
    private static DirectoryInfo Create(bool prefersMemory)
    {
        var fits = prefersMemory && Directory.Exists(Memory) && new DriveInfo(Memory).AvailableFreeSpace > EnoughBytes;
        if (!fits || !OperatingSystem.IsLinux()) return Directory.CreateTempSubdirectory(Prefix);

        const UnixFileMode ownerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        return Directory.CreateDirectory($"{Memory}/{Prefix}{System.IO.Path.GetRandomFileName()}", ownerOnly);
    }
}
