using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Team.Tests;

/// <summary>Updates a repository of an earlier release to this checkout's packages, as docs/guides/updating.md describes.</summary>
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
        var version = await PrepareUpdateAsync(release);

        var update = await workstation.RunAsync(release, "./build.sh Update");
        var deploy = await workstation.RunAsync(release, "./build.sh Deploy");

        TestContext.Current.TestOutputHelper!.WriteLine(update);
        Assert.Contains($"one-time step for {version.Split('-')[0]}: ", update);
        Assert.DoesNotContain(".merge", update);
        Assert.DoesNotContain("one-time step for ", await workstation.RunAsync(release, "./build.sh Update"));
        Assert.Matches("SmokeTestCluster +Unchanged", deploy);
        Assert.Matches("\"count\": ?20\\b", await workstation.RunAsync(release, "./build.sh Curl /shop-books/_count --curl-as elastic"));
        await workstation.RunAsync(release, "./build.sh LocalDown --forget");
    }

    /// <summary>The repository's last commit enlarges the index buffer. One cluster never had it, and the other rolled it back.</summary>
    [Theory]
    [InlineData("settled", "HEAD~")]
    [InlineData("rolled-back", "HEAD")]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Repository_OfRelease200_RestartsNoNodeAndKeepsTheIndexBufferOff(string state, string commit)
    {
        const string release = "8a096f56";
        await workstation.RunAsync(state, $"tar -xzf '{Folder}/{release}/repository.tgz' && git reset -q --hard {commit}");
        ReleasedState.Unpack($"{Folder}/{release}/{state}.tgz", workstation.PathOf(state));
        await PrepareUpdateAsync(state);
        await workstation.RunAsync(state, """
            ./build.sh Update
            git add -A
            git -c user.name=t -c user.email=t@example.org commit -q --no-gpg-sign -m 'Update Quorum'
            """);

        var deploy = await workstation.RunAsync(state, "./build.sh Deploy");

        Assert.Matches("RollService +Unchanged", deploy);
        Assert.Empty(JsonNode.Parse(File.ReadAllText(workstation.PathOf($"{state}/artifacts/run.json")))!["restartedSlots"]!.AsArray());
        var settings = await workstation.RunAsync(state, "./build.sh Curl '/_nodes/settings?flat_settings=true' --curl-as elastic");
        Assert.Contains("cluster.name", settings);
        Assert.DoesNotContain("indices.memory.index_buffer_size", settings);
        await workstation.RunAsync(state, "./build.sh LocalDown --forget");
    }

    /// <summary>Does what the manual asks for before <c>Update</c>.</summary>
    /// <returns>The new version of Quorum.</returns>
    private async Task<string> PrepareUpdateAsync(string repo)
    {
        await workstation.RunAsync(repo, ReleasedState.EditsByHand);
        var version = await PackAsync(workstation.PathOf($"{repo}/.nuke/packages"));
        workstation.Edit($"{repo}/Directory.Build.props", text => Regex.Replace(text, "(?<=<QuorumVersion>)[^<]+", version));
        return version;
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
