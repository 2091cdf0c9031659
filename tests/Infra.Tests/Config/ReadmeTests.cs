using System.Text.RegularExpressions;
using Quorum.Infra;

namespace Infra.Tests.Config;

/// <summary>What <c>docs/infrastructure.md</c> says is what the program does.</summary>
public sealed class ReadmeTests
{
    private static readonly string Text = Configs.Data("infra-readme.md");

    [Fact]
    public void Configuration_EveryKey_IsDescribedWithItsDefault()
    {
        var config = new InfraConfig { ClusterName = "", Region = "", AccountId = "" };
        Assert.Equal(
            InfraConfigKeys.All.Select(key => (key.Name, key.Required ? "required" : key.Get(config) is "" ? "empty" : key.Get(config))),
            Find(@"^\| `([a-z][A-Za-z]+)` \| (required|empty|`[^`]+`) \|").Select(row => (row[1].Value, row[2].Value.Trim('`'))));
    }

    [Fact]
    public void ByHand_TheKeysItSets_AreAllThatIsRequired()
    {
        var given = Find("^pulumi config set quorum:([A-Za-z]+) ([^ \n]+)$").ToDictionary(set => set[1].Value, set => set[2].Value);
        Assert.Subset(InfraConfig.FromKeys(given.GetValueOrDefault).ToKeys().ToHashSet(), given.ToHashSet());
    }

    [Fact]
    public async Task Outputs_EveryOne_IsListed()
    {
        var outputs = (await (Configs.Full with { Kibana = true }).GraphAsync()).Outputs;
        var made = outputs.EnumerateObject().Concat(outputs.GetProperty("slots")[0].EnumerateObject()).Select(output => output.Name);
        var listed = Find("`([A-Za-z]+)`", Text[Text.IndexOf("## Stack outputs")..]).Select(word => word[1].Value);
        Assert.Equal(made.Distinct().Order(StringComparer.Ordinal), listed.Distinct().Order(StringComparer.Ordinal));
    }

    private static IEnumerable<GroupCollection> Find(string pattern, string? text = null) =>
        Regex.Matches(text ?? Text, pattern, RegexOptions.Multiline).Select(match => match.Groups);
}
