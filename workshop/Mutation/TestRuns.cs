using System.Diagnostics;
using System.Reflection;
using System.Runtime.Loader;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

namespace Mutation;

/// <summary>Runs tests again and again in this process, a fault switched on each time. What a run takes is milliseconds.</summary>
internal sealed class TestRuns
{
    /// <summary>A fault may make a loop endless. This process is then ended, and another one goes on.</summary>
    private static TimeSpan Limit(TimeSpan took) => TimeSpan.FromSeconds(5) + 20 * took;

    private static readonly TimeSpan FirstLimit = TimeSpan.FromMinutes(2);

    private readonly int[] _state;
    private readonly List<(string Name, Func<Task> Run, HashSet<int> Members, TimeSpan Took)> _tests = [];

    public TestRuns(string mutated, string[] wanted)
    {
        var programs = wanted.GroupBy(test => test.Split(':')[0], test => test.Split(':')[1]).ToList();
        AssemblyLoadContext.Default.Resolving += (context, name) => programs
            .Select(program => Path.Combine(Path.GetDirectoryName(program.Key)!, $"{name.Name}.dll")).Prepend(mutated)
            .Where(file => Path.GetFileNameWithoutExtension(file) == name.Name && File.Exists(file))
            .Select(context.LoadFromAssemblyPath).FirstOrDefault();
        _state = (int[])Assembly.Load(Path.GetFileNameWithoutExtension(mutated)).GetType("Mutants")!.GetField("State")!.GetValue(null)!;
        foreach (var program in programs)
        {
            var tests = AssemblyLoadContext.Default.LoadFromAssemblyPath(program.Key);
            foreach (var (name, run) in TestsOf(tests, name => program.Any(name.Contains))) Learn(name, run);
        }
        if (_tests.Count == 0) throw new InvalidOperationException($"no test of {string.Join(", ", wanted)} gets to {mutated}");
        _tests.Sort((a, b) => a.Took.CompareTo(b.Took));
    }

    /// <summary>The first test that fails with this fault; null when none does. Empty: no test gets there.</summary>
    public string? Notices(int fault, int member)
    {
        _state[0] = fault;
        var asked = _tests.Where(test => test.Members.Contains(member)).ToList();
        var failed = asked.FirstOrDefault(test => !Passes(test.Run, Limit(test.Took))).Name;
        _state[0] = 0;
        return asked.Count == 0 ? "" : failed;
    }

    /// <summary>A test that fails here without a fault says nothing. The second run tells what it gets to when all is set up.</summary>
    private void Learn(string name, Func<Task> run)
    {
        if (!Passes(run, FirstLimit))
        {
            Console.WriteLine($"not asked, as it fails here without a fault: {name}");
            return;
        }
        Array.Clear(_state);
        var watch = Stopwatch.StartNew();
        if (!Passes(run, FirstLimit)) return;
        var members = Enumerable.Range(1, _state.Length - 1).Where(member => _state[member] != 0).ToHashSet();
        if (members.Count > 0) _tests.Add((name, run, members, watch.Elapsed));
    }

    private static bool Passes(Func<Task> run, TimeSpan limit)
    {
        try
        {
            var running = Task.Run(run);
            return running.Wait(limit) ? true : throw new TimeoutException();
        }
        catch (AggregateException)
        {
            return false;
        }
    }

    private static IEnumerable<(string Name, Func<Task> Run)> TestsOf(Assembly tests, Predicate<string> isWanted) =>
        from type in tests.GetTypes()
        from method in type.GetMethods()
        let name = $"{type.FullName}.{method.Name}"
        where isWanted(name) && method.GetCustomAttributes().Any(each => each is IFactAttribute { Skip: null })
        from row in RowsOf(type, method)
        select (name, (Func<Task>)(async () =>
        {
            var test = method.IsStatic ? null : Activator.CreateInstance(type);
            var missing = method.GetParameters().Skip(row.Length).Select(parameter => parameter.DefaultValue);
            var result = method.Invoke(test, [.. row, .. missing]);
            if (result is ValueTask value) await value;
            else if (result is Task task) await task;
            if (test is IAsyncDisposable later) await later.DisposeAsync();
            else (test as IDisposable)?.Dispose();
        }));

    /// <summary>The arguments of each case; one without any for a test that has no table.</summary>
    private static IEnumerable<object?[]> RowsOf(Type type, MethodInfo test)
    {
        var tables = test.GetCustomAttributes().OfType<IDataAttribute>().ToList();
        foreach (var member in tables.OfType<MemberDataAttribute>()) member.MemberType ??= type;
        return tables.Count == 0 ? [[]] : tables.SelectMany(table => table.GetData(test, new DisposalTracker()).AsTask().Result)
            .Select(row => row.GetData());
    }
}
