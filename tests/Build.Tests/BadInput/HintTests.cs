using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Build.Engine;
using Quorum.Foundation;
using Quorum.Hosting.Input;
using Quorum.Hosting.Runner;

namespace Build.Tests.BadInput;

/// <summary>A reasonable guess is refused with the command that was probably meant.</summary>
public sealed class HintTests
{
    private const string Private = "hunter2";

    [Theory]
    [InlineData("Logs es-a1", "Logs --logs-of es-a1")]
    [InlineData("logs prod es-a1", "Logs --profile prod --logs-of es-a1")]
    [InlineData("Status staging", "Status --profile staging")]
    [InlineData("New ../x", "New --new-folder ../x")]
    [InlineData("Status --profile stagin", "Status --profile staging")]
    [InlineData("Restart es-a1 --dry-run", "Restart --slot-to-restart es-a1 --dry-run")]
    [InlineData("help", "--help")]
    [InlineData("Curl -X PUT /books", "Curl /books --curl-method PUT")]
    [InlineData("Curl -XDELETE /books", "Curl /books --curl-method DELETE")]
    [InlineData("Curl GET /_cat/nodes", "Curl /_cat/nodes --curl-method GET")]
    [InlineData("Curl /books/_search -d @query.json", "Curl /books/_search --curl-body @query.json")]
    [InlineData("Curl -u elastic:hunter2 /books", "Curl /books --curl-as elastic")]
    [InlineData("Curl -s -k /books", "Curl /books")]
    [InlineData("Curl -H Content-Type:application/json /books", "Curl /books")]
    [InlineData("get pods -n staging", "Status --profile staging")]
    [InlineData("Status -o json", "Status --json")]
    [InlineData("Status -w", "Status --watch")]
    [InlineData("rollout undo", "Rollback")]
    [InlineData("rollout restart", "Restart")]
    [InlineData("port-forward", "Connect")]
    [InlineData("apply", "Deploy")]
    [InlineData("diff prod", "Plan --profile prod")]
    [InlineData("validate", "Plan")]
    [InlineData("Status --profile=prod", "Status --profile prod")]
    [InlineData("Deploy slots-per-zone=3", "Deploy --slots-per-zone 3")]
    [InlineData("Deploy SlotsPerZone=3 profile=prod", "Deploy --slots-per-zone 3 --profile prod")]
    [InlineData("Deploy slots-per-zone 3", "Deploy --slots-per-zone 3")]
    [InlineData("Deploy natGateways=one", "Deploy --infra-options natGateways=one")]
    [InlineData("Status --region eu-west-1", "Status --deploy-region eu-west-1")]
    [InlineData("Status --debug", "Status --verbosity verbose")]
    [InlineData("Snapshot --list", "Snapshot --snapshot-list")]
    [InlineData("Application --name shop", "Application --application-name shop")]
    public void Guess_ThatIsReasonable_IsRefusedWithTheProbableCommand(string typed, string meant)
    {
        Assert.Equal($"./build.sh {meant}", RefusalOf(typed).Remedy.ToString());
        Assert.Empty(TestInput.Read(meant).Problems);
    }

    [Theory]
    [InlineData("delete")]
    [InlineData("apply -auto-approve")]
    [InlineData("Destroy --yes")]
    [InlineData("Destroy es-a1")]
    [InlineData("LocalDown --force")]
    [InlineData("Logs es-a1 -f")]
    [InlineData("Logs es-a1 es-a2")]
    [InlineData("Logs Stauts")]
    [InlineData("Status -n kube-system")]
    [InlineData("Status --profile prod+stagin")]
    [InlineData("staging")]
    public void Guess_ThatIsUnclearOrDestructive_GetsNoCommand(string typed) =>
        Assert.StartsWith("correct the input", RefusalOf(typed).Remedy.ToString());

    [Theory]
    [InlineData("Deploy --volume-size 100000")]
    [InlineData("Deploy --volume-size 5")]
    [InlineData("Deploy --slots-per-zone 300")]
    [InlineData("Deploy --local-port 80")]
    [InlineData("Deploy --zone-count 2")]
    public void Number_OutOfRange_GetsNoCommandWithAnotherNumber(string typed) => Assert.StartsWith(
        "correct the input", $"{Assert.Throws<InputException>(() => GivenSettings.Read(TestInput.Read(typed))).Remedy}");

    [Theory]
    [InlineData("""Curl /books/_doc/1 curl-body=hunter2""")]
    [InlineData("""Curl /books/_doc/1 -X PUT -d {"a":"hunter2"}""")]
    [InlineData("""Curl /books/_doc/1 -d{"hunter2":1}""")]
    [InlineData("""Curl /books/_doc/1 --data={"a":"hunter2"}""")]
    [InlineData("""Curl /books/_doc/1 --json {"a":"hunter2"}""")]
    [InlineData("Curl /books/_doc/1 --curl-body=hunter2")]
    [InlineData("""Curl /books/_doc/1 {"a":"hunter2"}""")]
    [InlineData("""Curl /books/_doc/1 --curl-body {"a": hunter2}""")]
    [InlineData("""Curl /books/_search?q=hunter2 --curl-body {"a":"hunter2"} --profile stagin""")]
    [InlineData("Curl GET /books/_search?q=hunter2")]
    [InlineData("Curl /books --user=elastic:hunter2")]
    [InlineData("Curl /books -uelastic:hunter2")]
    [InlineData("Curl /books -H Authorization:hunter2")]
    public void Refusal_OfARequest_RepeatsNoBodyQueryOrPassword(string typed) => Assert.DoesNotContain(Private, $"{RefusalOf(typed)}");

    [Theory]
    [InlineData("""Deploy --infra-options=bootCommands=["hunter2"]""")]
    [InlineData("""Deploy --infra-option=bastion=true;bootCommands=["hunter2"]""")]
    [InlineData("""Deploy --infra-options bootcommands=["hunter2"] --profile stagin""")]
    [InlineData("""Deploy --infra-options bootCommands=register hunter2""")]
    [InlineData("""Deploy --infra-options bootCommands=["a]b","hunter2" --profile stagin""")]
    [InlineData("""Deploy --boot-commands=["hunter2"]""")]
    [InlineData("""Deploy bootCommands=["hunter2"]""")]
    [InlineData("Curl /books --curl-as elastic:hunter2 --profile stagin")]
    [InlineData("Connect --connect-as shop:hunter2 --profile stagin")]
    [InlineData("Connect --connect-as=shop:hunter2")]
    public void Refusal_OfAnOptionWithASecret_DoesNotRepeatIt(string typed) => Assert.DoesNotContain(Private, $"{RefusalOf(typed)}");

    [Theory]
    [InlineData("Curl /books --curl-as elastic:hunter2")]
    [InlineData("Connect --connect-as shop:hunter2")]
    public void Refusal_OfALoginWithItsPassword_DoesNotRepeatIt(string typed)
    {
        var input = TestInput.Read(typed);

        var problem = Assert.Single(CommandRunner.Problems(new TargetCommands(input).Of(input.Targets)));

        Assert.Matches(@"As = \w+:\[redacted\]: expected", $"{problem}");
    }

    [Fact]
    public void Refusal_OfASecretWithASpace_RepeatsNoPartOfIt()
    {
        var build = TestInput.Build with
        {
            Parameters = [.. TestInput.Build.Parameters, new("Pin", ParameterKind.Text) { IsSecret = true }],
        };

        Assert.All((string[])["Logs es-a1 --pin hunter2", "Logs --pin my hunter2"], typed =>
        {
            var sources = InputSources.OfThisProcess() with { Arguments = typed.Split(' '), WorkingFolder = ProcessRun.Repository };
            Assert.DoesNotContain(Private, $"{RefusalOf(InputReader.Read(build, sources))}");
        });
    }

    [Theory]
    [InlineData("Curl /books -X PUT", @"did you mean --curl-method\? A write also needs --curl-as and --confirm")]
    [InlineData("Logs -f", @"this build; \./build\.sh --help all lists")]
    [InlineData("--version", @"this is Quorum \d+\.\d+\.\d+")]
    [InlineData("version", @"this is Quorum \d+\.\d+\.\d+")]
    [InlineData("Status --profile nosuch", "expected one of local, prod")]
    public void Refusal_OfAGuess_SaysWhatIsRight(string typed, string pattern) => Assert.Matches(pattern, RefusalOf(typed).Message);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Program_AfterAGuess_PrintsTheCommandAndRunsNothing()
    {
        await using var copy = new RepositoryCopy();
        var before = copy.Fingerprint();

        var run = await copy.RunWithAsync(null, ["apply", "local"]);

        BadInputProcessTests.Refused(run, "→ ./build.sh Deploy --profile local");
        Assert.Equal((255, before), (run.ExitCode, copy.Fingerprint()));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Help_OfDeploy_BeginsWithTheCommonOptions()
    {
        await using var copy = new RepositoryCopy();

        var help = await copy.RunWithAsync(null, ["Deploy", "--help"]);

        var options = Regex.Matches(help.Output, @"(?m)^  (--\S+)").Select(match => match.Groups[1].Value).ToList();
        Assert.Equal(["--profile", "--dry-run", "--kibana"], options.Take(3));
        Assert.Contains("--clients-restarted", options);
    }

    private static StageException RefusalOf(string typed) => RefusalOf(TestInput.Read(typed));

    private static StageException RefusalOf(BuildInput input)
    {
        var problems = GivenSettings.AllProblems(input);
        Assert.NotEmpty(problems);
        return input.WithProbableCommand(input.Located(new(problems)));
    }
}
