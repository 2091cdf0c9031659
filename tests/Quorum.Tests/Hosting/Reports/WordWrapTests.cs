using CsCheck;
using Quorum.Base.Running.Display;
using Quorum.Foundation;

namespace Quorum.Tests.Hosting.Reports;

public sealed class WordWrapTests
{
    [Theory]
    [InlineData("./build.sh Deploy --allow es-a1,es-b1 --dry-run --profile prod")]
    [InlineData("./build.sh Docs disk-full")]
    [InlineData("""./build.sh Curl '/a?b' --curl-body '{"a": 1, "b": "c d"}' --confirm prod""")]
    [InlineData("""PUT /books/_settings {"index.number_of_replicas": 1}""")]
    [InlineData("./build.sh Deploy --profile prod --infra-options natGateways=one bastion=false")]
    [InlineData("`aws sts get-caller-identity`")]
    public void WrittenCommand_AtAnyWidth_StaysOnOneLine(string command) => AssertOnOneLine(command);

    [Theory]
    [InlineData("git switch --detach 3f9c21ab && ./build.sh Deploy --profile prod")]
    [InlineData("AWS_SHARED_CREDENTIALS_FILE='/a b/key' aws ssm delete-parameters --names /a /b")]
    [InlineData("eval \"$(aws configure export-credentials --format env)\"")]
    public void SuggestedCommand_AtAnyWidth_StaysOnOneLine(string command)
    {
        Invocation.Current = new("local", [], []);

        AssertOnOneLine($"{ShellCommand.ForBashOnly(command)}");
    }

    private static void AssertOnOneLine(string command)
    {
        var text = $"  → if the slot's disk is full, run {command}, and then check the cluster's health again";
        foreach (var width in Enumerable.Range(40, 81))
        {
            var lines = WordWrap.Apply(text, width).Split(Environment.NewLine);

            Assert.Single(lines, line => line.Contains(command));
            Assert.DoesNotContain(lines, line => line.Length > width && line != $"{command},");
            Assert.Equal(text.Trim(), string.Join(' ', lines.Select(line => line.Trim())));
        }
    }

    [Fact]
    public void AnyText_AtAnyWidth_KeepsEveryWordInOrder()
    {
        string[] pieces =
            [" ", " ", " ", "\n", "./build.sh", "Docs", "--allow", "aws", "PUT /", "{", "}", "'", "\"", ",", "A=", "5", "GiB", "×", "slot"];
        var texts = Gen.Int[0, pieces.Length - 1].Array[0, 60].Select(picks => string.Concat(picks.Select(pick => pieces[pick])));

        Gen.Select(texts, Gen.Int[1, 80]).Seeded().Sample(
            (text, width) => WordsOf(text).SequenceEqual(WordsOf(WordWrap.Apply(text, width))), iter: 2000, threads: 1);

        static string[] WordsOf(string text) => text.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
    }

    [Theory]
    [InlineData("why: one two three four", "why: one two three\n  four")]
    [InlineData("  → one two three four", "  → one two three\n    four")]
    [InlineData("│  └─ Vpc, Subnet × 6", "│  └─ Vpc,\n│     Subnet × 6")]
    public void ContinuationLine_IsIndented(string text, string expected) =>
        Assert.Equal(expected, WordWrap.Apply(text, 20).ReplaceLineEndings("\n"));
}
