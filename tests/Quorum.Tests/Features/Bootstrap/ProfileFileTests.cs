using System.Text.Json;
using CsCheck;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Features.Bootstrap;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Features.Bootstrap;

public sealed class ProfileFileTests : IDisposable
{
    private const string Name = ".nuke/parameters.staging.json";

    private static readonly (string Key, string Value)[] Values =
        [("DeployAccount", "111111111111"), ("stateBackend", "s3://state/a?region=eu-west-1"), ("createGitHubProvider", "false")];

    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public void Key_InAnotherCase_IsFound()
    {
        _root.Write(Name, """{ "deployAccount": "111111111111", "infraOptions": { "StateBackend": "s3://a" } }""");
        var file = new ProfileFile(_root.Path, "staging");

        Assert.Equal(("111111111111", "s3://a"), (file.ValueOf("DeployAccount"), file.ValueOf("stateBackend")));
    }

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    public async Task Save_AmongComments_KeepsThemAndPutsEachValueOnItsOwnLine(string newLine)
    {
        const string before = """
            // "DeployAccount": "old"
            {
                "DeployAccount": "", # ask Finance
                "InfraOptions": { "natGateways": "one" /* } */ },
                "Cloud": "aws" // last
            }
            """;
        const string after = """
            // "DeployAccount": "old"
            {
                "DeployAccount": "111111111111", # ask Finance
                "InfraOptions": {
                  "natGateways": "one", /* } */
                  "stateBackend": "s3://state/a?region=eu-west-1",
                  "createGitHubProvider": false
                },
                "Cloud": "aws", // last
                "DeployRegion": "eu-west-1"
            }
            """;

        await Open(before.ReplaceLineEndings(newLine)).SaveAsync([.. Values, ("DeployRegion", "eu-west-1")]);

        Assert.Equal(after.ReplaceLineEndings(newLine), File.ReadAllText(Path.Combine(_root.Path, Name)));
    }

    [Fact]
    public Task Save_OfAnyProfile_AddsTheValuesAndKeepsTheRest()
    {
        var gaps = Gen.OneOf("", " ", "\n\t", " // \"a\": {\n", "/* ], */", " # }\r\n").Array[32];
        var account = Gen.OneOf("", "\"DeployAccount\"~:~\"\"~,", "\"DeployAccount\": null,");
        var options = Gen.OneOf(
            "", "null", "\"\"", "{~}", "[~]", "\"natGateways=one\"", "\"\"\"natGateways=one\"\"\"", "[~\"natGateways=one\"~]",
            "{~\"stateBackend\"~:~\"\"~,~\"natGateways\": \"one\"~}",
            "{ \"natGateways\": \"one\",~\"tags\": {~\"stateBackend\": \"x\", \"DeployAccount\": \"//\\\"}\" }~,~}");
        return Gen.Select(gaps, account, options, Gen.Bool).Seeded().SampleAsync(CheckAsync, iter: 300, threads: 1);

        async Task CheckAsync(string[] gap, string accountMember, string optionsValue, bool hasTrailingComma)
        {
            var optionsMember = optionsValue == "" ? "" : $",~\"InfraOptions\"~:~{optionsValue}";
            var template = $"~{{~{accountMember}\"ZoneCount\":~3~{optionsMember}~{(hasTrailingComma ? "," : "")}~}}~";
            var before = string.Concat(template.Split('~').Select((part, index) => part + gap[index]));
            var profile = Open(before);
            Assert.All(Values, each => Assert.Equal("", profile.ValueOf(each.Key)));

            await profile.SaveAsync(Values);

            var after = File.ReadAllText(Path.Combine(_root.Path, Name));
            var json = new JsonText(after);
            Assert.Null(json.Problem);
            Assert.Distinct(json.Root.EnumerateObject().Select(member => member.Name));
            Assert.Equal("111111111111", json.Root.GetProperty("DeployAccount").GetString());
            var pairs = PairsOf(json.Root.GetProperty("InfraOptions"));
            Assert.All(Values[1..], each => Assert.Contains($"{each.Key}={each.Value}", pairs));
            Assert.Equal(before.Contains("natGateways") ? "one" : "", Open(after).ValueOf("natGateways"));
            Assert.All(["// \"a\": {", "/* ], */", "# }"], note => Assert.Equal(before.Split(note).Length, after.Split(note).Length));
        }
    }

    [Fact]
    public void Value_UnderAKeyInAnotherSpelling_IsFound()
    {
        var profile = Open("""{ "a": "DeployRegion", "deploy-region": "eu-west-1", "infraOptions": { "StateBackend": "s3://ours" } }""");

        Assert.Equal(("eu-west-1", "s3://ours"), (profile.ValueOf("DeployRegion"), profile.ValueOf("stateBackend")));
    }

    /// <summary>Bootstrap also reads the other profiles, which nothing has validated.</summary>
    [Fact]
    public void Value_OfAnyText_IsReadWithoutAnException() =>
        Gen.OneOf("{", "}", "[", "]", ":", ",", "\"", "\"\"\"", "\\", "/*", "//", "\n", "x", "\"InfraOptions\"", "\"stateBackend\"")
            .Array[0, 12].Seeded().Sample(parts => Open(string.Concat(parts)).ValueOf("stateBackend") is not null, iter: 500, threads: 1);

    private static HashSet<string> PairsOf(JsonElement options) => options.ValueKind switch
    {
        JsonValueKind.Object => [.. options.EnumerateObject().Select(option => $"{option.Name}={option.Value.GetRawText().Trim('"')}")],
        JsonValueKind.Array => [.. options.EnumerateArray().SelectMany(PairsOf)],
        _ => [.. InfraOptions.Pairs(options.GetString())],
    };

    private ProfileFile Open(string text)
    {
        _root.Write(Name, text);
        return new(_root.Path, "staging");
    }
}
