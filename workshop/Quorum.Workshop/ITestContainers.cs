using Nuke.Common;
using Quorum.Base.Input.Settings;
using Quorum.Features.Local;
using Quorum.Foundation;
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
            var choice = new EndToEndChoice(Trials, isSimulated: Session.Settings.LocalRuntime == "simulated")
            {
                HasTestImages = await HasTestImagesAsync(command.Cancellation),
            };
            if (TrialsComplete) choice.RequireRealNodes();

            var rows = new EndToEndRows(new ArtifactStore(Session.Settings.ArtifactsFolder, Redaction.Shared), WorkshopCommands.Say);
            var run = new TestRun(RootDirectory, ".Trials", WorkshopCommands.Say) { MaxConcurrency = 1, OnResult = rows.Add };
            choice.SetVariables(run.Variables);

            var endToEndTests = (await run.ListAsync(command.Cancellation)).FindAll(each => each.Test.EndToEndName is not null);
            choice.RequireKnown([.. endToEndTests.Select(each => each.Test.EndToEndName!)]);
            var selected = endToEndTests.FindAll(each => choice.Selects(each.Test));
            var skipped = selected.FindAll(each => choice.SkipReason(each.Test) is not null);
            foreach (var (_, test) in skipped) Session.PrintLast($"{test.EndToEndName} did not run: {choice.SkipReason(test)}");

            // Only the tests that can run are divided, so that no part is empty.
            var chosen = part.SelectFrom([.. selected.Except(skipped)], each => each.Test);
            rows.Begin([.. endToEndTests.Select(each => each.Test)], [.. chosen.Concat(skipped).Select(each => each.Test)], choice);
            var report = await run.RunAsync(chosen, command.Cancellation);

            foreach (var line in report.Lines.Prepend(rows.Counts)) Session.PrintLast(line);
            report.RequireSuccess();
            if (TrialsComplete) report.RequireNoneSkipped();
        }));

    private static async Task<bool> HasTestImagesAsync(CancellationToken cancellation)
    {
        using var engine = await LocalEngine.FindAsync(cancellation);
        return engine is not null && await engine.HasImageWithPrefixAsync(BaseImageProvider.TestRegistry, cancellation);
    }
}
