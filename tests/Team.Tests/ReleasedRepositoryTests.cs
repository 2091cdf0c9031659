using System.Text.RegularExpressions;

namespace Team.Tests;

/// <summary>
/// Upgrades a repository that an earlier release created to this checkout's packages, as docs/getting-started/your-repository.md describes.
/// </summary>
public sealed class ReleasedRepositoryTests(Workstation workstation) : IClassFixture<Workstation>
{
    private static readonly string Folder = Path.Combine(ProcessRun.Repository, "tests", "cases", "released");

    private static readonly string[] ReleaseNames =
        [.. Directory.GetFiles(Folder, "repository.tgz", SearchOption.AllDirectories).Select(file => Directory.GetParent(file)!.Name)];

    public static IEnumerable<TheoryDataRow<string>> Releases => ReleaseNames.Order(StringComparer.Ordinal)
        .Select(name => new TheoryDataRow<string>(name)
            .WithTrait(Tier.Name, name == ReleasedState.Newest ? Tier.EveryCommit : Tier.Scheduled));

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Repository_WithCurrentPackages_PrintsItsStepsOnceAndKeepsItsCluster(string release)
    {
        await workstation.RunAsync(release, $"tar -xzf '{Folder}/{release}/repository.tgz' && git init -q");
        ReleasedState.Unpack($"{Folder}/{release}/settled.tgz", workstation.PathOf(release));
        var version = await PackAsync(workstation.PathOf($"{release}/.nuke/packages"));
        workstation.Edit($"{release}/Directory.Build.props", text => Regex.Replace(text, "(?<=<QuorumVersion>)[^<]+", version));

        var update = await workstation.RunAsync(release, "./build.sh Update");
        var deploy = await workstation.RunAsync(release, "./build.sh Deploy");

        TestContext.Current.TestOutputHelper!.WriteLine(update);
        Assert.Contains($"one-time step for {version.Split('-')[0]}: ", update);
        Assert.DoesNotContain("one-time step for ", await workstation.RunAsync(release, "./build.sh Update"));
        Assert.Matches("SmokeTestCluster +Unchanged", deploy);
        Assert.Matches("\"count\": ?20\\b", await workstation.RunAsync(release, "./build.sh Curl /shop-books/_count --curl-as elastic"));
        await workstation.RunAsync(release, "./build.sh LocalDown --forget");
    }

    /// <summary>Packs the assemblies that were built for the tests, without compiling them again.</summary>
    /// <returns>The packages' version.</returns>
    private async Task<string> PackAsync(string feed)
    {
        const string packagePrefix = "Quorum.Templates.";
        await workstation.RunAsync(".", $"""
            cd "$CHECKOUT"
            NUGET_PACKAGES=$NUGET_FALLBACK_PACKAGES NUGET_FALLBACK_PACKAGES= dotnet build/bin/Debug/_build.dll Pack --pack-folder '{feed}'
            """);
        return Path.GetFileNameWithoutExtension(Assert.Single(Directory.GetFiles(feed, $"{packagePrefix}*")))[packagePrefix.Length..];
    }
}
