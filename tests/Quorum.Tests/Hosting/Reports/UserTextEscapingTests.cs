using System.Text.Json;
using Quorum.Base.Running.Display;
using Quorum.Foundation;

namespace Quorum.Tests.Hosting.Reports;

/// <summary>
/// Tests that user-supplied text cannot act as a GitHub Actions command or as Markdown, and that long error lists are truncated.
/// </summary>
public sealed class UserTextEscapingTests
{
    private readonly StringWriter _log = new();

    [Fact]
    public void Text_InAnyPieces_IsNoCommandOfTheRunner()
    {
        string[] pieces = [":", "::", "#", "##[", "[", "warning", "]", "\n", "\r", " ", "\t", "\u00a0"];
        var random = new Random(1);
        using var writer = new RunnerSafeWriter(_log);

        for (var round = 0; round < 5000; round++) writer.Write(string.Concat(random.GetItems(pieces, random.Next(4))));
        writer.WriteLine("::a\n::warning::b");

        Assert.Contains("warning", $"{_log}");
        Assert.DoesNotMatch(@"(\A|[\r\n])\s*::|##\[", $"{_log}");
    }

    [Fact]
    public void Command_ThatIsMeant_PassesAndJsonKeepsItsMeaning()
    {
        using var writer = new RunnerSafeWriter(_log);

        writer.WriteLine("::group::Plan");
        writer.WriteLine("\"arn:aws:iam::1 ##[error]\"");

        var lines = $"{_log}".Split(Environment.NewLine);
        Assert.Equal(("::group::Plan", "arn:aws:iam::1 ##[error]"), (lines[0], JsonSerializer.Deserialize<string>(lines[1])));
    }

    [Fact]
    public void Block_WithAFenceInIt_HasALongerOne() => Assert.Equal("`````\na\n````\n# b\n`````\n", Markdown.Block("a\n````\n# b\n"));

    [Fact]
    public void Problems_ByTheThousand_AreCountedOnce()
    {
        var refusal = new InputException([.. Enumerable.Range(0, 18_000).Select(key => new InputProblem("Key", $"{key}", "unknown"))]);

        var lines = new StageException($"{refusal}", "").Message.ReplaceLineEndings("\n").Split('\n');

        Assert.Equal((52, "Key = 49: unknown", "and 17950 more"), (lines.Length, lines[49], lines[50]));
    }
}
