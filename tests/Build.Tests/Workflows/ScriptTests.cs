namespace Build.Tests.Workflows;

/// <summary>The workflows' scripts, with a <c>gh</c> that answers from a file and writes down how it is called.</summary>
public sealed class ScriptTests
{
    private const string FakeGh = """
        #!/bin/sh
        here=${0%/*}
        call=$1-$2
        printf '%s %s' "$1" "$2" >>"$here/calls"
        shift 2
        for each in "$@"; do printf ' [%s]' "$each" >>"$here/calls"; done
        echo >>"$here/calls"
        if [ -f "$here/answer" ]; then cat "$here/answer"; rm "$here/answer"; fi
        if [ -f "$here/answer-$call" ]; then cat "$here/answer-$call"; fi
        """;

    [Theory]
    [InlineData(
        "v1.2.0", 0,
        "release create [v1.2.0] [--verify-tag] [--title] [Quorum 1.2.0] [--notes] [* New.] [artifacts/packages/Quorum.Build.1.2.0.nupkg]")]
    [InlineData("v1.2", 1, null)]
    [InlineData("v1.3.0", 1, null)]
    public async Task Release_OfATag_HasItsSectionOfTheChangelogAsNotes(string tag, int exit, string? expected)
    {
        using var folder = Folder();
        folder.Write("CHANGELOG.md", "# Changelog\n\n## Unreleased\n* Later.\n## 1.2.0 (2027-01-31)\n* New.\n## 1.1.0\n* Old.\n");
        folder.Write($"artifacts/packages/Quorum.Build.{tag[1..]}.nupkg", "");

        var run = await RunAsync(folder, "release.sh", folder.Path, new() { ["GITHUB_REF_NAME"] = tag });

        Assert.Equal(exit, run.ExitCode);
        Assert.Equal(expected, File.Exists(folder.At("bin/calls")) ? (await File.ReadAllTextAsync(folder.At("bin/calls"))).Trim() : null);
    }

    [Theory]
    [InlineData("1.2.0", "Quorum.Build.1.2.0-standins.h0123456789")]
    [InlineData("1.2.0", "Quorum.Build.1.2.0 Quorum.Infra.1.2.0-local.h0123456789")]
    [InlineData("1.2.0-local.h0123456789", "Quorum.Build.1.2.0-local.h0123456789")]
    [InlineData("1.2.0", "Quorum.Build.11.2.0")]
    [InlineData("1.2.0", "")]
    public async Task Packages_NotOfTheRelease_AreNeverPublished(string version, string packages)
    {
        using var folder = Folder();
        File.Copy(folder.At("bin/gh"), folder.At("bin/dotnet"));
        folder.Write("CHANGELOG.md", $"## {version}\n* New.\n");
        foreach (var name in packages.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            folder.Write($"artifacts/packages/{name}.nupkg", "");

        foreach (var script in (string[])["release.sh", "push-packages.sh"])
        {
            var run = await RunAsync(
                folder, script, folder.Path,
                new() { ["GITHUB_REF_NAME"] = $"v{version}", ["PACKAGE_FEED"] = "f", ["NUGET_API_KEY"] = "k" });

            Assert.Equal(1, run.ExitCode);
            Assert.Contains("Nothing is published", run.Output, StringComparison.Ordinal);
            Assert.False(File.Exists(folder.At("bin/calls")));
        }
    }

    [Theory]
    [InlineData("images/elasticsearch/base.lock.json", "refresh/base-image", false, "", "")]
    [InlineData("images/elasticsearch/base.lock.json", "refresh/base-image", true, "", "auth setup-git\npr list\npr create")]
    [InlineData("infra/ami.lock.json", "refresh/ami-prod", false, "", "")]
    [InlineData("infra/ami.lock.json", "refresh/ami-prod", true, "", "auth setup-git\npr list\npr create")]
    [InlineData("infra/ami.lock.json", "refresh/ami-prod", true, "17\n", "auth setup-git\npr list\npr edit")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RefreshPullRequest_OfAChangedFile_PushesItsBranchAndOpensOne(
        string path, string branch, bool changed, string open, string expected)
    {
        using var folder = Folder();
        if (open.Length > 0) folder.Write("bin/answer-pr-list", open);
        var file = "work/" + path;
        folder.Write(file, "{}");
        folder.Write("work/other.txt", "");
        await GitAsync(folder.Path, "init", "-q", "--bare", "origin");
        await GitAsync(folder.At("work"), "init", "-q", "-b", "main");
        await GitAsync(folder.At("work"), "remote", "add", "origin", folder.At("origin"));
        await GitAsync(folder.At("work"), "add", ".");
        await GitAsync(folder.At("work"), "-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-q", "-m", "first");
        if (changed) folder.Write(file, """{ "new": 1 }""");
        folder.Write("work/other.txt", "what else a run leaves behind is in no pull request");

        var run = await RunAsync(
            folder,
            "refresh-pull-request.sh",
            folder.At("work"),
            new() { ["BASE"] = "main", ["FILE"] = path, ["BRANCH"] = branch, ["TITLE"] = "A title: its words", ["BODY"] = "The body." });

        Assert.True(run.ExitCode == 0, run.All);
        var calls = File.Exists(folder.At("bin/calls")) ? await File.ReadAllLinesAsync(folder.At("bin/calls")) : [];
        Assert.Equal(
            expected,
            string.Join(
                '\n',
                calls.Select(x => string.Join(' ', x.Split(' ').Take(2))).Where(
                    x => x.StartsWith("auth", StringComparison.Ordinal) || x.StartsWith("pr ", StringComparison.Ordinal))));
        if (!changed) return;
        Assert.Contains("new", await GitAsync(folder.At("origin"), "show", $"{branch}:{path}"), StringComparison.Ordinal);
        Assert.Equal($"A title: its words\n\n{path}\n", await GitAsync(folder.At("origin"), "show", "--format=%s", "--name-only", branch));
        if (open.Length == 0)
            Assert.Contains(
                $"pr create [--base] [main] [--head] [{branch}] [--title] [A title: its words] [--body] [The body.",
                string.Join('\n', calls),
                StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "pr create [--base] [main] [--head] [b] [--title] [The next patch, 9.5.7 to 9.5.8]")]
    [InlineData("17\n", "pr edit [17] [--title] [The next patch, 9.5.7 to 9.5.8]")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RefreshPullRequest_OfAPatch_NamesBothVersions(string open, string expected)
    {
        using var folder = Folder();
        folder.Write("bin/answer-pr-list", open);
        folder.Write("work/ops/.nuke/parameters.json", """{ "ElasticsearchVersion": "9.5.7" }""");
        await SharedCheckout.CommitAsync(folder.At("origin"), folder.At("work"));
        await GitAsync(folder.Path, "clone", "-q", "origin", "clone");
        folder.Write("clone/ops/.nuke/parameters.json", """{ "ElasticsearchVersion": "9.5.8" }""");

        var run = await RunAsync(
            folder,
            "refresh-pull-request.sh",
            folder.At("clone"),
            new() { ["FOLDER"] = "ops", ["BASE"] = "main", ["FILE"] = ".", ["BRANCH"] = "b", ["TITLE"] = "The next patch", ["BODY"] = "-" });

        Assert.True(run.ExitCode == 0, run.All);
        Assert.Contains(expected, await File.ReadAllTextAsync(folder.At("bin/calls")), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Scripts_AsTheyAre_HaveNothingForShellcheck()
    {
        var shellcheck = ProcessRun.OnPath("shellcheck");
        Assert.SkipWhen(shellcheck is null, "shellcheck is not on PATH.");
        var scripts = Directory.GetFiles(Path.Combine(ProcessRun.Repository, ".github", "scripts"));
        Assert.NotEmpty(scripts);

        var run = await ProcessRun.RunAsync(ProcessRun.Start(shellcheck!, ProcessRun.Repository, ["--severity=style", .. scripts], null));

        Assert.True(run.ExitCode == 0, run.All);
    }

    internal static TemporaryFolder Folder()
    {
        LinuxOnly.ForWorkflows();
        var folder = new TemporaryFolder();
        var gh = folder.Write("bin/gh", FakeGh.ReplaceLineEndings("\n"));
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(gh, (UnixFileMode)Convert.ToInt32("755", 8));
        return folder;
    }

    internal static Task<ProcessResult> RunAsync(
        TemporaryFolder folder, string script, string work, Dictionary<string, string?> environment)
    {
        environment["PATH"] = folder.At("bin") + Path.PathSeparator + Environment.GetEnvironmentVariable("PATH");
        environment["HOME"] = folder.Path;
        return ProcessRun.RunAsync(
            ProcessRun.Start(Path.Combine(ProcessRun.Repository, ".github", "scripts", script), work, [], environment));
    }

    internal static async Task<string> GitAsync(string folder, params string[] arguments)
    {
        var run = await ProcessRun.RunAsync(
            ProcessRun.Start(ProcessRun.OnPath("git")!, folder, arguments, new Dictionary<string, string?> { ["HOME"] = folder }));
        Assert.True(run.ExitCode == 0, run.All);
        return run.Output;
    }
}
