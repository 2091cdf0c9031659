using System.Diagnostics;
using Mutation;

// Mutation ROOT [AREA…]: puts faults into the decisions and writes artifacts/mutation.md. ./build.sh Mutate calls it.
// The parent compiles and counts. Its child runs the tests; another one goes on where a fault has ended it.
const int noTests = 2;
if (args is ["run", var mutated, var plan, var results, .. var programs])
{
    var isReady = false;
    try
    {
        var runs = new TestRuns(mutated, programs);
        isReady = true;
        foreach (var line in File.ReadLines(plan).Skip(File.ReadLines(results).Count()).ToList())
        {
            var numbers = line.Split(' ');
            File.AppendAllText(results, $"{runs.Notices(int.Parse(numbers[0], null), int.Parse(numbers[1], null)) ?? "-"}\n");
        }
        return 0;
    }
    catch (Exception error)
    {
        if (!isReady) Console.WriteLine(error);
        return isReady ? 1 : noTests;
    }
}

var root = args[0];
if (args.Skip(1).Except(Area.All.Select(area => area.Name)).FirstOrDefault() is { } unknown)
{
    Console.WriteLine($"{unknown} is no area: {string.Join(", ", Area.All.Select(area => area.Name))}");
    return 1;
}
var folder = Directory.CreateDirectory(Path.Combine(root, "artifacts", "mutation")).FullName;
string[] head = ["| area | faults | noticed | | change nothing | not noticed |", "| --- | ---: | ---: | ---: | ---: | ---: |"];
var (figures, missed, noLonger) = (new List<string>(), new List<string>(), new List<string>());
// The page lists them, each with its reason.
var changeNothing = File.ReadLines(Path.Combine(root, "workshop", "Mutation", "harmless-faults.md"))
    .Where(line => line.StartsWith("- `", StringComparison.Ordinal)).Select(line => line[2..]).ToHashSet();
Console.WriteLine(head[0]);
foreach (var areas in Area.All.Where(area => args.Length == 1 || args.Contains(area.Name)).GroupBy(area => area.Project))
{
    var file = Path.Combine(root, "src", areas.Key, $"{areas.Key}.csproj");
    var project = new MutatedProject(file, source => areas.Any(area => area.Has(source)));
    var assembly = Path.Combine(folder, $"{areas.Key}.dll");
    project.Compile(assembly);
    foreach (var area in areas)
    {
        var faults = project.Mutants.Where(fault => area.Has(fault.File)).ToList();
        var survivors = faults.Zip(Run(area, assembly, faults)).Where(each => each.Second is "-" or "").ToList();
        var unsorted = survivors.Where(each => !changeNothing.Contains(each.First.Text)).ToList();
        var noticed = faults.Count - survivors.Count;
        figures.Add($"| {area.Name} | {faults.Count} | {noticed} | {100.0 * noticed / faults.Count:0} % "
            + $"| {survivors.Count - unsorted.Count} | {unsorted.Count} |");
        Console.WriteLine(figures[^1]);
        missed.AddRange(unsorted.Select(each => $"- {each.First.Text}\n  {Path.GetRelativePath(root, each.First.File)}:{each.First.Line}"
            + $"{(each.Second == "" ? ", no test gets there" : "")}"));
        noLonger.AddRange(faults.Except(survivors.Select(each => each.First)).Select(fault => fault.Text)
            .Except(survivors.Select(each => each.First.Text)).Where(changeNothing.Contains).Select(text => $"- {text}"));
        File.WriteAllLines(
            Path.Combine(root, "artifacts", "mutation.md"),
            [.. head, .. figures, "", "Not noticed:", "", .. missed, "", "Listed as harmless, but noticed:", "", .. noLonger]);
    }
}
Console.WriteLine("what was not noticed: artifacts/mutation.md");
return 0;

string[] Run(Area area, string assembly, IReadOnlyList<Mutant> faults)
{
    var tests = area.Tests.Select(test => test.Split(':')).Select(test =>
        $"{Path.Combine(root, "tests", test[0], "bin", "Debug", "net10.0", test[0])}.dll:{test[1]}").ToList();
    var noticed = new string[faults.Count];
    var processes = Environment.ProcessorCount;
    Parallel.For(0, processes, new ParallelOptions { MaxDegreeOfParallelism = processes }, process =>
    {
        var mine = Enumerable.Range(0, faults.Count).Where(fault => fault % processes == process).ToList();
        var (plan, results) = (Path.Combine(folder, $"{area.Name}-{process}.plan"), Path.Combine(folder, $"{area.Name}-{process}.results"));
        File.WriteAllLines(plan, mine.Select(fault => $"{faults[fault].Id} {faults[fault].Member}"));
        File.WriteAllText(results, "");
        foreach (var (fault, test) in mine.Zip(RunAll(plan, results, mine.Count))) noticed[fault] = test;
    });
    return noticed;

    string[] RunAll(string plan, string results, int count)
    {
        while (true)
        {
            using var child = Process.Start(Environment.ProcessPath!, [.. Self(), "run", assembly, plan, results, .. tests]);
            // Whatever else the machine does comes first.
            child.PriorityClass = ProcessPriorityClass.BelowNormal;
            child.WaitForExit();
            if (child.ExitCode == noTests) throw new InvalidOperationException("the tests cannot be run, even without a fault");
            var lines = File.ReadAllLines(results);
            if (lines.Length >= count) return lines;
            File.AppendAllText(results, "it does not end\n");
        }
    }
}

// Started as "dotnet Mutation.dll", the process is dotnet.
static string[] Self() => Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet" ? [typeof(Area).Assembly.Location] : [];
