using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Hosting.Input;

namespace Build.Tests.Documents;

/// <summary>Extracts the commands that Quorum's messages recommend from the source code, and checks that the build accepts them.</summary>
public sealed partial class PrintedCommandTests
{
    /// <summary>The product's source files, without comment lines.</summary>
    private static readonly (string File, string Code)[] Sources =
    [
        .. from file in Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, "src"), "*.cs", SearchOption.AllDirectories)
           select (Path.GetFileName(file), Comment().Replace(File.ReadAllText(file), "")),
    ];

    [Theory]
    [InlineData("Deploy --profile staging", "Status", "Status --profile staging")]
    [InlineData("Deploy --profile staging", "Deploy --confirm x --profile prod", "Deploy --confirm x --profile prod")]
    [InlineData("Deploy --profile staging", "Docs", "Docs")]
    [InlineData("Deploy --cluster-name b --volume-size 200", "Rollback --ecs-alone", "Rollback --cluster-name b --ecs-alone")]
    [InlineData("-VolumeSize 200 Verify --skip-rules image", "ProvisionInfra", "ProvisionInfra --volume-size 200")]
    [InlineData("--infra-options a=1;b=2 c=3 Deploy", "Status", "Status --infra-options 'a=1;b=2;c=3'")]
    [InlineData("Curl --cluster-name opt books/_search", "Status", "Status --cluster-name opt")]
    [InlineData("Deploy --base-image a", "PinBaseImage --base-image b", "PinBaseImage --base-image b")]
    [InlineData("Deploy --local-port 4650", "Deploy --profile second", "Deploy --profile second")]
    [InlineData("Rollback --skip-rules capacity", "(again) --skip-rules same-node", "Rollback --skip-rules capacity+same-node")]
    [InlineData("Deploy --allow es-a2-data", "(again) --allow es-b2-data", "Deploy --allow es-a2-data+es-b2-data")]
    [InlineData("Deploy --allow a b", "(again) --allow a+b+c", "Deploy --allow a+b+c")]
    [InlineData("Deploy --allow login-a", "(again) --allow login-ab", "Deploy --allow login-a+login-ab")]
    public void Advice_AfterARunWithOptions_KeepsThoseThatItNeeds(string typed, string suggested, string expected)
    {
        var parts = suggested.Split(" --");
        var options = parts.Skip(1).Select(option => option.Split(' '));
        var advice = options.Aggregate(Advice.To(parts[0]), (sum, words) => sum.With($"--{words[0]}", words.ElementAtOrDefault(1)));

        Assert.Equal($"./build.sh {expected}", Invocations.Of(TestInput.Read(typed)).Format(advice));
    }

    [Fact]
    public void Advice_AfterBadInput_HasTheValuesThatDo()
    {
        Invocation.Current = Invocations.Of(TestInput.Read("Deploy --volume-size 5 --forget"));

        var refused = new InputException(
            [new("VolumeSize", "5", "at least 10") { Instead = "10" }, new("ZoneCount", "2", "3") { Instead = "3" }]);

        Assert.Equal("./build.sh Deploy --volume-size 10 --forget --zone-count 3", refused.Remedy.ToString());
    }

    [Fact]
    public void Settings_OnTheCommandLine_AreKeptWhenTheyShapeTheCluster()
    {
        var run = Invocations.Of(TestInput.Read("Deploy --volume-size 200 --cluster-name b --skip-rules green"));

        Assert.Equal([("--volume-size", "200")], run.ConfigurationOptions(Advice.Deploy).Select(option => (option.Name, option.Value)));
        Assert.Empty(run.ConfigurationOptions(Advice.Snapshot));
    }

    [Theory]
    [InlineData("Deploy --kibana", "--kibana")]
    [InlineData("--kibana Deploy", "--kibana")]
    [InlineData("Deploy --kibana --write-proof off", "--kibana --write-proof false")]
    [InlineData("Deploy --kibana false", "--kibana false")]
    public void Switch_WithOrWithoutAValue_IsCarriedAsItWasRead(string commandLine, string propagated) =>
        Assert.Equal($"./build.sh Plan {propagated}", Invocations.Of(TestInput.Read(commandLine)).Format(Advice.Plan));

    [Theory]
    [InlineData("curl --cluster-name opt books/_search", "", "Curl books/_search --cluster-name opt")]
    [InlineData("deploy -VolumeSize 200 --skip", "", "Deploy --volume-size 200 --skip")]
    [InlineData("Deploy", "SLOTS_PER_ZONE=4|PROFILE=staging|CONFIRM=x|CURL_BODY=a", "Deploy --profile staging --slots-per-zone 4")]
    [InlineData("Deploy --infra-options natGateways=one", "INFRA_OPTIONS=natGateways=zone;snapshotDays=9",
        "Deploy --infra-options 'snapshotDays=9;natGateways=one'")]
    public void Rerun_OfACommandLineAndVariables_IsWrittenFromWhatWasRead(string commandLine, string variables, string expected) =>
        Assert.Equal($"./build.sh {expected}", Invocations.Of(TestInput.Read(commandLine, variables)).Format(Advice.Rerun));

    [Theory]
    [InlineData("local", "Deploy --cluster-name other")]
    [InlineData("staging", "Deploy --profile staging --cluster-name other --infra-options natGateways=one")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Commands_OfAllMessages_AreAcceptedAndMeanTheSameCluster(string profile, string commandLine)
    {
        var run = Invocations.Of(TestInput.Read(commandLine));
        var commands = Sources.SelectMany(source => AdviceExpression().Matches(source.Code)).Select(ParseAdvice)
            .Where(advice => advice.InheritsOptions(OptionPropagation.Connection))
            .Select(advice => Page.Arguments(run.Format(advice)))
            .ToList();

        Assert.True(commands.Count > 100, $"only {commands.Count} commands were found");
        Assert.All(commands, arguments =>
        {
            var input = TestInput.Read(arguments);
            Assert.Empty(input.Problems);
            Assert.NotEmpty(input.Targets);
            // A recommended command must apply to the same cluster, unless it specifies another profile.
            Assert.Equal(input.Profile == profile, input.Text("ClusterName") == "other");
            if (profile != "local") Assert.Equal(profile, input.Profile);
        });
    }

    /// <summary>
    /// A command that is hard-coded in a message would be printed without the user's profile. Docs commands are exempt because they need no
    /// profile, and public constants because they cannot change.
    /// </summary>
    [Fact]
    public void Sources_OfTheProduct_WriteNoCommandAsText()
    {
        var violations = from source in Sources
                         from line in source.Code.Split('\n')
                         where HardCodedCommand().IsMatch(line) && !line.Contains("public const") && !line.Contains(".Description(")
                         select source.File;

        // Two files are exempt: the validator in Quorum.Infra has no access to the current run, and NextCommand parses the output of other
        // programs.
        Assert.Equal(["InfraConfigValidator.cs"], violations.Distinct().Except(["NextCommand.cs"]));
    }

    /// <summary>A command that is plain text would be neither quoted for the user's shell nor kept on one line.</summary>
    [Fact]
    public void Sources_OfTheProduct_WriteOtherProgramsCommandsAsData()
    {
        var violations = from source in Sources
                         from command in ExternalCommand().Matches(ShellCommandLiteral().Replace(source.Code, ""))
                         select $"{source.File}: {command}";

        Assert.Empty(violations);
    }

    [Fact]
    public void Command_AfterARunInANewRegion_IsAccepted()
    {
        var run = Invocations.Of(TestInput.Read("Deploy --deploy-region xx-north-9 --new-region xx-north-9"));

        var settings = GivenSettings.Read(TestInput.Read(Page.Arguments(run.Format(Advice.Status))));

        Assert.Equal("xx-north-9", settings.Region);
    }

    /// <summary>
    /// Returns the advice that a source expression creates, with sample values for anything that is known only at run time.
    /// </summary>
    private static Advice ParseAdvice(Match mention)
    {
        var (name, arguments) = (mention.Groups["name"].Value, mention.Groups["arguments"].Value.Split(", "));
        var advice = name switch
        {
            nameof(Advice.To) => Advice.To(Literal(arguments[0]) ?? "Plan", Literal(arguments.ElementAtOrDefault(1))),
            nameof(Advice.Docs) => Advice.Docs(),
            _ => (Advice)typeof(Advice).GetField(name)!.GetValue(null)!,
        };
        foreach (var with in mention.Groups["with"].Captures.Select(capture => capture.Value.Split(", ", 2)))
        {
            if (Literal(with[0]) is { } option) advice = advice.With(option, with is [_, var value] ? SampleValue(option, value) : null);
        }
        return advice;
    }

    private static string SampleValue(string option, string code) => option switch
    {
        "--profile" => "staging",
        "--cluster-name" => "other",
        _ => Literal(code) ?? "1",
    };

    private static string? Literal(string? code) => code is ['"', .. var text, '"'] ? text : null;

    [GeneratedRegex(@"(?m)^\s*//.*$")]
    private static partial Regex Comment();

    [GeneratedRegex(
        @"\bAdvice\.(?<name>\w+)(\((?<arguments>([^()]|\([^()]*\))*)\))?(\s*\.With\((?<with>([^()]|\(([^()]|\(([^()]|\(\))*\))*\))*)\))*")]
    private static partial Regex AdviceExpression();

    [GeneratedRegex(@"\./build\.sh (?!Docs)[A-Z]")]
    private static partial Regex HardCodedCommand();

    [GeneratedRegex(@"(ShellCommand\.Of\(|posix:|powerShell:|cmd:)\s*\$?"".*")]
    private static partial Regex ShellCommandLiteral();

    // A fixed command between backticks needs no quoting, and is never wrapped.
    [GeneratedRegex(@"[ ""(](aws [a-z0-9-]+ [a-z]+-[a-z]+|(docker|git) (pull|fetch|login)|(docker|gh|git|pulumi) [a-z]+ -)")]
    private static partial Regex ExternalCommand();
}
