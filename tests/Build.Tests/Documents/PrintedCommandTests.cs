using System.Text.RegularExpressions;
using Build.Tests.BadInput;
using Quorum.Foundation;
using Quorum.Pipeline.Tests;
using Quorum.Reporting;

namespace Build.Tests.Documents;

/// <summary>The commands in the product's messages, found in its sources and read as the build reads a command line.</summary>
public sealed partial class PrintedCommandTests
{
    [Theory]
    [InlineData("local", "Deploy --cluster-name other")]
    [InlineData("staging", "Deploy --profile staging --cluster-name other --infra-options natGateways=one")]
    public void Commands_OfAllMessages_AreAcceptedAndMeanTheSameCluster(string profile, string typed)
    {
        var commands = (
            from folder in (string[])["src", "simulator"]
            from file in Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, folder), "*.cs", SearchOption.AllDirectories)
            from message in Messages(File.ReadAllText(file))
            from arguments in Advice.Commands(NextCommand.For(message, profile, typed.Split(' ')))
            where arguments[0] != "--help"
            select (File: Path.GetFileName(file), Arguments: arguments)).ToList();

        Assert.True(commands.Count > 100, $"only {commands.Count} commands were found");
        Assert.All(commands, command =>
        {
            var input = Given.Read(command.Arguments);
            Assert.Empty(input.Problems);
            Assert.NotEmpty(input.Targets);
            // Only a command that names another profile means another cluster.
            Assert.Equal(input.Profile == profile, input.Text("ClusterName") == "other");
            if (profile != "local") Assert.Equal(profile, input.Profile);
        });
    }

    /// <summary>Each literal from its first command on, with a sample for what is known only at run time.</summary>
    private static IEnumerable<string> Messages(string source)
    {
        source = CommentOrJoint().Replace(source, "").Replace("{StageException.SameCommand}", StageException.SameCommand);
        return Message().Matches(source).Select(message => Hole().Replace(message.Value, Sample).Replace(@"\n", "\n"));
    }

    private static string Sample(Match hole) => hole.Groups["before"].Value switch
    {
        "build.sh" => "Plan",
        "--profile" => "staging",
        "--cluster-name" => "other",
        _ => "1",
    };

    [GeneratedRegex("""(?m)^\s*//.*$|"\s+\+ \$*"{1}""")]
    private static partial Regex CommentOrJoint();

    [GeneratedRegex("""\./build\.sh[^"\n]*""")]
    private static partial Regex Message();

    // A hole of an interpolated string, the N that a person fills in, or a value that is appended to the literal.
    [GeneratedRegex(@"(?<=(?<before>build\.sh|--[a-z-]+) )(\{[^}]*\}|N\b|$)")]
    private static partial Regex Hole();
}
