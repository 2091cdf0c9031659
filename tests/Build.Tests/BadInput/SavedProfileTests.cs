using System.Text;
using System.Text.Json;
using Quorum.Base.Input.Settings;
using Quorum.Hosting.Input;

namespace Build.Tests.BadInput;

/// <summary>A profile is read as people type and save it.</summary>
public sealed class SavedProfileTests
{
    [Theory]
    [InlineData("""{ "volumeSize": 300 }""", """{ "VolumeSize": 300 }""")]
    [InlineData("""{ "slots-per-zone": 3 }""", """{ "SlotsPerZone": 3 }""")]
    [InlineData("""{ "ClusterSecurity": "OFF", "ClusterAccess": "Ssm" }""", """{ "ClusterSecurity": "off", "ClusterAccess": "ssm" }""")]
    [InlineData("""{ "ClusterSecurity": "On", "ClusterAccess": "Direct" }""", "{}")]
    [InlineData("""{ "infraOptions": { "NatGateways": "One" } }""", """{ "InfraOptions": { "natGateways": "one" } }""")]
    [InlineData("""{ "InfraOptions": { "Tags": { "Team": "A" } } }""", """{ "InfraOptions": { "tags": { "Team": "A" } } }""")]
    [InlineData("""{ "NodeGroups": { "data": { "perZone": 3 } } }""", """{ "NodeGroups": { "data": { "PerZone": 3 } } }""")]
    public void Profile_InAnotherCase_GivesTheSameSettings(string typed, string clean)
    {
        Assert.Equal(Describe(clean), Describe(typed));

        static string Describe(string profile)
        {
            var input = TestInput.Read("", "", profile);
            Assert.Empty(GivenSettings.AllProblems(input));

            var settings = GivenSettings.Read(input);
            var keys = settings.Infra.ToKeys().Where(pair => pair.Key != "nodeGroups");
            return JsonSerializer.Serialize(new { settings.Security, settings.Access, settings.Infra.Slots, keys });
        }
    }

    [Theory]
    [InlineData("", "the file is empty")]
    [InlineData("// later", "the file is empty")]
    [InlineData("""{ "VolumeSize": 200, "volumeSize": 300 }""", "already set on line 1")]
    [InlineData("""{ "InfraOptions": { "natGateways": "one", "NatGateways": "zone" } }""", "only once")]
    [InlineData("""{ "NodeGroups": { "data": { "PerZone": 1, "perZone": 2 } } }""", "given twice")]
    public void Profile_WithoutOneMeaning_IsRefused(string profile, string cause) =>
        Assert.Contains(cause, $"{Assert.Single(GivenSettings.AllProblems(TestInput.Read("", "", profile)))}");

    [Fact]
    public void Profile_InWindows1252_IsRefusedUntilItIsSavedAsUnicode()
    {
        const string text = "{\n\"InfraOptions\": { \"tags\": { \"team\": \"café\" } } }";
        using var root = new TemporaryFolder();
        var file = root.Write(ParameterFile.Common, "");
        var sources = InputSources.OfThisProcess() with { Arguments = ["--root", root.Path] };

        File.WriteAllText(file, text, Encoding.Latin1);
        Assert.Matches("line 2: .*save the file as UTF-8", $"{Assert.Single(InputReader.Read(TestInput.Build, sources).Problems)}");

        Assert.All([Encoding.UTF8, Encoding.Unicode], encoding =>
        {
            File.WriteAllText(file, text, encoding);
            Assert.Contains(@"caf\u00E9", InputReader.Read(TestInput.Build, sources).Text(InfraOptions.Parameter));
        });
    }
}
