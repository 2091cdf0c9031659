using Nuke.Common;
using Quorum.Foundation;
using Quorum.Settings;
using Quorum.Workshop.Testing;

namespace Quorum.Workshop;

/// <summary>The tests that need a Docker engine.</summary>
public interface ITestContainers : ITest
{
    [Parameter("TestContainers: 'ci', 'scheduled', 'short', or names of tests joined by +; all when not given")]
    [ReadAs(ParameterKind.Names)]
    string? Trials => TryGetValue(() => Trials);

    [Parameter("TestContainers: fails unless every selected test runs on real nodes, as a release requires")]
    bool TrialsComplete => TryGetValue<bool?>(() => TrialsComplete) ?? false;

    Target TestContainers => _ => _
        .Description("Tests rolls, drills and failures on real Elasticsearch containers; --trials ci, scheduled, or names joined by +")
        .Executes(() => Session.ShowAsync(nameof(TestContainers), async command =>
        {
            var part = Testing.TestPart.Parse(TestPart);
            var choice = new EndToEndChoice(Trials, isSimulated: Session.Settings.LocalRuntime == "simulated");
            var rows = new EndToEndRows(new ArtifactStore(Session.Settings.ArtifactsFolder, Redaction.Shared), WorkshopCommands.Say);
            var run = new TestRun(RootDirectory, ".Trials", WorkshopCommands.Say) { AtOnce = 1, Ended = rows.Take };
            choice.SetVariables(run.Variables);

            var trials = (await run.ListAsync(command.Cancellation)).FindAll(each => each.Test.Trial is not null);
            choice.RequireKnown([.. trials.Select(each => each.Test.Trial!)]);
            var asked = part.Of(trials.FindAll(each => choice.Selects(each.Test)), each => each.Test);
            if (TrialsComplete) choice.RequireNoneLeftOut([.. asked.Select(each => each.Test)]);

            var chosen = asked.FindAll(each => choice.WhyLeftOut(each.Test) is null);
            rows.Begin([.. trials.Select(each => each.Test)], [.. asked.Select(each => each.Test)], choice);
            var report = await run.RunAsync(chosen, command.Cancellation);

            foreach (var line in report.Lines.Prepend(rows.Counts)) Session.PrintLast(line);
            report.RequireSuccess();
            if (TrialsComplete) report.RequireNoneSkipped();
        }));
}
