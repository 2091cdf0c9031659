using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Hosting.Input;
using Quorum.Pipeline.Plan;
using Quorum.Pipeline.SmokeTestCluster;

namespace Build.Tests.BadInput;

/// <summary>
/// Tests input as users write it. The first arguments of a test case are the command line, the environment variables and the profile's
/// file.
/// </summary>
public sealed class InputReaderTests
{
    [Theory]
    [InlineData("true True 1 yes YES on", true)]
    [InlineData("false False 0 no off", false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Switch_InAnySpellingAndSource_IsParsedCorrectly(string spellings, bool isOn)
    {
        var switches = TestInput.Build.Parameters.Where(each => each.Kind == ParameterKind.Switch).Select(each => each.Name).ToList();
        Assert.Superset(new HashSet<string> { "DryRun", "Forget", "EcsAlone", "WriteProbe", "Plan" }, switches.ToHashSet());
        foreach (var (name, word) in switches.SelectMany(name => spellings.Split(' ').Select(word => (name, word))))
            Assert.All(
                [
                    TestInput.Read($"--{name} {word}"),
                    TestInput.Read("", $"{name}={word}"),
                    TestInput.Read("", "", $$"""{ "{{name}}": "{{word}}" }"""),
                ],
                input => Assert.Equal((0, isOn), (input.Problems.Count, input.IsOn(name))));
    }

    [Theory]
    [InlineData("Status --profile local", "")]
    [InlineData("Status", "NUKE_PROFILE=local")]
    public void Profile_Local_IsTheDefaultAndNeedsNoFile(string line, string variables)
    {
        var input = TestInput.Read(line, variables);
        Assert.Empty(input.Problems);
        Assert.Equal(("local", "quorum-local"), (input.Profile, input.Text("ClusterName")));
    }

    [Theory]
    [InlineData("--dry-run BuildImage", "", "BuildImage")]
    [InlineData("--dry-run true build-image", "", "BuildImage")]
    [InlineData("--json Status", "", "Status")]
    [InlineData("--infra-options natGateways=one Plan", "", "Plan")]
    [InlineData("--profile staging Plan", "", "Plan")]
    [InlineData("LocalUp+plan --volume-size 200 Status", "", "LocalUp Plan Status")]
    [InlineData("--target plan Status", "", "Plan Status")]
    [InlineData("Bench --bench-points roll deploy", "", "Bench")]
    [InlineData("Deploy --skip BuildImage PushToEcr", "", "Deploy")]
    [InlineData("--cluster-name test", "", "")]
    [InlineData("", "TARGET=Status", "Status")]
    [InlineData("Plan", "TARGET=Destroy", "Plan")]
    [InlineData("", "TARGET=x86_64-linux-gnu|HOST=desk|SKIP=flake8,mypy|ROOT=/nowhere|VERBOSITY=3|PLAN=pro|JSON={}|PARTITION=aws", "")]
    public void Targets_InAnyPosition_AreRecognized(string line, string variables, string targets)
    {
        var input = TestInput.Read(line, variables);
        Assert.Empty(input.Problems);
        Assert.Equal(targets, string.Join(' ', input.Targets));
    }

    [Theory]
    [InlineData("", "", """{ "VolumeSize": "300 " }""", "VolumeSize", "300")]
    [InlineData("", "", """{ /* GiB */ "VolumeSize": 300.0, }""", "VolumeSize", "300")]
    [InlineData("", "VOLUME_SIZE=300\r\n", null, "VolumeSize", "300")]
    [InlineData("--volume-size \u200b300\u00a0", "", null, "VolumeSize", "300")]
    [InlineData("", "VOLUME_SIZE=", """{ "VolumeSize": "300" }""", "VolumeSize", "300")]
    [InlineData("", "NUKE_VOLUME_SIZE=200", """{ "VolumeSize": "300" }""", "VolumeSize", "200")]
    [InlineData("Plan --dry-run\r", "DRY_RUN=perhaps", null, "DryRun", "true")]
    [InlineData("", "", """{ "DryRun": true }""", "DryRun", "true")]
    [InlineData("--base-image ", "", """{ "BaseImage": "mine:1" }""", "BaseImage", "")]
    [InlineData("Destroy --delete-data es-a1-data, es-b1-data key", "", null, "DeleteData", "es-a1-data+es-b1-data+key")]
    [InlineData("", "ALLOW=es-a1-data, es-b1-data", null, "Allow", "es-a1-data+es-b1-data")]
    [InlineData("", "", """{ "ImagePlatform": ["linux/arm64", "linux/amd64"] }""", "ImagePlatform", "linux/arm64+linux/amd64")]
    [InlineData("Deploy --skip buildimage,push-to-ecr", "", null, "Skip", "BuildImage+PushToEcr")]
    [InlineData("--deploy-region eu-central-9 --new-region eu-central-9", "", null, "DeployRegion", "eu-central-9")]
    [InlineData("--deploy-region mx-central-1", "", null, "DeployRegion", "mx-central-1")]
    [InlineData("Curl --no-logo /_nodes", "", null, "CurlPath", "/_nodes")]
    [InlineData("--no-logo curl deploy", "", null, "CurlPath", "deploy")]
    [InlineData("", "HOST=Terminal", null, "Host", "Terminal")]
    public void Value_AsPeopleWriteIt_IsTaken(string line, string variables, string? file, string name, string value)
    {
        var input = TestInput.Read(line, variables, file);
        Assert.Empty(GivenSettings.AllProblems(input));
        Assert.Equal(value, input.Text(name));
    }

    [Theory]
    [InlineData("--infra-options natGateways=one clientCidrs=10.7.0.0/16, 10.8.0.0/16 Plan", "", null)]
    [InlineData("--infra-options natGateways=one,clientCidrs=10.7.0.0/16+10.8.0.0/16", "", null)]
    [InlineData("", "INFRA_OPTIONS=clientCidrs=10.7.0.0/16 10.8.0.0/16, natGateways=one;", null)]
    [InlineData("", "", """{ "InfraOptions": ["natGateways=one", "clientCidrs=10.7.0.0/16, 10.8.0.0/16"] }""")]
    [InlineData("", "", """{ "InfraOptions": { "natGateways": "one", "clientCidrs": ["10.7.0.0/16", "10.8.0.0/16"] } }""")]
    [InlineData(
        "--infra-options natGateways=one",
        "INFRA_OPTIONS=natGateways=none",
        """{ "InfraOptions": { "clientCidrs": "10.7.0.0/16, 10.8.0.0/16" } }""")]
    public void InfraOptions_InAnyForm_AreAllTaken(string line, string variables, string? file)
    {
        var input = TestInput.Read(line, $"{variables}|CLOUD=aws|DEPLOY_ACCOUNT=123456789012", file);
        Assert.Empty(input.Problems);
        var infra = GivenSettings.Read(input).Infra;
        Assert.Equal(("one", "10.7.0.0/16,10.8.0.0/16"), (infra.NatGateways, string.Join(',', infra.ClientCidrs)));
    }

    [Theory]
    [InlineData("Destroy --dry-run maybe", "DryRun = maybe: expected true or false")]
    [InlineData("Destroy --dry-run ", "DryRun = (empty): expected true or false")]
    [InlineData("Destroy \u2014dry-run", "Argument = \u2014dry-run: this has a typographic dash; type plain hyphens: --dry-run")]
    [InlineData("Deploy --allow a \u2013\u2013dry\u2011run", "type plain hyphens: --dry-run")]
    [InlineData("Deploy --allow a dry-run", "Argument = dry-run: not a target of this build; did you mean --dry-run?")]
    [InlineData("Deploy --allow a,--dry-run", "Allow = --dry-run: expected a name")]
    [InlineData("Drill --drill-slot es-a1\u00a0--dry-run", "DrillSlot = es-a1<U+00A0>--dry-run: a pasted non-standard space")]
    [InlineData("--since Plan", "Since = Plan: this could be a target or the value of --since.")]
    [InlineData("--allow a plan", "Allow = plan: this could be a target or the value of --allow.")]
    [InlineData("Plan --cluster-name my deploy", "Argument = deploy: this could be a second target")]
    [InlineData("Plan --target Deploy", "Argument = Plan: put all targets after --target")]
    [InlineData(" --no-logo", "Argument = (empty): not a target")]
    [InlineData("Deploy --profile ", "Profile = (empty)")]
    [InlineData("Deploy --root nowhere", "Root = nowhere: expected a repository with a .nuke folder")]
    [InlineData("Deploy --host desk", "Host = desk: expected one of")]
    [InlineData("Deploy --api-key=abc", "Argument = --api-key=(secret): not a parameter")]
    [InlineData("Plan --volume-size -5", "VolumeSize = -5: expected a whole number")]
    [InlineData("Plan --volume-size 200 GiB", "Argument = GiB: not a target")]
    [InlineData("Plan --cloud local,aws", "Cloud = local,aws: expected local")]
    [InlineData("Plan --deploy-region eu-cental-1", "DeployRegion = eu-cental-1: not a known AWS region; did you mean eu-central-1?")]
    [InlineData("Plan --deploy-region eu-central-8 --new-region eu-central-9", "add --new-region eu-central-8")]
    [InlineData(
        "Plan --elasticsearch-version 8.19.026", "ElasticsearchVersion = 8.19.026: expected major.minor.patch without leading zeros")]
    [InlineData("Plan --repository-name 123456789012.dkr.ecr.eu-west-1.amazonaws.com/es", "without the registry's address")]
    [InlineData("Plan --infra-options stateBackend=s3://my state", "InfraOptions = state: expected key=value")]
    public void CommandLine_Wrong_IsRefusedWithValueAndPlace(string line, string expectedText) =>
        AssertRefused(TestInput.Read(line), expectedText, "command line");

    [Theory]
    [InlineData("DRY_RUN=ture", "DryRun = ture: expected true or false")]
    [InlineData("DRY_RUN=1|NUKE_DRY_RUN=0", "NUKE_DRY_RUN has a different value")]
    [InlineData("TARGET=Stauts", "did you mean Status?")]
    [InlineData("NUKE_TARGET=x86_64", "Target = x86_64: not a target")]
    [InlineData("PROFILE=prdo", "Profile = prdo: no such profile")]
    [InlineData("VOLUME_SIZE=1\u00a0000", "VolumeSize = 1<U+00A0>000: expected a whole number")]
    public void Variable_Wrong_IsRefusedWithValueAndName(string variables, string expectedText) =>
        AssertRefused(TestInput.Read("", variables), expectedText, $"environment variable {variables.Split('=')[0]}");

    [Theory]
    [InlineData("\"VolumeSize\": \"300\"", "JSON key = VolumeSize: already set on line 2;")]
    [InlineData("\"ZoneCuont\": \"3\"", "JSON key = ZoneCuont: not a parameter of this build; did you mean ZoneCount?")]
    [InlineData("\"zone-cont\": \"3\"", "did you mean ZoneCount?")]
    [InlineData("\"cluster\": { \"name\": \"x\" }", "JSON key = cluster: not a parameter of this build")]
    [InlineData("\"DryRun\": \"perhaps\"", "DryRun = perhaps: expected true or false")]
    [InlineData("\"SlotsPerZone\": [1, 2]", "SlotsPerZone = 1 2: expected one value")]
    [InlineData("\"SlotsPerZone\": -1", "SlotsPerZone = -1: expected a whole number")]
    [InlineData("\"Cloud\": { \"a\": 1 }", "Cloud = { \"a\": 1 }: expected text")]
    [InlineData("\"InfraOptions\": { \"natGateways\": null }", "one plain value, or a list such as")]
    [InlineData("\"InfraOptions\": { \"natGateways\": \"one\", \"natGateways\": \"one\" }", "give natGateways only once")]
    [InlineData("\"InfraOptions\": { \"amiId\": \"newest\" }", "{ \"amiId\": \"newest\" }: expected an AMI id")]
    [InlineData("\"InfraOptions\": { \"zoneLetters\": [\"a\", \"b\"] }", "{ \"zoneLetters\": [\"a\", \"b\"] }: expected")]
    [InlineData("\"InfraOptions\": { \"volumeIops\": 1 }", "{ \"volumeIops\": 1 }: expected")]
    [InlineData("\u201cCloud\u201d: \"aws\"", "a curly quote")]
    [InlineData("\"Cloud\": \"\\ud800\"", "(unreadable)")]
    [InlineData("\"Root\": \"..\"", "has no effect in a file; use --root")]
    [InlineData("} { \"DryRun\": true", "(unreadable)")]
    public void File_WithAWrongLine_IsRefusedWithFileAndLine(string thirdLine, string expectedText) =>
        AssertRefused(
            TestInput.Read("", "", $"{{\r\n\"VolumeSize\": \"200\",\r\n{thirdLine}\r\n}}"), expectedText, $"{TestInput.FileName}, line 3");

    [Fact]
    public void File_PastTheLimit_IsRefusedUnread()
    {
        using var root = new TemporaryFolder();
        root.Write(".nuke/parameters.json", "{}".PadRight(Limits.ParameterFileKiB * 1024 + 1));
        var sources = InputSources.OfThisProcess() with { Arguments = ["--root", root.Path], Variables = new Dictionary<string, string>() };
        Assert.Equal("the file is larger than 256 KiB", Assert.Single(InputReader.Read(TestInput.Build, sources).Problems).Right);
    }

    [Fact]
    public void Problems_OfAllSources_AreReportedTogether() => Assert.Equal(
        ["Argument", "DryRun", "ZoneCount"],
        GivenSettings.AllProblems(TestInput.Read("Deploi", "DRY_RUN=2", """{ "ZoneCount": 2 }""")).Select(problem => problem.Parameter));

    [Theory]
    [InlineData("Plan", """{ "clusterName": "quorum-local", "checks": [] }""")]
    [InlineData("Plan", """{ "Tag": "t" }""")]
    [InlineData("Smoke", """{ "Tag": "t", "Graph": {} }""")]
    [InlineData("Smoke", """{ "clusterName": "quorum-local", "checks": [null] }""")]
    [InlineData("Smoke", "<html>")]
    public void Since_AnotherTargetsFile_IsRefused(string target, string text)
    {
        using var root = new TemporaryFolder();
        root.Write("earlier.json", text);
        Func<string, string, object?> read = target == "Plan" ? EarlierResult.OfPlan : SmokeCommand.ReadResult;
        Assert.StartsWith(
            $"Since = earlier.json: this file is not a result of {target}",
            Assert.Throws<InputException>(() => read(root.Path, "earlier.json")).Message);
    }

    private static void AssertRefused(BuildInput input, string expectedText, string location)
    {
        var line = $"{Assert.Single(GivenSettings.AllProblems(input))}";
        Assert.Contains(expectedText, line);
        Assert.EndsWith($"({location})", line);
    }
}
