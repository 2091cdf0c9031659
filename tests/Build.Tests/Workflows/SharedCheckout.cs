using Build.Tests.Workflows;

[assembly: AssemblyFixture(typeof(SharedCheckout))]

namespace Build.Tests.Workflows;

/// <summary>What every played repository begins with. It takes seconds, so it is made once, when the first one asks.</summary>
public sealed class SharedCheckout : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Lazy<Task<string>> _origin;
    private readonly Lazy<Task<GitHubSyntax>> _syntax = new(GitHubSyntax.StartAsync);

    public SharedCheckout() => _origin = new(MakeAsync);

    /// <summary>A bare repository with a commit of everything that git would take from the checkout that these tests are of.</summary>
    internal Task<string> Origin => _origin.Value;

    internal Task<GitHubSyntax> Syntax => _syntax.Value;

    internal static async Task<string> GitAsync(string folder, params string[] arguments)
    {
        var home = new Dictionary<string, string?> { ["HOME"] = folder };
        var run = await ProcessRun.RunAsync(ProcessRun.Start(ProcessRun.OnPath("git")!, folder, arguments, home));
        Assert.True(run.ExitCode == 0, run.All);
        return run.Output;
    }

    /// <summary>Commits a folder's files to a bare repository, which is made if need be.</summary>
    internal static async Task CommitAsync(string bare, string files)
    {
        Directory.CreateDirectory(bare);
        await GitAsync(bare, "init", "-q", "-b", "main", "--bare");
        string[] here = ["--git-dir", bare, "--work-tree", files, "-c", "user.name=t", "-c", "user.email=t@example.org"];
        await GitAsync(bare, [.. here, "add", "-A"]);
        await GitAsync(bare, [.. here, "commit", "-q", "--allow-empty", "-m", "all"]);
    }

    private async Task<string> MakeAsync()
    {
        var origin = _folder.At("origin");
        await CommitAsync(origin, ProcessRun.Repository);
        return origin;
    }

    public void Dispose()
    {
        if (_syntax is { IsValueCreated: true, Value.IsCompletedSuccessfully: true }) _syntax.Value.Result.Dispose();
        _folder.Dispose();
    }
}
