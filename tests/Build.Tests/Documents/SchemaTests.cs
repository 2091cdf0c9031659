using System.Text.Json;
using Json.Schema;
using Quorum.Base.Input.Settings;
using Quorum.Hosting.Input;

namespace Build.Tests.Documents;

/// <summary>Tests the JSON schema that editors use to underline errors in a parameters file.</summary>
public sealed class SchemaTests
{
    private static readonly JsonSchema Schema = JsonSchema.FromText(GivenSettings.Schema(TestInput.Build));

    [Theory]
    [InlineData(true, """{ "$schema": "./build.schema.json", "SlotsPerZone": 30, "VolumeSize": "300 ", "LocalPort": 4600.0 }""")]
    [InlineData(true, """{ "Cloud": "AWS", "DeployAccount": 123456789012, "ZoneCount": 3, "BaseImage": null }""")]
    [InlineData(true, """{ "DryRun": "Yes", "WriteProbe": false, "Forget": 0, "Strict": true, "ZoneCount": "3" }""")]
    [InlineData(true, """{ "ImagePlatform": ["linux/arm64", "linux/amd64"], "SkipRules": ["ha-cluster"], "Allow": "a+b" }""")]
    [InlineData(true, """{ "Target": "Plan", "Skip": ["BuildImage"], "Verbosity": "Quiet", "InfraOptions": "kmsKey=own" }""")]
    [InlineData(true, """{ "InfraOptions": ["kmsKey=own", "natGateways=one"] }""")]
    [InlineData(true, """{ "InfraOptions": { "logRetentionDays": 7, "zoneLetters": ["a", "b", "d"], "refresh": "no" } }""")]
    [InlineData(true, """{ "NodeGroups": { "data": { "Count": 4.0, "Heap": "2g" }, "front": { "Roles": [], "PerZone": "1" } } }""")]
    [InlineData(true, """{ "NodeGroups": null }""")]
    [InlineData(false, """{ "NodeGroups": [{ "data": {} }] }""")]
    [InlineData(false, """{ "NodeGroups": { "data": { "PerZone": 0 } } }""")]
    [InlineData(false, """{ "NodeGroups": { "data": { "PerZones": 1 } } }""")]
    [InlineData(false, """{ "NodeGroups": { "data": {}, "Hot": { "Roles": "data_hot" } } }""")]
    [InlineData(false, """{ "NodeGroups": { "data": {}, "hot": { "Roles": ["hot"] } } }""")]
    [InlineData(false, """{ "InfraOptions": { "keptSlots": "x" } }""")]
    [InlineData(false, """{ "SlotPerZone": 2 }""")]
    [InlineData(false, """{ "SlotsPerZone": 31 }""")]
    [InlineData(false, """{ "VolumeSize": "100GB" }""")]
    [InlineData(false, """{ "ZoneCount": 2 }""")]
    [InlineData(true, """{ "LocalRuntime": "Auto", "InfraOptions": { "natGateways": "One" } }""")]
    [InlineData(false, """{ "LocalRuntime": "automatic" }""")]
    [InlineData(false, """{ "DryRun": "perhaps" }""")]
    [InlineData(false, """{ "Target": ["Deploi"] }""")]
    [InlineData(false, """{ "SkipRules": ["all"] }""")]
    [InlineData(false, """{ "InfraOptions": { "natGateways": "none" } }""")]
    [InlineData(false, """{ "InfraOptions": { "volumeIops": 100 } }""")]
    [InlineData(false, """{ "InfraOptions": { "volumeSize": 100 } }""")]
    public void Schema_OnAFile_AgreesWithTheReader(bool isValid, string file) => Assert.Equal(
        (isValid, isValid),
        (GivenSettings.AllProblems(TestInput.Read("", "", file)).Count == 0, Schema.Evaluate(JsonElement.Parse(file)).IsValid));

    /// <summary>The completion of Nuke's global tool 9 and 10 throws on a parameter that has none of these types.</summary>
    [Fact]
    public void Parameter_InTheSchema_HasATypeThatNukeCompletes()
    {
        var schema = JsonElement.Parse(GivenSettings.Schema(TestInput.Build));
        var parameters = schema.GetProperty("definitions").GetProperty("build").GetProperty("properties").EnumerateObject();

        Assert.All(parameters, parameter => Assert.Matches("string|boolean|integer", $"{parameter.Value.GetProperty("type")}"));
    }

    [Theory]
    [InlineData("local")]
    [InlineData("staging")]
    [InlineData("prod")]
    public void Schema_OnOurProfiles_UnderlinesNothing(string profile) => Assert.True(
        Schema.Evaluate(JsonElement.Parse(File.ReadAllText(Path.Combine(ProcessRun.Repository, ParameterFile.For(profile))))).IsValid);

    [Theory]
    [InlineData("old\n", "new\n")]
    [InlineData("new\r\n", "new\r\n")]
    public void Update_OfAFile_WritesOnlyWhenItDiffers(string before, string after)
    {
        using var root = new TemporaryFolder();
        var file = root.Write(ParameterSchema.FileName, before);
        ParameterSchema.Update(root.Path, "new\n");
        Assert.Equal(after, File.ReadAllText(file));
    }

    [Fact]
    public void Update_WhereItCannotWrite_FailsNoRun()
    {
        using var root = new TemporaryFolder();
        Directory.CreateDirectory(root.At(ParameterSchema.FileName));
        Assert.Null(Record.Exception(() => ParameterSchema.Update(root.Path, "{}")));
    }
}
