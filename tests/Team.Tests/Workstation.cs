using System.Diagnostics;

namespace Team.Tests;

/// <summary>A simulated workstation: a temporary folder outside any checkout, with its own NuGet packages and templates.</summary>
public sealed class Workstation : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, string?> _environment = [];
    private Task? _clone;

    public async ValueTask InitializeAsync()
    {
        if (OperatingSystem.IsWindows()) return;
        var cache = await RunAsync(".", "dotnet nuget locals global-packages --list --force-english-output");
        _environment["NUGET_FALLBACK_PACKAGES"] = cache.Split(':', 2)[1].Trim();
        _environment["NUGET_PACKAGES"] = PathOf("cache");
        _environment["LOCAL_RUNTIME"] = "simulated";
        _environment["LOCAL_PORT"] = $"{Random.Shared.Next(15_000, 19_000)}";
        _environment["CHECKOUT"] = ProcessRun.Repository;
    }

    /// <summary>Puts a compiled clone of Quorum into <c>quorum</c>, once.</summary>
    public Task CloneAsync() => _clone ??= CreateCloneAsync();

    private async Task CreateCloneAsync()
    {
        // Commit the current working tree, including uncommitted changes, to a temporary repository.
        await RunAsync(".", """
            git init -q --bare origin
            here() { git --git-dir origin --work-tree "$CHECKOUT" -c user.name=t -c user.email=t@example.org "$@"; }
            here add -A
            here commit -q --no-gpg-sign -m all
            git clone -q "file://$PWD/origin" quorum
            """);
        await TimeAsync("compiling a fresh clone of Quorum", "quorum", "./build.sh --help");
    }

    public string PathOf(string relative) => _folder.At(relative);

    public void Write(string relative, string text) => _folder.Write(relative, text);

    public void Edit(string relative, Func<string, string> change)
    {
        var text = File.ReadAllText(PathOf(relative));
        Assert.NotEqual(text, change(text));
        Write(relative, change(text));
    }

    /// <summary>Runs shell commands that must all succeed.</summary>
    /// <returns>The commands' standard output.</returns>
    public async Task<string> RunAsync(string folder, string commands)
    {
        var run = await TryAsync(folder, commands);
        Assert.True(run.ExitCode == 0, $"{commands}\n{run.All}");
        return run.Output;
    }

    /// <summary>Runs shell commands, and logs their duration for information only.</summary>
    public async Task<string> TimeAsync(string label, string folder, string commands)
    {
        var watch = Stopwatch.StartNew();
        var output = await RunAsync(folder, commands);
        TestContext.Current.TestOutputHelper?.WriteLine($"{label}: {watch.Elapsed.TotalSeconds:0} s");
        return output;
    }

    internal Task<ProcessResult> TryAsync(string folder, string commands)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The commands are for bash.");
        string[] arguments = ["-eo", "pipefail", "-c", commands];
        return ProcessRun.RunAsync(
            ProcessRun.Start("/bin/bash", Directory.CreateDirectory(PathOf(folder)).FullName, arguments, _environment));
    }

    public async ValueTask DisposeAsync()
    {
        var searchOptions = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2 };
        var folders = Directory.GetDirectories(_folder.Path, "*", searchOptions);
        foreach (var folder in folders.Where(folder => Directory.Exists($"{folder}/.nuke/temp/local")))
            await TryAsync(folder, "bash build.sh LocalDown --forget");
        _folder.Dispose();
    }
}
