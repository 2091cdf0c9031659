using CsCheck;
using Quorum.Base.Running.Display;
using Quorum.Foundation;

namespace Build.Tests.Bootstrap;

/// <summary>Pastes printed commands into real shells, which run the real build scripts with a recording <c>dotnet</c>.</summary>
public sealed class PastedCommandTests
{
    private const string Bash = "bash", PowerShell = "Standard", WindowsPowerShell = "Legacy";
    private const int CommandCount = 24;

    private static readonly string[] ArgumentFragments =
    [
        "a", "b=2", " ", "  ", "'", "\"", "\\", "\\\"", "$HOME", "$(", "`", "%PATH%", "!", "^", "&", "|", ";", ",", "<", ">", "(", ")",
        "{", "}", "[", "*", "?", "~", "#", "@", "=", ":", ".", "-", "--", "--%", "-x", "1.10", "007", "5gb", "0x10", "$null",
        "\n", "\r", "\t", "\u00a0", "\u2028", "\u2019", "\u201c", "\u2013", "ü", "😀", "/_cat/nodes?v&h=name", """{"a": "b c"}""",
    ];

    /// <summary>PowerShell 7 imitates Windows PowerShell 5.1 when its argument passing is set to Legacy.</summary>
    public static TheoryDataRow<string>[] Shells =>
    [
        new(Bash),
        new TheoryDataRow<string>(WindowsPowerShell).WithTrait(Tier.Name, Tier.EveryCommit),
        new TheoryDataRow<string>(PowerShell).WithTrait(Tier.Name, Tier.Scheduled),
    ];

    [Theory, MemberData(nameof(Shells))]
    public async Task Command_WithAnyArgumentsAtAnyWidth_ReachesTheBuildUnchanged(string shell)
    {
        var argument = Gen.OneOf(ArgumentFragments).Array[0, 4].Select(pieces => string.Concat(pieces));
        var cases = Gen.Select(argument.Array[1, 20], Gen.Int[40, 120]).Array[CommandCount].Seeded().Single();
        (string[] Arguments, int Width)[] commands = [(ArgumentFragments, 80), .. cases];
        using var tree = TreeFor(shell);

        await PasteAsync(tree, shell, commands.Select(command => CopyFromTheScreen(command.Arguments, command.Width)));

        Assert.Equal(commands.Select(command => command.Arguments), tree.BuildArguments);

        string CopyFromTheScreen(string[] arguments, int width)
        {
            var script = SyntaxOf(shell).Script;
            Invocation.Current = new("local", arguments, []) { Shell = SyntaxOf(shell) };
            var screen = WordWrap.Apply($"  → if the slot's disk is full, run {Advice.Rerun}", width);
            return screen[screen.IndexOf(script, StringComparison.Ordinal)..].Split('\n')[0];
        }
    }

    [Theory, MemberData(nameof(Shells))]
    public async Task SecondCommand_RunsOnlyIfTheFirstSucceeded(string shell)
    {
        using var tree = TreeFor(shell);
        ShellCommand[] commands =
        [
            Sh("exit 1").Then(BuildCommand("AfterAFailure")),
            ShellCommand.Of("cd missing").Then(BuildCommand("InTheWrongFolder")),
            ShellCommand.Of($"cd {tree.Repository}").Then(BuildCommand("Second")).Then(BuildCommand("Third")),
            Sh("echo 1 >../fake/exit").Then(BuildCommand("Failing")).Then(BuildCommand("AfterAFailedBuild")),
        ];

        await PasteAsync(tree, shell, commands.Select(SyntaxOf(shell).Write));

        Assert.Equal(["Second", "Third", "Failing"], tree.BuildArguments.Select(arguments => arguments.Single()));
        var shellVariableLine = File.ReadLines(tree.At("fake/_build.dll.env")).Single(line => line.Split('=')[0] == ShellSyntax.Variable);
        Assert.Same(SyntaxOf(shell), ShellSyntax.FindByName(shellVariableLine.Split('=')[1]));
    }

    [Theory, MemberData(nameof(Shells))]
    public async Task Variables_OfACommand_DoNotStayInTheSession(string shell)
    {
        using var tree = TreeFor(shell);
        var echoCommand = Sh("echo $TERM+$KEY_FILE");
        ShellCommand[] commands = [echoCommand with { Variables = [("TERM", "other"), ("KEY_FILE", "Ann's $key")] }, echoCommand];

        var result = await PasteAsync(tree, shell, commands.Select(SyntaxOf(shell).Write));

        Assert.Equal("other+Ann's $key\ndumb+\n", result.Output);
    }

    [Fact, Trait(Tier.Name, Tier.Ci)]
    public async Task Arguments_TypedWithoutQuotesInPowerShell_KeepTheirSpelling()
    {
        using var tree = TreeFor(PowerShell);

        await PasteAsync(tree, PowerShell, [@".\build.ps1 8.10 5gb -Verbose -name:value $null @('a', 'b c') x:"]);

        Assert.Equal(["8.10", "5gb", "-Verbose", "-name:value", "a", "b c", "x:"], Assert.Single(tree.BuildArguments));
    }

    [Theory, Trait(Tier.Name, Tier.Ci)]
    [InlineData("""cmd.exe /c ""C:\R&D\build.cmd" Curl /_cat/nodes?v&h=name --profile prod" """, null)]
    [InlineData("""cmd.exe /c ""C:\R&D\build.cmd" Curl "/a b&c" 2>&1 && echo" """, "powershell")]
    [InlineData("cmd.exe", "cmd")]
    public async Task BuildCmd_WhenItsCallerLostArguments_RunsNothing(string caller, string? shell)
    {
        using var tree = TreeFor(PowerShell);
        var setByBuildCmd = new Dictionary<string, string?>
        {
            ["QUORUM_CMD_CALLER"] = caller.TrimEnd(),
            ["QUORUM_CMD_ARGUMENTS"] = " Curl \"/a b&c\"",
        };

        var result = await tree.RunAsync(setByBuildCmd);

        if (shell is null)
        {
            Assert.Contains(@"run .\build.ps1", result.Error);
            Assert.Empty(tree.BuildArguments);
            return;
        }

        Assert.Equal(["Curl", "/a b&c"], Assert.Single(tree.BuildArguments));
        var environment = File.ReadAllText(tree.At("fake/_build.dll.env"));
        Assert.Contains($"{ShellSyntax.Variable}={shell}\n", environment);
        Assert.DoesNotContain("QUORUM_CMD_", environment);
    }

    private static ShellCommand Sh(string script) => ShellCommand.Of($"sh -c {script}");

    private static ShellCommand BuildCommand(string target) => Advice.To(target).ToCommand(propagated: []);

    private static ShellSyntax SyntaxOf(string shell) => shell == Bash ? ShellSyntax.Posix : ShellSyntax.PowerShell;

    private static BootstrapTree TreeFor(string shell) => BootstrapTests.Tree(shell == Bash ? "build.sh" : "build.ps1");

    private static Task<ProcessResult> PasteAsync(BootstrapTree tree, string shell, IEnumerable<string> lines)
    {
        var session = $"session{Path.GetExtension(tree.Script)}";
        var firstLine = shell == Bash ? "#!/usr/bin/env bash" : $"$PSNativeCommandArgumentPassing = '{shell}'";
        tree.WriteProgram(session, string.Join('\n', [firstLine, .. lines]));
        return tree.RunScriptAsync(tree.At(session), tree.Repository, environment: null);
    }
}
