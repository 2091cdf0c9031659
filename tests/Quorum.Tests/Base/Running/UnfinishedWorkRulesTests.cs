using System.Text.RegularExpressions;
using Quorum.Base.Running.Unfinished;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Base.Running;

/// <summary>Tests the table of rules for unfinished commands, and checks that the manual has the same table.</summary>
public sealed class UnfinishedWorkRulesTests
{
    private const string TableHeader = "| unfinished | running it again | finished by | abandoned by | refused meanwhile |\n";

    /// <summary>All commands except Deploy, which is checked against the table stage by stage.</summary>
    private static readonly string[] Commands = [.. UnfinishedWorkRules.Table.SelectMany(kind => kind.Commands).Except(["Deploy"])];

    [Fact]
    public void Command_ThatTheTableLacks_RunsBesideNothing()
    {
        Assert.All(Commands, unfinished => Assert.Equal(WorkHandling.IsRefused, HandlingOf("Defragment", unfinished)));

        var notRefused = Commands.Where(newCommand => HandlingOf(newCommand, "Defragment") != WorkHandling.IsRefused);
        Assert.Equal(["Destroy", "RenewCertificates", "RestoreData", "Snapshot", "StartSlots", "WipeSlot"], notRefused.Order());
    }

    [Fact]
    public void Manual_OnUnfinishedCommands_HasTheTable()
    {
        var file = Path.Combine(Repository.Root, "docs", "guides", "when-a-run-fails.md");
        var rows = UnfinishedWorkRules.Table.GroupBy(kind => Cells(kind, isShared: true)).Select(kinds => Row([.. kinds]));
        var table = $"{TableHeader}| --- | --- | --- | --- | --- |\n{string.Concat(rows)}";
        var tablePattern = new Regex(@"(?m)^\| unfinished .*\n(\|.*\n)+");
        if (Environment.GetEnvironmentVariable("QUORUM_ACCEPT") == "1") File.WriteAllText(file, tablePattern.Replace(Page(), table));

        Assert.True(tablePattern.Match(Page()).Value == table, $"{file} is not up to date. Run this test with QUORUM_ACCEPT=1.");

        string Page() => File.ReadAllText(file).ReplaceLineEndings("\n");
    }

    /// <summary>Returns how a new command treats an unfinished one. The extra option makes two commands of the same name differ.</summary>
    private static WorkHandling HandlingOf(string newCommand, string unfinished) =>
        UnfinishedWorkRules.HandlingOf(Advice.To(newCommand).With("--other"), new(unfinished, "ann", DateTimeOffset.UnixEpoch));

    /// <summary>Commands that have the same rules share a row.</summary>
    private static string Row(WorkKind[] kinds) =>
        $"| {AsInlineCode([.. kinds.SelectMany(kind => kind.Commands)])} {Cells(kinds[0], isShared: kinds.Length > 1)}";

    private static string Cells(WorkKind kind, bool isShared)
    {
        var refused = Commands.Where(newCommand => HandlingOf(newCommand, kind.Commands[0]) == WorkHandling.IsRefused);
        WorkHandlingRule[] rules = [new(WorkHandling.IsRefused, [.. refused]), .. kind.Rules];
        var cells = $"| {kind.RerunDescription} | "
            + $"{Cell(WorkHandling.Resumes)} | {Cell(WorkHandling.Supersedes)} | {Cell(WorkHandling.IsRefused)} |\n";
        return isShared ? cells.Replace(AsInlineCode(kind.Commands), "the same command", StringComparison.Ordinal) : cells;

        string Cell(WorkHandling handling) =>
            string.Join("; ", rules.Where(rule => rule.Handling == handling && rule.Commands is not []).Select(Describe));
    }

    private static string Describe(WorkHandlingRule rule) =>
        AsInlineCode(rule.Commands) + (rule.Condition is null ? "" : $" if {rule.Condition}");

    private static string AsInlineCode(string[] commands) => string.Join(", ", commands.Select(command => $"`{command}`"));
}
