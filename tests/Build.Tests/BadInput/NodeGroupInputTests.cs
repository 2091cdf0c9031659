using System.Text.RegularExpressions;
using Quorum.Hosting.Input;

namespace Build.Tests.BadInput;

public sealed class NodeGroupInputTests
{
    private static readonly string[] Examples =
    [
        .. Regex.Matches(File.ReadAllText(Path.Combine(ProcessRun.Repository, "docs", "guides", "node-groups.md")), "(?s)```json(.*?)```")
            .Select(example => $"{{ {example.Groups[1]} }}"),
    ];

    [Fact]
    public void Examples_OfThePage_AreAccepted() =>
        Assert.Equal([12, 9], Examples.Select(file => GivenSettings.Read(TestInput.Read("", "", file)).Infra.Slots.Count));

    [Fact]
    public void Groups_WithSeveralMistakes_AreRefusedTogetherWithTheirPlace()
    {
        var problems = GivenSettings.AllProblems(TestInput.Read("--elasticsearch-version 7.11.2", "", """
            {
              "NodeGroups": {
                // Comments and trailing commas are fine here too.
                "master": { "Count": 2 },
                "hot": { "Roles": "data_hot injest", "VolumeSize": "1TB" },
                "frozen": { "Roles": "data_frozen" },
              }
            }
            """));

        Assert.Equal(
            [
                "hot.Roles=injest", "hot.VolumeSize=1TB", "(no master in us-east-1c)",
                "(no node in the tier data_content)", "frozen.Roles=data_frozen",
            ],
            problems.Select(problem => problem.Value));
        Assert.All(problems, problem => Assert.Equal(new(TestInput.FileName, 2), problem.Place));
    }

    [Theory]
    [InlineData("--slots-per-zone 3", "change PerZone in NodeGroups")]
    [InlineData("--volume-size 900", "change VolumeSize in NodeGroups")]
    [InlineData("--slot-instance-type m6i.xlarge", "change InstanceType in NodeGroups")]
    [InlineData(
        "--cloud aws --deploy-account 123456789012",
        "linux/arm64, because the image must run on every node group, and the instance type m7g.large of group 'master'")]
    public void CommandLine_ThatDoesNotFitTheGroups_IsRefused(string line, string expectedText) =>
        Assert.Contains(expectedText, Assert.Single(GivenSettings.AllProblems(TestInput.Read(line, "", Examples[0]))).Right);

    [Fact]
    public void CommandLine_WithGroups_ReplacesThoseOfTheFile()
    {
        var input = TestInput.Read("""--node-groups {"data":{}} Plan --slots-per-zone 1""", "", Examples[0]);
        Assert.Equal(["es-a1", "es-b1", "es-c1"], GivenSettings.Read(input).Infra.Slots.Select(slot => slot.Name));
    }
}
