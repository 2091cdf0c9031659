using Quorum.Foundation;
using Quorum.Reporting;
using Quorum.Running.Display;

namespace Quorum.Tests.Reports;

public sealed class NextCommandTests
{
    // After a deployment to staging, "./build.sh Status" would show the cluster on the embedded AWS.
    [Theory]
    [InlineData("./build.sh Status", "./build.sh Status --profile staging")]
    [InlineData("./build.sh BuildImage PushToEcr, then look", "./build.sh BuildImage PushToEcr --profile staging, then look")]
    [InlineData(
        "run it again: ./build.sh Deploy --skip-rules snapshot; or ./build.sh Rollback",
        "run it again: ./build.sh Deploy --profile staging --skip-rules snapshot; or ./build.sh Rollback --profile staging")]
    [InlineData("./build.sh ProvisionInfra --profile prod", "./build.sh ProvisionInfra --profile prod")]
    [InlineData("./build.sh Deploy --confirm x --profile prod", "./build.sh Deploy --confirm x --profile prod")]
    [InlineData("./build.sh --help", "./build.sh --help")]
    [InlineData("pulumi cancel --stack staging", "pulumi cancel --stack staging")]
    public void Command_OfAnotherProfile_NamesIt(string text, string expected)
    {
        Assert.Equal(expected, NextCommand.For(text, "staging", []));
        Assert.Equal(text, NextCommand.For(text, "local", []));
    }

    [Theory]
    [InlineData("Deploy --cluster-name b --volume-size 200", "Rollback --ecs-alone", "Rollback --cluster-name b --ecs-alone")]
    [InlineData("-VolumeSize 200 Verify --skip-rules image", "ProvisionInfra, then", "ProvisionInfra --volume-size 200, then")]
    [InlineData("--infra-options a=1;b=2 c=3 Deploy", "Curl /_cat/nodes", "Curl /_cat/nodes --infra-options 'a=1;b=2;c=3'")]
    [InlineData("Curl --cluster-name opt books/_search", "Status", "Status --cluster-name opt")]
    [InlineData("Deploy --base-image a", "PinBaseImage --base-image b", "PinBaseImage --base-image b")]
    [InlineData("Deploy --cluster-name b", "Docs red", "Docs red")]
    [InlineData("Deploy --local-port 4650", "Deploy --profile second", "Deploy --profile second")]
    [InlineData("Deploy --cluster-name", "Status", "Status")]
    [InlineData("Rollback --skip-rules capacity", "(again) --skip-rules same-node", "Rollback --skip-rules capacity+same-node")]
    [InlineData("Deploy --allow es-a2-data", "(again) --allow es-b2-data", "Deploy --allow es-a2-data+es-b2-data")]
    public void Command_AfterARunWithOptions_KeepsThoseThatItNeeds(string typed, string advice, string expected) =>
        Assert.Equal($"./build.sh {expected}", NextCommand.For($"./build.sh {advice}", "local", typed.Split(' ')));

    [Fact]
    public void Command_OfThisRun_IsWrittenAsItCanBeTyped() =>
        Assert.Equal(
            "./build.sh Deploy --slots-per-zone 1 --infra-options 'a=1;b=2' --allow es-a2-data",
            NextCommand.For(
                $"{StageException.SameCommand} --allow es-a2-data",
                "local",
                ["Deploy", "--slots-per-zone", "1", "--infra-options", "a=1;b=2"]));

    [Fact]
    public void Command_AfterBadInput_HasTheValuesThatDo()
    {
        var refused = new InputException(
            [new("VolumeSize", "5", "at least 10") { Instead = "10" }, new("ZoneCount", "2", "3") { Instead = "3" }]);
        Assert.Equal(
            "./build.sh Deploy --volume-size 10 --forget --zone-count 3",
            NextCommand.For(refused.WayOut, "local", ["Deploy", "--volume-size", "5", "--forget"]));
    }

    /// <summary>Only what can be typed looks like a command in the reports.</summary>
    [Theory]
    [InlineData("correct images/elasticsearch, then ./build.sh Deploy", "./build.sh Deploy")]
    [InlineData("./build.sh Status says which slots run", "./build.sh Status")]
    [InlineData("if you mean it: ./build.sh Deploy --allow es-a2+es-a2-data", "./build.sh Deploy --allow es-a2+es-a2-data")]
    [InlineData("./build.sh Curl /_cat/nodes", "./build.sh Curl /_cat/nodes")]
    [InlineData("./build.sh Rollback, or ./build.sh Logs --logs-of es-a1; more", "./build.sh Rollback|./build.sh Logs --logs-of es-a1")]
    [InlineData("Delete or move indices", "")]
    public void Parts_OfAWayOut_AreItsCommandsAndTheWordsAround(string text, string commands)
    {
        var parts = MessageParts.Of(text).ToList();
        Assert.Equal(text, string.Concat(parts.Select(part => part.Text)));
        Assert.Equal(commands, string.Join('|', parts.Where(part => part.IsCommand).Select(part => part.Text)));
    }
}
