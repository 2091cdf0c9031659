using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorum.Features.Images.Pinning;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Versions;

namespace Quorum.Tests.Features.Images;

public sealed class VersionAndLockTests
{
    [Theory]
    [InlineData("9.5.2", "bulk-not-replicated")]
    [InlineData("9.4.7", "time-series-divergence-9.4")]
    [InlineData("9.5.4", "time-series-divergence-9.5")]
    public void Require_KnownBadVersion_IsRefusedWithItsNameAndSourceUnlessThatIsAllowed(string version, string name)
    {
        var error = KnownVersions.Default.Refusal([], version, ["downgrade"])!.ToException();

        Assert.Contains(name, error.Message);
        Assert.Contains("github.com/elastic", error.Message);
        Assert.Contains("--allow-versions", error.Remedy.ToString());
        Assert.Null(KnownVersions.Default.Refusal([], version, [.. KnownVersions.Default.Names]));
        Assert.Contains(name, KnownVersions.Default.ProblemNames([], version));
    }

    [Theory]
    [InlineData("9.5.7", "9.4.7", "keep 9.5.7, which runs now;")]
    [InlineData("9.3.0", "9.4.7", "use 9.4.8;")]
    [InlineData("9.3.0", "9.5.2", "use 9.5.5;")]
    public void Require_KnownBadVersion_NamesOneThatFitsWhatRuns(string running, string target, string wayOut) =>
        Assert.StartsWith(wayOut, KnownVersions.Default.Refusal([running], target)!.Remedy.ToString());

    [Fact]
    public void Require_EachBadVersionFromEachRelease_AdvisesNoVersionThatItRefuses()
    {
        var known = KnownVersions.Default;
        var all = from major in Enumerable.Range(7, 3)
                  from minor in Enumerable.Range(0, 20)
                  from patch in Enumerable.Range(0, 30)
                  select new ElasticsearchVersion(major, minor, patch);
        var advised = 0;

        foreach (var running in all.Where(known.Lists))
        {
            foreach (var bad in known.Versions)
            {
                var wayOut = known.Refusal([$"{running}"], bad.To)!.Remedy.ToString();
                if (Regex.Match(wayOut, @"^(use|keep) ([\d.]+)") is not { Success: true } named) continue;

                Assert.Null(known.Refusal([$"{running}"], named.Groups[2].Value));
                advised++;
            }
        }

        Assert.True(advised > 100, $"only {advised} refusals named a version");
    }

    [Fact]
    public void Require_SeveralProblems_AreToldAtOnce()
    {
        var error = KnownVersions.Default.Refusal(["8.17.2", "8.18.8"], "9.5.2")!.ToException();

        Assert.All(
            ["bulk-not-replicated", "time-series-divergence-9.5", "8.17.2 → 9.5.2", "to-9-needs-8.18", "to-9.1-needs-8.19"],
            part => Assert.Contains(part, error.Message));
    }

    /// <summary>As a person reads an entry: the notes it names are those of the fix, and the last bad release is the one before.</summary>
    [Fact]
    public void Default_EveryBadVersion_EndsRightBeforeTheReleaseWhoseNotesHaveTheFix()
    {
        Assert.NotEmpty(KnownVersions.Default.Versions);
        Assert.All(KnownVersions.Default.Versions, bad =>
        {
            Assert.Matches(@"^github\.com/elastic/elasticsearch/pull/\d+, in the release notes of ", bad.Source);
            Assert.EndsWith($" {bad.FixedIn}", bad.Source);
            var (last, fix) = (ElasticsearchVersion.Parse(bad.To), ElasticsearchVersion.Parse(bad.FixedIn));
            Assert.Equal(last with { Patch = last.Patch + 1 }, fix);
            Assert.All([ElasticsearchVersion.Parse(bad.From), last, fix], version => Assert.True(KnownVersions.Default.Lists(version)));
        });
        Assert.All(KnownVersions.Default.Steps, step => Assert.Matches(@"^(github\.com/elastic|www\.elastic\.co)/", step.Source));
        Assert.Distinct(KnownVersions.Default.Names);
        Assert.True(DateOnly.TryParseExact(KnownVersions.Default.AsOf, "yyyy-MM-dd", out _));
    }

    [Theory]
    [InlineData("8.19.26", 60, "")]
    [InlineData("8.19.26", 61, "check Elasticsearch's release notes")]
    [InlineData("8.19.99", 0, "is not in the list of known versions")]
    public void Doubts_OldListOrUnknownRelease_AreNamed(string running, int days, string says)
    {
        var now = new DateTimeOffset(DateTime.Parse(KnownVersions.Default.AsOf, CultureInfo.InvariantCulture), TimeSpan.Zero).AddDays(days);

        Assert.Contains(says, string.Join('\n', KnownVersions.Default.Doubts(running, now)));
        Assert.Equal(says.Length > 0, KnownVersions.Default.Doubts(running, now).Any());
    }

    [Fact]
    public void Parse_RangeThatIsNoVersion_IsRefused() =>
        Assert.Throws<JsonException>(() =>
            KnownVersions.Parse(
                """
                {"asOf":"2026-01-01","versions":[{"name":"x","from":"nine","to":"9.0.0","fixedIn":"9.0.1","problem":"p",
                "source":"s"}],"steps":[],"releases":{"source":"s","days":{}}}
                """
            ));

    [Theory]
    [InlineData("8.1.2", "")]
    [InlineData("8.1.3", "bad")]
    [InlineData("8.1.4", "bad")]
    [InlineData("8.1.5", "")]
    public void Require_VersionsInAndBesideABadRange_AreToldApart(string version, string problem) =>
        Assert.Equal(problem, string.Join(", ", Few().ProblemNames([], version)));

    [Theory]
    [InlineData("8.1.0", "8.1.1", "")]
    [InlineData("8.1.1", "8.1.0", "downgrade, never starts")]
    [InlineData("7.0.0", "8.0.0", "")]
    [InlineData("7.0.0", "9.0.1", "skipped-major, never starts")]
    // By the day of release. What the list lacks came out later than it, or before its first.
    [InlineData("8.0.1", "8.1.0", "released-earlier")]
    [InlineData("8.0.1", "8.1.1", "")]
    [InlineData("8.0.9", "8.1.2", "released-earlier")]
    [InlineData("8.0.9", "8.1.9", "")]
    [InlineData("6.8.0", "7.0.0", "")]
    // A listed step, its neighbours, and a restart.
    [InlineData("9.0.0", "9.0.2", "")]
    [InlineData("9.0.1", "9.0.2", "blocked, never starts")]
    [InlineData("9.0.2", "9.0.3", "blocked, never starts")]
    [InlineData("9.0.2", "9.0.4", "")]
    [InlineData("9.0.2", "9.0.2", "")]
    // Nothing is known of what is no version.
    [InlineData("nightly", "9.0.1", "")]
    [InlineData("9.0.1", "8.0", "")]
    [InlineData("9.0.1", "8.0.1.0", "")]
    [InlineData("9.0.1", "8.0.01", "")]
    public void AgainstStep_EachKind_IsToldApartFromItsNeighbour(string from, string to, string problem)
    {
        var found = Few().AgainstStep(ElasticsearchVersion.Parse(from), ElasticsearchVersion.Parse(to));

        Assert.Equal(problem, string.Join("; ", found.Select(each => each.Name + (each.NeverStarts ? ", never starts" : ""))));
    }

    [Theory]
    [InlineData("8.0.1", "upgrade to 8.1.2")]
    [InlineData("8.0.2", "upgrade to 8.1.2")]
    [InlineData("8.0.3", "wait for the next release of 8.1")]
    public void AgainstStep_ReleasedEarlier_NamesTheNewestGoodReleaseThatIsNot(string from, string wayOut) =>
        Assert.Equal(wayOut, Assert.Single(Few().AgainstStep(ElasticsearchVersion.Parse(from), new(8, 1, 0))).WayOut);

    /// <summary>Not the shipped list, which grows. Read anew each time, because a list keeps its answers.</summary>
    private static KnownVersions Few() => KnownVersions.Parse(
        """
        {"asOf":"2026-01-01",
        "versions":[{"name":"bad","from":"8.1.3","to":"8.1.4","fixedIn":"8.1.5","problem":"p","source":"s"},
        {"name":"bad-too","from":"9.0.0","to":"9.0.0","fixedIn":"9.0.1","problem":"p","source":"s"}],
        "steps":[{"name":"blocked","fromAtLeast":"9.0.1","fromAtMost":"9.0.2","toAtLeast":"9.0.2","toAtMost":"9.0.3",
        "problem":"p","wayOut":"w","source":"s","neverStarts":true}],
        "releases":{"source":"s","days":{
        "7.0":["2025-01-01"],
        "8.0":["2025-02-01","2025-04-01","2025-05-01","2025-07-01"],
        "8.1":["2025-03-01","2025-04-01","2025-05-01","2025-06-01","2025-07-02"],
        "9.0":["2025-08-01","2025-08-02"]}}}
        """);

    private const string Digest = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    [Fact]
    public void Lock_WrittenAndRead_HasTheDigestAndKeepsTheOthers()
    {
        using var folder = new TempFolder().Write(
            "images/elasticsearch/base.lock.json", """{"images":{"q.test/*":{"digest":null,"pinned":null,"why":"local"}}}""");

        BaseLock.Write(folder.Path, "r.test/es:1.2.3", Digest, new DateTimeOffset(2026, 11, 22, 0, 0, 0, TimeSpan.Zero));

        var read = BaseLock.Read(folder.Path);
        Assert.Equal(Digest, read.DigestOf("r.test/es:1.2.3", requirePinned: true));
        Assert.Null(read.DigestOf("q.test/anything:1", requirePinned: false));
    }

    [Theory]
    [InlineData("q.test/es:1")]
    [InlineData("unknown.test/es:1")]
    public void Lock_NoDigestWhereOneIsNeeded_SaysHowToPin(string reference)
    {
        using var folder = new TempFolder().Write(
            "images/elasticsearch/base.lock.json", """{"images":{"q.test/*":{"digest":null,"pinned":null,"why":"local"}}}""");

        Assert.Contains(
            "PinBaseImage",
            Assert.Throws<StageException>(() => BaseLock.Read(folder.Path).DigestOf(reference, requirePinned: true)).Remedy.ToString());
    }

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("""{"images":{"a:1":{"digest":"sha256:short"}}}""")]
    [InlineData("""{"images":{"a:1":{"digest":null}}}""")]
    public void Lock_Unusable_NamesTheFile(string text)
    {
        using var folder = new TempFolder().Write("images/elasticsearch/base.lock.json", text);

        Assert.Contains("images/elasticsearch/base.lock.json", Assert.Throws<StageException>(() => BaseLock.Read(folder.Path)).Message);
    }

    /// <summary>A digest of another version would be built without a word.</summary>
    [Theory]
    [InlineData("r.test/es:1.2.3", true)]
    [InlineData("r.test/es:1.2.4", false)]
    [InlineData("q.test/anything:1", true)]
    [InlineData("other.test/anything:1", false)]
    public void Lock_Digest_IsForItsReferenceOrForAllThatBeginSo(string reference, bool has) => Assert.Equal(
        has ? Digest : null,
        new BaseLock(new() { ["r.test/es:1.2.3"] = new(Digest, null, null), ["q.test/*"] = new(Digest, null, null) })
            .DigestOf(reference, requirePinned: false));

    [Fact]
    public void Lock_OfThisRepository_Reads() => Assert.NotEmpty(BaseLock.Read(Repository.Root).Images);
}
