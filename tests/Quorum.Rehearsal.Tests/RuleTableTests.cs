using System.Globalization;
using System.Text;
using Quorum.Rollout;
using Quorum.Rollout.Rules;

namespace Quorum.Rehearsal.Tests;

public sealed class RuleTableTests
{
    [Fact]
    public void Rules_InOrder_AreTheTableInTheDocs()
    {
        var table = new StringBuilder("| rule | blocks the next restart when | the roll halts |\n|---|---|---|\n");
        foreach (var rule in AllRules.InOrder)
        {
            table.Append(CultureInfo.InvariantCulture, $"| `{rule.Name}` | {rule.BlocksWhen} | {Waits(rule.Patience(Policy.Default))} |\n");
        }
        Docs.Rules.Write("rules", table.ToString());
        Docs.Rules.AssertSame("rules", table.ToString());
    }

    private static string Waits(TimeSpan patience) => patience switch
    {
        { Ticks: 0 } => "at once",
        { TotalHours: >= 1 } => string.Create(CultureInfo.InvariantCulture, $"if still blocked after {patience.TotalHours} h"),
        _ => string.Create(CultureInfo.InvariantCulture, $"if still blocked after {patience.TotalMinutes} min"),
    };
}
