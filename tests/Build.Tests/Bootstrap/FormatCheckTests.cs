namespace Build.Tests.Bootstrap;

/// <summary>Runs TestFormat in a tiny repository, where a git tag represents the commit of the first release.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class FormatCheckTests
{
    [Fact]
    public async Task TestFormat_OfOldChangedAndNewFiles_NamesOnlyTheChangedAndTheNew()
    {
        await using var copy = new RepositoryCopy();
        copy.Write("Quorum.slnx", """<Solution><Project Path="code/Code.csproj" /></Solution>""");
        copy.Write("code/Code.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net{Environment.Version.ToString(2)}</TargetFramework></PropertyGroup>
            </Project>
            """);
        copy.Write("code/Old.cs", "class   Old;\n");
        copy.Write("code/Changed.cs", "class Changed;\n");
        await GitAsync(copy, "init");
        await GitAsync(copy, "add", "code");
        await GitAsync(copy, "-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "--no-gpg-sign", "-m", "first");
        await GitAsync(copy, "tag", "--no-sign", "4be3468");
        copy.Write("code/Changed.cs", "class   Changed;\n");
        copy.Write("code/Größe.cs", "class   Size;\n");
        copy.Write("code/.gitignore", "scratch/\n");
        copy.Write("code/scratch/Ignored.cs", "class   Ignored;\n");

        var run = await copy.RunAsync("TestFormat");

        Assert.True(run.All.Contains("dotnet format found", StringComparison.Ordinal), run.All);
        Assert.Contains("Changed.cs", run.All);
        Assert.Contains("Größe.cs", run.All);
        Assert.DoesNotContain("Old.cs", run.All);
        Assert.DoesNotContain("Ignored.cs", run.All);
        Assert.NotEqual(0, run.ExitCode);
    }

    [Fact]
    public async Task TestFormat_InACloneWithoutTheFirstRelease_ExplainsHowToFetchIt()
    {
        await using var copy = new RepositoryCopy();
        await GitAsync(copy, "init");

        var run = await copy.RunAsync("TestFormat");

        Assert.True(run.All.Contains("git fetch --unshallow", StringComparison.Ordinal), run.All);
        Assert.NotEqual(0, run.ExitCode);
    }

    private static async Task GitAsync(RepositoryCopy copy, params string[] arguments)
    {
        var git = ProcessRun.OnPath("git");
        Assert.SkipWhen(git is null, "git is not on PATH.");

        var run = await ProcessRun.RunAsync(ProcessRun.Start(git, copy.Root, arguments, null));
        Assert.True(run.ExitCode == 0, run.All);
    }
}
