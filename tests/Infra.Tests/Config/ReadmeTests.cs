using System.Text.RegularExpressions;
using Infra.Tests.Policies;
using Quorum.Base.Input.Settings;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Infra.Tests.Config;

/// <summary>What <c>docs/reference/infrastructure.md</c> says is what the program does.</summary>
public sealed class ReadmeTests
{
    private static readonly string Text = Configs.Data("infra-readme.md");

    /// <summary>QUORUM_ACCEPT=1 writes the table.</summary>
    [Theory]
    [InlineData("profile.md", true)]
    [InlineData("infrastructure.md", false)]
    public void Configuration_EveryKey_IsDescribedWithItsDefault(string page, bool isOfAProfile)
    {
        const string head = "| Key | Default | Meaning |\n| --- | --- | --- |\n";
        var file = Path.Combine(SecurityDocumentTests.Docs, "reference", page);
        var keys = InfraConfigKeys.All.Where(key => InfraOptions.Keys.Contains(key.Name) == isOfAProfile);
        var table = head + string.Concat(keys.Select(Row));
        if (Environment.GetEnvironmentVariable("QUORUM_ACCEPT") == "1")
            File.WriteAllText(file, Regex.Replace(Read(), Regex.Escape(head) + @"(\|.*\n)*", _ => table));

        Assert.Contains(table + "\n", Read());

        string Read() => File.ReadAllText(file).ReplaceLineEndings("\n");

        static string Row(InfraConfigKey key)
        {
            var value = key.Get(InfraConfig.Defaults);
            var usual = key.Name switch
            {
                // InfraOptions.Apply derives these two defaults from the profile.
                "masterInstanceType" => "`SlotInstanceType`",
                "loadBalancer" => "`true` on AWS, `false` locally",
                _ => value == "" ? "empty" : $"`{value}`",
            };
            return $"| `{key.Name}` | {(key.Required ? "required" : usual)} | {key.Option.Description} |\n";
        }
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
        var outputs = (await (Configs.Full with { Kibana = true, IgnoreTags = ["Backup"], SnapshotDays = 30 }).GraphAsync()).Outputs;
        var made = outputs.EnumerateObject().Concat(outputs.GetProperty("slots")[0].EnumerateObject()).Select(output => output.Name);
        var listed = Find("`([A-Za-z]+)`", Text[Text.IndexOf("## Stack outputs")..]).Select(word => word[1].Value);
        Assert.Equal(made.Distinct().Order(StringComparer.Ordinal), listed.Distinct().Order(StringComparer.Ordinal));
    }

    private static IEnumerable<GroupCollection> Find(string pattern, string? text = null) =>
        Regex.Matches(text ?? Text, pattern, RegexOptions.Multiline).Select(match => match.Groups);
}
