using System.Text.Json;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Hosting.Input;
using Quorum.Infra;

namespace Build.Tests.BadInput;

public sealed class CompanyOptionTests
{
    private static readonly string[] Pieces = ["\"", "'", "\\", " ", ";", ",", "+", "=", "{", "}", "[", "]", ":", "é", "tags=", "kmsKey=own"];

    public static TheoryData<string, string> InvalidOptions => new()
    {
        { Tags(new string('k', 129), ""), "a key of 1 to 128" },
        { Tags("", "x"), "a key of 1 to 128" },
        { Tags("k", new string('v', 257)), "a value of up to 256" },
        { Tags("AWS:owner", "x"), "are reserved" },
        { Tags("name", "x"), "are reserved" },
        { Tags("quorum:slot", "x"), "are reserved" },
        { Tags("Owner", "x "), "no space before or after" },
        { Tags("Owner", "Ann's \"search\"; a=b"), "{ \"Owner\": \"Ann's \"search\"; a=b\" }: expected letters, digits, spaces" },
        { $"\"tags\": {JsonSerializer.Serialize(Enumerable.Range(0, 48).ToDictionary(number => $"k{number}"))}", "at most 47" },
        { """ "tags": { "Owner": "a", "owner": "b" } """, "each key only once" },
        { """ "tags": { "Owner": "a", "Owner": "b" } """, "expected JSON such as" },
        { """ "tags": "Owner=a" """, "expected JSON such as" },
        { """ "tags": ["Owner=a"] """, "expected JSON such as" },
        { """ "tags": { "Owner": { "a": "b" } } """, "one plain value" },
        { """ "tags": { "Owner": "a" }, "ignoreTags": ["Own*"] """, "sets Owner itself" },
        { """ "ignoreTags": ["*"] """, "sets Name itself" },
        { """ "iamPath": "teams/search" """, "begins and ends with /" },
        { """ "iamPath": "/teams/*/" """, "begins and ends with /" },
        { $"\"iamPath\": \"/{new string('p', 63)}/\"", "up to 64" },
        { $"\"bootCommands\": [\"{new string('x', 1801)}\"]", "at most 1800 bytes" },
        { """ "bootCommands": ["true\r"] """, "carriage return" },
    };

    [Theory]
    [MemberData(nameof(InvalidOptions))]
    public void Option_PastALimit_IsRefusedWithItsPlace(string members, string reason)
    {
        var problem = Assert.Single(GivenSettings.AllProblems(InputWithOptions(members)));

        Assert.Contains(reason, $"{problem.Value}: {problem.Right}");
        Assert.True(problem.Place?.IsFile);
    }

    [Fact]
    public void Tags_InAFile_ReachThePulumiProgramAsWritten()
    {
        var config = GivenSettings.Read(
            InputWithOptions(""" "tags": { "Cost  Center": 4711, "a=b": "c+kmsKey=own d", "Zoë": "" } """)).Infra;

        var programConfig = InfraConfig.FromKeys(config.ToKeys().ToDictionary().GetValueOrDefault);

        Assert.Equal([new("Cost  Center", "4711"), new("Zoë", ""), new("a=b", "c+kmsKey=own d")], programConfig.Tags.ToList());
    }

    [Fact]
    public void Json_WithAnyTextAmongOtherPairs_IsReadAsWrittenAndAnyCutOfItIsRefusedCleanly()
    {
        var defaults = GivenSettings.Read(TestInput.Read(""));
        var random = new Random(71);
        for (var round = 0; round < 500; round++)
        {
            var (key, value, separator) = (RandomText(), RandomText(), " ;,+"[round % 4]);
            var text = $"natGateways=one{separator}tags={{{Quote(key)}: {Quote(value)}}}{separator}bastion=false";

            var config = defaults.WithInfraOptions(InfraOptions.Merge([text])).Infra;

            Assert.Equal((new(key, value), "one", false, "aws"), (config.Tags.Single(), config.NatGateways, config.Bastion, config.KmsKey));
            var failure = Record.Exception(() => defaults.WithInfraOptions(text[..random.Next(text.Length)] + RandomText()));
            Assert.True(failure is null or InputException, $"{failure}");
        }

        string RandomText() => string.Concat(random.GetItems(Pieces, random.Next(8)));
        static string Quote(string text) => $"\"{text.Replace(@"\", @"\\").Replace("\"", "\\\"")}\"";
    }

    private static string Tags(string key, string value) =>
        $"\"tags\": {JsonSerializer.Serialize(new Dictionary<string, string> { [key] = value })}";

    private static BuildInput InputWithOptions(string members) => TestInput.Read("", "", $$"""{ "InfraOptions": { {{members}} } }""");
}
