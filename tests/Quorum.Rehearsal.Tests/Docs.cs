namespace Quorum.Rehearsal.Tests;

/// <summary>Tables of a page that are made from the code. With QUORUM_ACCEPT=1 a test writes its table, else it compares.</summary>
internal sealed class Docs(string page)
{
    public static readonly Docs Planted = new("../tests/Quorum.Rehearsal.Tests/planted-bugs.md");
    public static readonly Docs Comparison = new("reference/benchmarks.md");
    public static readonly Docs AllResults = new("../workshop/Bench/results.md");
    public static readonly Docs Rules = new("reference/rules.md");

    private readonly string _path = Path.Combine(Root(), "docs", page);

    public void Write(string name, string table)
    {
        if (Environment.GetEnvironmentVariable("QUORUM_ACCEPT") != "1") return;
        var (text, from, to) = Find(name);
        File.WriteAllText(_path, string.Concat(text.AsSpan(0, from), table, text.AsSpan(to)));
    }

    public void AssertSame(string name, string table)
    {
        var (text, from, to) = Find(name);
        Assert.True(
            text[from..to] == table,
            $"docs/{page} is not up to date. Run this test with QUORUM_ACCEPT=1 and look at the difference. The table is now:\n{table}");
    }

    private (string Text, int From, int To) Find(string name)
    {
        var text = File.ReadAllText(_path);
        var begin = $"<!-- {name}: made by tests/Quorum.Rehearsal.Tests -->\n";
        var from = text.IndexOf(begin, StringComparison.Ordinal) + begin.Length;
        var to = text.IndexOf($"<!-- /{name} -->", StringComparison.Ordinal);
        Assert.True(from >= begin.Length && to >= from, $"docs/{page} has no place for {name}");
        return (text, from, to);
    }

    private static string Root()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Quorum.slnx")))
        {
            folder = Path.GetDirectoryName(folder) ?? throw new InvalidOperationException("not inside the repository");
        }
        return folder;
    }
}
