using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Hosting.Input;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Build.Tests.BadInput;

/// <summary>
/// Quorum reports that a slot setting has no effect, and where it was set, if and only if changing the setting changes no slot.
/// </summary>
public sealed class IneffectiveSettingTests
{
    private const string ProfileWithoutGroups = """{ "InfraOptions": { "dedicatedMasters": true, "volumeIops": 4000 } }""";

    /// <summary>Two non-default values for each setting.</summary>
    private static readonly Dictionary<string, string[]> ValuesBySetting = new()
    {
        ["SlotsPerZone"] = ["3", "4"],
        ["SlotInstanceType"] = ["m6i.xlarge", "m6i.2xlarge"],
        ["VolumeSize"] = ["300", "400"],
        ["volumeIops"] = ["5000", "6000"],
        ["volumeThroughput"] = ["200", "300"],
        ["masterInstanceType"] = ["r6i.large", "r6i.xlarge"],
        ["masterVolumeSize"] = ["30", "40"],
    };

    private static readonly string[] GroupOverrides =
    [
        "\"PerZone\": 1", "\"InstanceType\": \"r6i.large\"", "\"VolumeSize\": 50", "\"VolumeIops\": 3000",
        "\"VolumeThroughput\": 125",
    ];

    [Fact]
    public void Values_OfThisTest_AreAllThatShapeASlot()
    {
        var config = GivenSettings.Read(TestInput.Read("", "", ProfileWithoutGroups)).Infra;
        var texts = ValuesBySetting.Values.SelectMany(values => values).Append("false").ToList();

        var slotSettingNames = InfraConfigKeys.All
            .Where(key => key.Name is not ("nodeGroups" or "region" or "zoneLetters"))
            .Where(key => texts.Any(text => key.Set(config, text) is { } other && SlotsAsJson(other) != SlotsAsJson(config)))
            .Select(key => Setting.FindByKey(key.Name)?.Parameter ?? key.Name);

        Assert.Equal(ValuesBySetting.Keys.Append("dedicatedMasters").Order(), slotSettingNames.Order());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Value_FromAnySource_IsReportedExactlyWhenItChangesNoSlot()
    {
        var seenOutcomes = new HashSet<(string, bool)>();
        foreach (var groups in Layouts())
        {
            foreach (var (name, values) in ValuesBySetting)
            {
                var slots = values.Select(value => SlotsAsJson(GivenSettings.Read(InputFromFile(groups, name, value)).Infra));
                var hasEffect = slots.Distinct().Count() > 1;
                seenOutcomes.Add((name, hasEffect));

                foreach (var (location, input) in Sources(groups, name, values[0]))
                {
                    var reported = ReportedProblems(input).Where(problem => problem.Value.Split('=')[^1] == values[0]);
                    var isReported = reported.Any(problem => problem.Place!.Name.Contains(location, StringComparison.Ordinal));
                    Assert.True(isReported != hasEffect, $"{name} in {location} with {groups}: reported as having no effect: {isReported}");
                }
            }
        }

        Assert.Equal(ValuesBySetting.Count * 2, seenOutcomes.Count);
    }

    [Theory]
    [InlineData("VolumeSize", "300", """{ "data": { "VolumeSize": 50 } }""")]
    [InlineData("SlotsPerZone", "3", """{ "data": { "PerZone": 1 } }""")]
    [InlineData("SlotInstanceType", "r6i.xlarge", """{ "data": { "InstanceType": "r6i.large" } }""")]
    [InlineData("SlotInstanceType", "r6i.large", """{ "data": { "InstanceType": "t3.large" }, "master": { "InstanceType": "t3.large" } }""")]
    public void Value_OfTheCommonFile_IsReportedUntilTheProfileUnsetsIt(string name, string value, string groups)
    {
        var before = WithCommonValue(name, value, $$"""{ "NodeGroups": {{groups}} }""");
        var after = WithCommonValue(name, value, $$"""{ "NodeGroups": {{groups}}, "{{name}}": null }""");

        var reported = Assert.Single(ReportedProblems(before));

        Assert.Equal(ParameterFile.Common, reported.Place!.Name);
        Assert.EndsWith($"write \"{name}\": null in {TestInput.FileName}", reported.Right);
        Assert.Empty(ReportedProblems(after));
        Assert.Equal(SlotsAsJson(GivenSettings.Read(before).Infra), SlotsAsJson(GivenSettings.Read(after).Infra));
    }

    [Fact]
    public void SlotInstanceType_ThatIsNull_LeavesTheMastersTheirOwnDefault() => Assert.Empty(ReportedProblems(TestInput.Read("", "", """
        {
          "SlotInstanceType": null,
          "InfraOptions": { "masterInstanceType": "m6i.large" },
          "NodeGroups": { "data": { "InstanceType": "r6i.large" }, "master": {} }
        }
        """)));

    [Theory]
    [InlineData("local")]
    [InlineData("staging")]
    [InlineData("prod")]
    public void Value_ThatTheTemplateWrote_IsNotReported(string profile)
    {
        const string groups = """{ "data": { "PerZone": 1, "InstanceType": "r6i.large", "VolumeSize": 50 } }""";
        string[] arguments = ["--profile", profile, "--node-groups", groups];
        var input = TestInput.Read(arguments, "DEPLOY_ACCOUNT=123456789012|IMAGE_PLATFORM=linux/amd64");

        Assert.Empty(ReportedProblems(input));
    }

    [Theory]
    [InlineData("VolumeSize")]
    [InlineData("SlotInstanceType")]
    public void Value_ThatAGroupTakes_CannotBeLeftOut(string name) => Assert.Contains(
        "must be set",
        Assert.Single(ReportedProblems(TestInput.Read("", "", $$"""{ "NodeGroups": { "data": {} }, "{{name}}": null }"""))).Right);

    [Fact]
    public void DedicatedMasters_WithNodeGroups_IsReported() => Assert.Equal(
        "dedicatedMasters=true",
        Assert.Single(ReportedProblems(InputFromFile("""{ "data": {}, "master": {} }""", "dedicatedMasters", "true"))).Value);

    [Theory]
    [InlineData("master")]
    [InlineData("data")]
    [InlineData("warm")]
    public void AdvisedSetting_WhenItIsRaised_EnlargesTheGroup(string group)
    {
        const string groups = """{ "master": {}, "data": {}, "warm": { "Roles": "data_warm", "VolumeSize": 50 } }""";
        var infra = GivenSettings.Read(InputFromFile(groups, "VolumeSize", "100")).Infra;

        var advisedSetting = GroupDefault.VolumeSettingOf(infra, group).Split(' ')[0];

        var raisedInput = advisedSetting == "NodeGroups.warm.VolumeSize"
            ? InputFromFile(groups.Replace("50", "900"), "VolumeSize", "100")
            : InputFromFile(groups, advisedSetting, "900");
        Assert.Equal(900, GivenSettings.Read(raisedInput).Infra.Slots.First(slot => slot.Group == group).VolumeSize);
    }

    /// <summary>Returns the layout without NodeGroups, and combinations of groups that set none, one or all of their values.</summary>
    private static IEnumerable<string> Layouts()
    {
        string[] groupBodies = ["", string.Join(',', GroupOverrides), "\"Count\": 3", .. GroupOverrides];
        yield return "null";
        foreach (var data in groupBodies)
        {
            yield return $$"""{ "data": { {{data}} } }""";
            foreach (var master in groupBodies[..2])
                yield return $$"""{ "data": { {{data}} }, "master": { {{master}} } }""";
        }
    }

    private static IEnumerable<(string Place, BuildInput Input)> Sources(
        string groups, string name, string value)
    {
        var isOption = char.IsLower(name[0]);
        var option = InputProblem.Kebab(isOption ? "InfraOptions" : name);
        var variable = option.Replace('-', '_').ToUpperInvariant();
        var text = isOption ? $"{name}={value}" : value;
        var file = $$"""{ "NodeGroups": {{groups}} }""";

        yield return (TestInput.FileName, InputFromFile(groups, name, value));
        yield return (variable, TestInput.Read("", $"{variable}={text}", file));
        yield return (InputPlace.CommandLine.Name, TestInput.Read($"--{option} {text}", "", file));
    }

    private static BuildInput WithCommonValue(string name, string value, string profile)
    {
        var common = JsonNode.Parse(File.ReadAllText(Path.Combine(ProcessRun.Repository, ParameterFile.Common)))!;
        common[name] = value;
        var input = TestInput.Read("", "", profile);
        return input.WithFiles!(path => path.EndsWith(TestInput.FileName, StringComparison.Ordinal) ? profile : $"{common}", []);
    }

    private static BuildInput InputFromFile(string groups, string name, string value)
    {
        var file = new JsonObject { ["NodeGroups"] = JsonNode.Parse(groups) };
        if (char.IsLower(name[0])) file["InfraOptions"] = new JsonObject { [name] = value };
        else file[name] = value;
        return TestInput.Read("", "", file.ToJsonString());
    }

    private static List<InputProblem> ReportedProblems(BuildInput input)
    {
        try
        {
            return [.. GroupDefault.Warnings(GivenSettings.Read(input).Infra, input)];
        }
        catch (InputException refusal)
        {
            return [.. refusal.Problems];
        }
    }

    private static string SlotsAsJson(InfraConfig config) => JsonSerializer.Serialize(config.Slots);
}
