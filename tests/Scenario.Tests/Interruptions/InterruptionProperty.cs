namespace Quorum.Scenarios.Interruptions;

/// <summary>Interrupts a situation's command at the selected points, and reports each point where recovery fails.</summary>
internal static class InterruptionProperty
{
    private const int ShownLines = 4, ShownColumns = 240;

    public static async Task RequireAsync(Situation situation, PointSelection selection)
    {
        await using var lab = await Lab.OpenAsync(situation.Shape);
        var testCase = await InterruptionCase.BeginAsync(lab, situation);
        var points = selection.SelectFrom(testCase.Points, situation);
        Assert.True(points.Count > 0, $"{situation.Name} has no such point among its {testCase.Points.Count}.");

        var failures = new List<string>();
        await foreach (var (point, details) in testCase.FailuresAsync(points)) failures.Add(Report(situation, point, details));

        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {points.Count} points of the property test for interruptions");
        Assert.True(failures is [], $"{failures.Count} of {points.Count} points failed.\n{string.Concat(failures)}");
    }

    /// <summary>Saves all details in a file, and returns their first lines.</summary>
    private static string Report(Situation situation, InterruptionPoint point, string details)
    {
        var folder = Directory.CreateDirectory(Path.Combine(ProcessRun.Repository, "artifacts", "interruptions"));
        var file = Path.Combine(folder.FullName, $"{situation.Name}-{point.Name}.txt");
        var heading = $"{situation.Command}: {point}";
        File.WriteAllText(file, $"{heading}\n{details}");

        var firstLines = details.Split('\n').TakeWhile(line => line.Length > 0).Take(ShownLines);
        var shown = firstLines.Select(line => $"  {line[..Math.Min(line.Length, ShownColumns)]}\n");
        var rerunCommand = $"./build.sh Rehearse --interruptions {situation.Name}:{point.Name}";
        return $"{heading}\n{string.Concat(shown)}  {file} has the rest. To run it again: {rerunCommand}\n";
    }
}
