using System.Formats.Tar;
using System.IO.Compression;
using System.Text.RegularExpressions;
using Quorum.Commands.Documentation;
using Quorum.Commands.Repository;
using Quorum.Foundation;
using Quorum.Workshop.Packing;

namespace Build.Tests.Workflows;

/// <summary><c>./build.sh Update</c> in the repositories that the releases made.</summary>
public sealed class ReleasedUpdateTests : IDisposable
{
    private const string Deploy = "team/.github/workflows/deploy.yml";

    private static readonly string Commit = new('b', 40);

    private static readonly string Present = Regex.Match(
        File.ReadAllText(Path.Combine(ProcessRun.Repository, "Directory.Build.props")), "(?<=<VersionPrefix>)[0-9.]+").Value;

    private readonly TemporaryFolder _folder = new();

    private readonly SortedDictionary<string, string> _today =
        Template.Files(ProcessRun.Repository, new(TemplateLock.NoRepository, Commit));

    public void Dispose() => _folder.Dispose();

    /// <summary>The law: no line of a new repository's workflows is missing from an updated one.</summary>
    [Theory]
    [InlineData("3a2204c", "1.1.0 1.2.0")]
    [InlineData("5d55f744", "1.2.0")]
    public void Repository_OfARelease_GetsTodaysWorkflowsAndEachStepOnce(string release, string passed)
    {
        var update = Unpacked(release);

        var outcome = update.Run(dryRun: false);

        var workflows = _today.Where(file => file.Key.StartsWith(".github", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(workflows);
        Assert.All(workflows, file => Assert.Equal(
            WithoutComments(file.Value.Replace("{{repository}}", TemplateLock.NoRepository).Replace("{{commit}}", Commit)),
            WithoutComments(File.ReadAllText(_folder.At($"team/{file.Key}")))));
        Assert.Equal(passed, string.Join(' ', ReleasesIn(outcome)));
        Assert.Empty(outcome.Facts);
        Assert.Empty(update.Run(dryRun: false).Next);
    }

    [Theory]
    [InlineData("3a2204c")]
    [InlineData("5d55f744")]
    public void Repository_OfARelease_KeepsItsElasticsearch(string release)
    {
        var update = Unpacked(release);
        string[] files = [_folder.At("team/.nuke/parameters.json"), _folder.At("team/images/elasticsearch/base.lock.json")];
        var before = files.Select(File.ReadAllText).ToList();

        update.Run(dryRun: false);

        Assert.All(before, text => Assert.Contains("8.19.", text));
        Assert.Equal(before, files.Select(File.ReadAllText));
    }

    [Fact]
    public void Production_WithAConditionOfItsOwn_KeepsItAndIsWarnedOfEachTime()
    {
        var update = Unpacked("3a2204c");
        var own = File.ReadAllText(_folder.At(Deploy)).Replace("needs: staging", "needs: staging\n    if: success()");
        _folder.Write(Deploy, own);

        StageOutcome[] outcomes = [update.Run(dryRun: false), update.Run(dryRun: false)];

        Assert.DoesNotContain("PRODUCTION_BY_HAND", File.ReadAllText(_folder.At(Deploy)));
        Assert.All(outcomes, outcome => Assert.Matches(
            "PRODUCTION_BY_HAND does not hold back the job production .* if: vars", Assert.Single(outcome.Facts).Value));
    }

    [Fact]
    public void Production_RenamedInAFileFromWindows_GetsTheGate()
    {
        var update = Unpacked("3a2204c");
        var renamed = File.ReadAllText(_folder.At(Deploy)).Replace("  production:", "  live:");
        _folder.Write(Deploy, renamed.ReplaceLineEndings("\r\n"));

        update.Run(dryRun: false);

        var updated = File.ReadAllText(_folder.At(Deploy));
        Assert.Matches("  live:\r\n    needs: staging\r\n    if: vars.PRODUCTION_BY_HAND[^\n]*\r\n    uses: ", updated);
    }

    [Fact]
    public void Changelog_OfThisVersion_BeginsWithIt() =>
        Assert.Equal(Present, Regex.Match(Changelog.Packaged.Text, @"(?m)(?<=^## )[0-9.]+").Value);

    private static IEnumerable<string> ReleasesIn(StageOutcome outcome) => outcome.Next
        .SelectMany(step => Regex.Matches(step, "(?<=^once, for )[0-9.]+"))
        .Select(release => release.Value)
        .Distinct();

    private static string WithoutComments(string yaml) => Regex.Replace(yaml.ReplaceLineEndings("\n"), "(?m)^#.*\n", "");

    private Update Unpacked(string release)
    {
        Assert.SkipWhen(ProcessRun.OnPath("git") is null, "git is not on PATH.");
        var archive = Path.Combine(ProcessRun.Repository, "tests/cases/released", release, "repository.tgz");
        using var files = new GZipStream(File.OpenRead(archive), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(files, Directory.CreateDirectory(_folder.At("team")).FullName, overwriteFiles: true);

        var first = File.ReadAllText(Path.Combine(ProcessRun.Repository, "workshop/Template/first.lock.json"));
        _folder.Write("packaged/first.lock.json", first);
        _folder.Write("packaged/template.lock.json", _today[TemplateLock.InRepository].Replace(Template.Version, Present));
        return new(_folder.At("team"), _folder.At("packaged"));
    }
}
