using Quorum.Base.Running.Display;
using Quorum.Foundation;

namespace Quorum.Tests.Hosting.Reports;

public sealed class ShellCommandTests
{
    [Theory]
    [InlineData("posix", "git switch --detach 3e912345 && ./build.sh Deploy --profile prod")]
    [InlineData("powershell", @"git switch --detach '3e912345'; if ($?) { .\build.ps1 Deploy --profile prod }")]
    [InlineData("cmd", @"git switch --detach 3e912345 && .\build.cmd Deploy --profile prod")]
    public void Message_InAnyShell_IsStoredForBashAndPrintedForThatShell(string shell, string printed)
    {
        Invocation.Current = new("prod", [], []) { Shell = ShellSyntax.FindByName(shell), Deployed = new("3e912345aa", null) };

        var message = $"run {Advice.Deploy}, and wait";

        Assert.Equal("run git switch --detach 3e912345 && ./build.sh Deploy --profile prod, and wait", message);
        Assert.Equal($"run {printed}, and wait", MessageParts.ForCurrentShell(message));
    }

    [Theory]
    [InlineData("a=1", "a=1")]
    [InlineData("", "''")]
    [InlineData("/_cat/nodes?v&h=name", "'/_cat/nodes?v&h=name'")]
    [InlineData("{'a':'b&c'}", "'{''a'':''b&c''}'")]
    [InlineData(@"C:\a b\", @"'C:\a b\\'")]
    [InlineData(@"a\'b", @"'a\\''b'")]
    [InlineData("a%PATH%", "'a'%'PATH'%")]
    [InlineData("a\nb", "'a b'")]
    public void Argument_ForCmd_IsQuotedForCmdAndForTheProgram(string argument, string quoted) =>
        Assert.Equal(quoted.Replace('\'', '"'), ShellSyntax.Cmd.Quote(argument.Replace('\'', '"')));

    [Fact]
    public void InsertedValue_WithASpace_IsOneArgument()
    {
        var path = Path.GetFileName("a b");

        Assert.Equal(["git", "mv", "a b", "old/a b.txt"], ShellCommand.Of($"git mv {path} old/{path}.txt").Words);
    }

    [Fact]
    public void Secret_WithAQuote_IsMaskedBeforeItIsQuoted()
    {
        const string secret = "ann's-own-value";
        Redaction.Shared.Add(secret);
        Invocation.Current = new("local", ["Deploy", "--own", secret], []) { Shell = ShellSyntax.Cmd };

        Assert.Equal(@".\build.cmd Deploy --own ""[redacted]""", MessageParts.ForCurrentShell($"{Advice.Rerun}"));
    }

    [Fact]
    public void TeamsCommand_ThatBeginsLikeOneOfOurs_IsKeptWhole()
    {
        Invocation.Current = new("local", [], []) { Shell = ShellSyntax.PowerShell };

        var parts = MessageParts.Of($"{Advice.Deploy} or ./build.sh Deploy --infra-options a=1 b=2 again");

        string[] expected = [@".\build.ps1 Deploy", " or ", @".\build.ps1 Deploy --infra-options a=1 b=2", " again"];
        Assert.Equal(expected, parts.Select(part => part.Printed));
    }
}
