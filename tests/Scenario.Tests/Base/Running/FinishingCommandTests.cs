using Quorum.Foundation;

namespace Quorum.Scenarios.Base.Running;

/// <summary>The command that Quorum prints for an interrupted deployment makes the same change, in any shell.</summary>
public sealed class FinishingCommandTests : LabScenario
{
    private const string BootCommands = """["echo hunter"]""";
    private const int CaseCount = 24, CasesForEachCommit = 2;

    private static readonly (string Name, string Value)[] Parameters =
        [("SlotsPerZone", "2"), ("VolumeSize", "120"), ("Kibana", "true"), ("WriteProof", "false")];

    private static readonly string[] InfraPairs =
        ["alarmEmails=a@example.org b@example.org", "natGateways=one", "snapshotDays=21", $"bootCommands={BootCommands}", "allow=unneeded"];

    private readonly List<string> _arguments = ["Deploy"];
    private readonly Dictionary<string, string> _variables = [];

    private enum Source { Nowhere, Option, Variable, File }

    public static IEnumerable<TheoryDataRow<int>> Cases => Enumerable.Range(0, CaseCount).Select(
        number => new TheoryDataRow<int>(number).WithTrait(Tier.Name, number < CasesForEachCommit ? Tier.EveryCommit : Tier.Scheduled));

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Deploy_OfAnyConfiguration_IsFinishedByThePrintedCommand(int number)
    {
        Configure(new Random(unchecked(((int)SampleSeed.Value * CaseCount) + number)));

        var interrupted = await InterruptAsync();
        var status = await Lab.RunAsync("Status");
        var printed = FinishingCommandIn(number % 2 == 0 ? status.Output : interrupted.Output);
        await Lab.MustAsync([.. printed.Select(word => word.Replace(Redaction.Mark, BootCommands))]);

        // The cluster is what the first command line would have made it, if that command line finds nothing left to do.
        var original = await Lab.RunAsync([.. _arguments], WithVariables(new()));
        Assert.True(original.Succeeded && Lab.LastReport().Stages.All(stage => stage.Result == StageResult.Unchanged), Lab.Transcript);
        Assert.DoesNotMatch("hunter|allow=", status.Output);
    }

    [Fact]
    public async Task Variable_ThatChangesTheCluster_IsInBothPrintedCommands()
    {
        _variables["SLOTS_PER_ZONE"] = "2";
        _variables["DEPLOY_REGION"] = Lab.Settings.Region;

        var interrupted = await InterruptAsync();
        var status = await Lab.RunAsync("Status");

        Assert.Equal(["Deploy", "--slots-per-zone", "2"], FinishingCommandIn(interrupted.Output));
        Assert.Equal(["Deploy", "--slots-per-zone", "2"], FinishingCommandIn(status.Output));
    }

    [Fact]
    public async Task InfraOptions_OfSeveralWords_AreRecordedWholeButWithoutSecretsAndConsent()
    {
        _arguments.AddRange(["--infra-options", "alarmEmails=a@example.org", "b@example.org", "natGateways=one", "allow=unneeded"]);
        _variables["INFRA_OPTIONS"] = $"bootCommands={BootCommands}";

        var interrupted = await InterruptAsync();
        var status = await Lab.RunAsync("Status");

        const string recorded = "bootCommands=[redacted];alarmEmails=a@example.org,b@example.org;natGateways=one";
        Assert.Equal(["Deploy", "--infra-options", recorded], FinishingCommandIn(status.Output));
        Assert.Contains("replace [redacted]", status.Output);
        Assert.DoesNotContain("hunter", string.Join(' ', FinishingCommandIn(interrupted.Output)));
    }

    [Fact]
    public async Task Path_AfterAnOption_IsNoPartOfThatOption()
    {
        await Lab.MustAsync("LocalDown --forget");

        var run = await Lab.RunAsync("Curl --cluster-name opt books/_search");

        Assert.Contains("Deploy --cluster-name opt", run.Output);
        Assert.DoesNotContain("opt books", run.Output);
    }

    private static string[] FinishingCommandIn(string output) => PrintedAdvice.AllCommands(output).First(words => words[0] == "Deploy");

    private void Configure(Random random)
    {
        foreach (var (name, value) in Parameters)
        {
            var source = NextSource();
            if (source == Source.Option) _arguments.AddRange([$"--{InputProblem.Kebab(name)}", value]);
            if (source == Source.Variable) _variables[name.ToUpperInvariant()] = value;
            if (source == Source.File) Lab.Set(name, value);
        }

        // One pair always comes from outside the files, so that there is an update of the stack to interrupt, and an option to lose.
        var pairs = InfraPairs.Select(pair => (Source: NextSource(), Pair: pair))
            .Append((Source: (Source)random.Next(1, 3), Pair: "logRetentionDays=90"))
            .ToLookup(each => each.Source, each => each.Pair);
        if (pairs.Contains(Source.Option)) _arguments.AddRange(["--infra-options", .. pairs[Source.Option].SelectMany(AsTyped)]);
        _variables["INFRA_OPTIONS"] = string.Join(';', pairs[Source.Variable]);
        Lab.Set("InfraOptions", string.Join(';', pairs[Source.File]));

        Source NextSource() => (Source)random.Next(4);

        static string[] AsTyped(string pair) => pair.Contains('[') ? [pair] : pair.Split(' ');
    }

    private async Task<LabRun> InterruptAsync()
    {
        using var ctrlC = new CancellationTokenSource();
        var run = await Lab.RunAsync([.. _arguments], WithVariables(new() { CtrlC = ctrlC.Token, OnOutput = InterruptTheUpdate }));
        Assert.False(run.Succeeded, run.Output);
        return run;

        void InterruptTheUpdate(string text)
        {
            if (text.Contains("updating", StringComparison.Ordinal)) ctrlC.Cancel();
        }
    }

    private RunHooks WithVariables(RunHooks hooks)
    {
        foreach (var (name, value) in _variables) hooks.Variables[name] = value;
        return hooks;
    }
}
