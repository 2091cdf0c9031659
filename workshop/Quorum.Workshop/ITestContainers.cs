using Nuke.Common;
using Quorum.Build;
using Quorum.Foundation;
using Quorum.Settings;
using Quorum.Workshop.Testing;

namespace Quorum.Workshop;

/// <summary>The tests that need a Docker engine.</summary>
public interface ITestContainers : IStage
{
    [Parameter("TestContainers: 'ci', 'scheduled', 'short', or names of tests joined by +; all when not given")]
    [ReadAs(ParameterKind.Names)]
    string? Trials => TryGetValue(() => Trials);

    Target TestContainers => _ => _
        .Description("Rolls, drills and failures on a real Elasticsearch in containers; --trials ci, scheduled, or names joined by +")
        .Executes(() => Session.ShowAsync(nameof(TestContainers), async command =>
        {
            var choice = new TrialChoice(Trials, isSimulated: Session.Settings.LocalRuntime == "simulated");
            var rows = new TrialRows(new ArtifactStore(Session.Settings.ArtifactsFolder, Redaction.Shared), WorkshopCommands.Say);
            var run = new TestRun(RootDirectory, ".Trials", WorkshopCommands.Say) { AtOnce = 1, Ended = rows.Take };
            choice.PassOn(run.Variables);

            var trials = (await run.ListAsync(command.Cancellation)).FindAll(each => each.Test.Trial is not null);
            choice.RequireKnown([.. trials.Select(each => each.Test.Trial!)]);
            rows.Begin([.. trials.Select(each => each.Test)], choice);
            var report = await run.RunAsync(trials.Where(each => choice.Has(each.Test)), command.Cancellation);

            foreach (var line in report.Lines.Prepend(rows.Counts)) Session.SayLast(line);
            report.RequireSuccess();
        }));
}
