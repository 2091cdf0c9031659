using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Pinning;
using Quorum.Features.Images.Pinning;
using Quorum.Foundation;
using Quorum.Hosting.Input;
using Quorum.Pipeline.Plan;
using Quorum.Rollout.Versions;

namespace Build.Tests.BadInput;

/// <summary>Files of the repository that people edit and merge by hand.</summary>
public sealed class RepositoryFileTests : IDisposable
{
    private const string Ami = "ami-0123456789abcdef0";

    private const string TeamKnownVersionsJson = """
        { "asOf": "2099-01-01",
          "versions": [{ "name": "ours", "from": "8.19.0", "to": "8.19.1", "fixedIn": "8.19.2", "problem": "slow", "source": "we" }],
          "steps": [], "releases": { "source": "we", "days": { "8.19": ["2025-07-29"] } } }
        """;

    private readonly TemporaryFolder _root = new();

    [Theory]
    [InlineData("{}", "it has no \"images\"")]
    [InlineData("""{ "images": { "es:1": null } }""", "es:1 needs a digest (sha256:")]
    [InlineData("{ \"images\": {},\n\"images\": {} }", "line 2 has")]
    [InlineData("{\n<<<<<<< HEAD", "line 2: not valid JSON: this is git's conflict marker")]
    public void BaseLock_Damaged_ReportsTheProblem(string text, string expectedText)
    {
        _root.Write("images/elasticsearch/base.lock.json", text);
        Assert.Contains(
            $"base.lock.json cannot be used: {expectedText}", Assert.Throws<StageException>(() => BaseLock.Read(_root.Path)).Message);
    }

    [Theory]
    [InlineData("\"architecture\": \"x86_64\"", "local has no \"region\"")]
    [InlineData("\"region\": \"us-east-1\", \"architecture\": \"amd64\"", "local has no \"architecture\" (x86_64 or arm64)")]
    public void AmiLock_WithoutAField_NamesIt(string fields, string expectedText)
    {
        _root.Write(AmiLock.FileName, $$"""{ "local": { "ami": "{{Ami}}", {{fields}} } }""");
        Assert.EndsWith(expectedText, Assert.Throws<StageException>(() => SettingsWarnings.Of(Settings()).ToList()).Message);
    }

    [Fact]
    public void AmiLock_OfAnotherRegion_IsAWarning()
    {
        _root.Write(AmiLock.FileName, $$"""{ "local": { "ami": "{{Ami}}", "region": "eu-west-1", "architecture": "x86_64" } }""");
        Assert.Empty(SettingsWarnings.Of(Settings("--deploy-region eu-west-1")));
        Assert.Contains("for eu-west-1 and x86_64, not for us-east-1", Assert.Single(SettingsWarnings.Of(Settings())));
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(0, true)]
    [InlineData(1, true)]
    public void KnownVersions_OfTheRepository_CountUnlessTheyAreOlder(int daysLater, bool isUsed)
    {
        Assert.Same(KnownVersions.Default, Settings().KnownVersions);
        var day = DateOnly.ParseExact(KnownVersions.Default.AsOf, "O").AddDays(daysLater);
        _root.Write(KnownVersionsFile.Name, TeamKnownVersionsJson.Replace("2099-01-01", $"{day:O}"));

        Assert.Equal(isUsed, RollPolicies.For(Settings()).KnownVersions.Names.Contains("ours"));
        Assert.Equal(isUsed, Record.Exception(() => Settings("--allow-versions ours")) is null);
        Assert.Equal(isUsed, !SettingsWarnings.Of(Settings()).Any());
    }

    [Theory]
    [InlineData("2099-01-01", "1.1.2099", "\"1.1.2099\" is not a date")]
    [InlineData("\"fixedIn\"", "\"fixed\"", "the object that ends in line 2 lacks 'fixedIn'")]
    [InlineData("[]", "[null]", "an entry is null")]
    [InlineData("[]", "null", "line 3 has")]
    [InlineData("\"8.19\"", "\"8.019\"", "8.019.0 is not a version")]
    public void KnownVersions_Damaged_ReportTheProblem(string validText, string invalidText, string expectedText)
    {
        _root.Write(KnownVersionsFile.Name, TeamKnownVersionsJson.Replace(validText, invalidText));
        Assert.Contains($"known-versions.json cannot be used: {expectedText}", Assert.Throws<StageException>(() => Settings()).Message);
    }

    public void Dispose() => _root.Dispose();

    private QuorumSettings Settings(string line = "") => GivenSettings.Read(TestInput.Read(line) with { Root = _root.Path });
}
