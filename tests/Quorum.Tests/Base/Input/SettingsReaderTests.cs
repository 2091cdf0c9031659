using Quorum.Base.Clients.Local;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Tests.Base.Input;

public sealed class SettingsReaderTests
{
    private static readonly Dictionary<string, string> Good = new()
    {
        ["Cloud"] = "local",
        ["ClusterName"] = "quorum-local",
        ["DeployRegion"] = "us-east-1",
        ["DeployAccount"] = "000000000000",
        ["LocalPort"] = "4599",
        ["LocalRuntime"] = "auto",
        ["ZoneCount"] = "3",
        ["SlotsPerZone"] = "1",
        ["SlotInstanceType"] = "m6i.large",
        ["VolumeSize"] = "100",
        ["VpcCidr"] = "10.42.0.0/16",
        ["RepositoryName"] = "quorum/elasticsearch",
        ["ElasticsearchVersion"] = "8.17.2",
        ["BaseImage"] = "docker.elastic.co/elasticsearch/elasticsearch:8.17.2",
        ["ImagePlatform"] = "linux/amd64",
        ["ClusterAccess"] = "direct",
        ["WriteProbe"] = "true",
    };

    [Fact]
    public void Read_GoodValues_AreTaken()
    {
        var settings = Read([]);
        Assert.Equal(("quorum-local", 4599, 3, 1, CloudKind.Local, true),
            (settings.ClusterName, settings.LocalPort, settings.ZoneCount, settings.SlotsPerZone, settings.Cloud, settings.WriteProbe));
        Assert.Empty(settings.SkipRules);
    }

    [Theory]
    [InlineData("Cloud", "")]
    [InlineData("Cloud", "azure")]
    [InlineData("Cloud", "1")]
    [InlineData("ClusterName", "")]
    [InlineData("ClusterName", "Quorum")]
    [InlineData("ClusterName", "a--b")]
    [InlineData("ClusterName", "ends-")]
    [InlineData("ClusterName", "much-too-long-a-name-for-aws")]
    [InlineData("ClusterName", "line\nbreak")]
    [InlineData("DeployRegion", "frankfurt")]
    [InlineData("DeployRegion", "us-east-1a")]
    [InlineData("DeployAccount", "12345")]
    [InlineData("DeployAccount", "12345678901a")]
    [InlineData("LocalPort", "80")]
    [InlineData("LocalPort", "65536")]
    [InlineData("LocalPort", "4,599")]
    [InlineData("LocalPort", "-1")]
    [InlineData("LocalPort", "99999999999")]
    [InlineData("LocalRuntime", "docker")]
    [InlineData("ZoneCount", "2")]
    [InlineData("ZoneCount", "4")]
    [InlineData("ZoneCount", "three")]
    [InlineData("SlotsPerZone", "0")]
    [InlineData("SlotsPerZone", "31")]
    [InlineData("SlotInstanceType", "large")]
    [InlineData("SlotInstanceType", "m6i.huge")]
    [InlineData("VolumeSize", "9")]
    [InlineData("VolumeSize", "65537")]
    [InlineData("VolumeSize", "100GB")]
    [InlineData("VpcCidr", "10.42.0.0")]
    [InlineData("VpcCidr", "10.42.0.0/24")]
    [InlineData("VpcCidr", "10.42.1.1/16")]
    [InlineData("VpcCidr", "8.8.0.0/16")]
    [InlineData("VpcCidr", "fd00::/16")]
    [InlineData("RepositoryName", "Quorum/es")]
    [InlineData("RepositoryName", "/es")]
    [InlineData("RepositoryName", "es:latest")]
    [InlineData("ElasticsearchVersion", "8.17")]
    [InlineData("ElasticsearchVersion", "latest")]
    [InlineData("BaseImage", "docker.elastic.co/elasticsearch/elasticsearch")]
    [InlineData("BaseImage", "docker.elastic.co/elasticsearch/elasticsearch:8.16.0")]
    [InlineData("BaseImage", "localhost:5000/elasticsearch")]
    [InlineData("ImagePlatform", "amd64")]
    [InlineData("ClusterAccess", "vpn")]
    [InlineData("WriteProbe", "yes")]
    [InlineData("WriteProbe", "")]
    [InlineData("InfraOptions", "natGateways")]
    [InlineData("InfraOptions", "=one")]
    [InlineData("InfraOptions", "refresh=maybe")]
    [InlineData("InfraOptions", "volumeIops=many")]
    public void Read_OneBadValue_IsTheOneProblemNamed(string parameter, string value)
    {
        var problem = Assert.Single(Problems(new() { [parameter] = value }));
        Assert.Equal((parameter, value), (problem.Parameter, problem.Value));
        Assert.NotEmpty(problem.Right);
    }

    [Fact]
    public void Read_SeveralBadValues_AreAllNamedAtOnce()
    {
        var problems = Problems(new() { ["ZoneCount"] = "x", ["LocalPort"] = "1", ["Cloud"] = "moon", ["WriteProbe"] = "maybe" });
        Assert.Equal(["Cloud", "LocalPort", "WriteProbe", "ZoneCount"], problems.Select(problem => problem.Parameter).Order());
    }

    [Fact]
    public void Read_BothPlatforms_AreRightOnEitherProcessor()
    {
        Assert.Equal(
            ["linux/amd64", "linux/arm64"],
            Read(new() { ["SlotInstanceType"] = "m7g.large", ["ImagePlatform"] = "linux/amd64+linux/arm64" }).Platforms);
        Assert.Equal(
            ["linux/amd64", "linux/arm64"],
            Read(new() { ["SlotInstanceType"] = "m6i.large", ["ImagePlatform"] = "linux/amd64+linux/arm64" }).Platforms);
    }

    [Theory]
    [InlineData("m6i.large", "linux/arm64", "expected linux/amd64")]
    [InlineData("m7g.large", "linux/amd64", "expected linux/arm64")]
    public void Read_PlatformOfAnotherProcessor_IsRefusedOnAwsOnly(string type, string platform, string right)
    {
        var given = new Dictionary<string, string> { ["SlotInstanceType"] = type, ["ImagePlatform"] = platform };
        Assert.Equal(platform, Read(given).Platform);

        var problem = Assert.Single(Problems(new(given) { ["Cloud"] = "aws", ["DeployAccount"] = "123456789012" }));
        Assert.StartsWith(right, problem.Right);
    }

    [Theory]
    [InlineData("linux/amd64", "linux/arm64")]
    [InlineData("linux/amd64+linux/arm64", "linux/amd64+linux/arm64")]
    public void Settings_OnAnArmEngine_GiveBothImagesItsProcessor(string given, string built)
    {
        var health = new LocalCloudHealth("ok", "1", 1, "", "containers", "") { Platform = "linux/arm64" };

        var settings = ResolvedSettings.Of(Read(new() { ["ImagePlatform"] = given }), health);

        Assert.Equal(built, settings.Platform);
        Assert.Equal("linux/arm64", settings.OfKibana.Platform);
    }

    [Fact]
    public void Read_ArmPlatformOnGraviton_IsRight() =>
        Assert.Equal("m7g.large", Read(new() { ["SlotInstanceType"] = "m7g.large", ["ImagePlatform"] = "linux/arm64" }).InstanceType);

    [Fact]
    public void Read_EmbeddedAccountOnAws_IsRefused() =>
        Assert.Equal("DeployAccount", Assert.Single(Problems(new() { ["Cloud"] = "aws" })).Parameter);

    [Fact]
    public void Read_VersionChangedWithoutBaseImage_NamesTheImage() =>
        Assert.Equal("BaseImage", Assert.Single(Problems(new() { ["ElasticsearchVersion"] = "8.17.3" })).Parameter);

    /// <summary>Changing the version is one parameter, not two.</summary>
    [Fact]
    public void Read_BaseImageNotGiven_FollowsTheVersion()
    {
        var changes = new Dictionary<string, string> { ["BaseImage"] = "", ["ElasticsearchVersion"] = "8.17.3" };
        Assert.Equal("docker.elastic.co/elasticsearch/elasticsearch:8.17.3", Read(changes).BaseImage);
        changes["ElasticsearchVersion"] = "8.17";
        Assert.Equal("ElasticsearchVersion", Assert.Single(Problems(changes)).Parameter);
    }

    [Theory]
    [InlineData("a=1;b=2", null, "b=3 c=4", "a=1;b=3;c=4")]
    [InlineData("stateBackend=s3://s?region=r;allow=es-a1", "natGateways=one", "allow=es-b1",
        "stateBackend=s3://s?region=r;natGateways=one;allow=es-b1")]
    [InlineData("a=1;a=2", "", null, "a=1;a=2")]
    public void InfraOptions_OfSeveralSources_AreMergedKeyByKey(string? file, string? environment, string? command, string merged) =>
        Assert.Equal(merged, InfraOptions.Merge([file, environment, command]));

    [Fact]
    public void Read_InfraOptionsOfAllKinds_AreTypedBesideTheParameters()
    {
        const string options = "kmsKey=own; volumeIops=4000 bastion=no stateBackend=s3://state?region=r refresh=off allow=es-a1-data+key";
        var settings = Read(new() { ["InfraOptions"] = options, ["SlotsPerZone"] = "4", ["SlotInstanceType"] = "r6i.large" });
        var infra = settings.Infra;
        Assert.Equal(("own", 4000, false, "s3://state?region=r"), (infra.KmsKey, infra.VolumeIops, infra.Bastion, infra.StateBackend));
        Assert.Equal((12, "r6i.large", false), (infra.Slots.Count, infra.MasterInstanceType, infra.LoadBalancer));
        Assert.False(settings.Provision.Refresh);
        Assert.Equal(["es-a1-data", "key"], settings.Provision.Allow);
    }

    [Fact]
    public void Read_AMalformedPairAmongWrongValues_ListsAllByTheNamesOfTheParameters()
    {
        var problems = Problems(
            new() { ["VpcCidr"] = "10.0.0.0/24", ["SlotInstanceType"] = "t3.nano", ["InfraOptions"] = "natGateways=none colour=red x" });
        Assert.Equal(
            ["InfraOptions colour", "InfraOptions natGateways=none", "InfraOptions x", "SlotInstanceType t3.nano", "VpcCidr 10.0.0.0/24"],
            problems.Select(problem => $"{problem.Parameter} {problem.Value}").Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("SlotsPerZone", "31", null)]
    [InlineData("VolumeSize", "9", null)]
    [InlineData("LocalPort", "80", null)]
    [InlineData("ClusterAccess", "smm", "ssm")]
    public void Read_ANearMiss_SuggestsAWordButNoOtherNumber(string parameter, string value, string? instead) =>
        Assert.Equal(instead, Assert.Single(Problems(new() { [parameter] = value })).Instead);

    private static QuorumSettings Read(Dictionary<string, string> changes) =>
        SettingsReader.Read("/repo", "local", name => changes.GetValueOrDefault(name) ?? Good.GetValueOrDefault(name));

    private static IReadOnlyList<InputProblem> Problems(Dictionary<string, string> changes) =>
        Assert.Throws<InputException>(() => Read(changes)).Problems;
}
