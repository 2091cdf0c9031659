using Nuke.Common;
using Quorum.Build;
using Quorum.ContainerTests;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Workshop;

/// <summary>Every promise, proven on real nodes; one table.</summary>
public interface ITestContainers : IStage
{
    [Parameter("TestContainers: 'short', or names of tests joined by +; all when not given")]
    [ReadAs(ParameterKind.Names)]
    string? Trials => TryGetValue(() => Trials);

    Target TestContainers => _ => _
        .Description("Rolls, drills and failures on a real Elasticsearch in containers, as one table; --trials short, or names joined by +")
        .Executes(() => Session.ShowAsync(nameof(TestContainers), async run =>
        {
            var rows = await Session.ProgressAsync(progress => ContainerTestRunner.RunAsync(Options(), Keep, progress, run.Cancellation));
            Keep(rows);
            ContainerTestTable.Write(run.Output.Screen, rows);
            int Count(Verdict verdict) => rows.Count(row => row.Verdict == verdict);
            Session.SayLast($"containers: {Count(Verdict.Held)} held, {Count(Verdict.Broken)} broken, {Count(Verdict.NotRun)} not run");
            if (Count(Verdict.Broken) > 0)
                throw new StageException(
                    $"{Count(Verdict.Broken)} promises did not hold.",
                    "each row BROKEN says what was seen; artifacts/containers.json has the whole of it");
            if (Count(Verdict.Held) == 0)
                throw new StageException("No test ran.", $"--trials {string.Join('+', ContainerTestRunner.Names)}");
        }));

    private void Keep(IReadOnlyList<ContainerTestRow> rows)
    {
        var artifacts = new ArtifactStore(Session.Settings.ArtifactsFolder, Redaction.Shared);
        artifacts.WriteText("containers.json", ContainerTestTable.ToJson(rows));
        artifacts.WriteText("containers.md", ContainerTestTable.Markdown(rows));
    }

    private ContainerTestOptions Options()
    {
        var names = (Trials ?? "").Split('+', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var small = names is ["short"];
        var unknown = small
            ? []
            : names
                .Where(name => !ContainerTestRunner.Knows(name))
                .Select(name => new InputProblem(nameof(Trials), name, $"short, or of: {string.Join(", ", ContainerTestRunner.Names)}"))
                .ToList();
        if (unknown.Count > 0) throw new InputException(unknown);
        return new(RootDirectory, Session.Settings.LocalRuntime == "simulated" ? "simulated" : "containers", small ? [] : names, small);
    }
}
