using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Tests the access method used on AWS: a Session Manager tunnel, with AWS's own plugin and TLS to the nodes.</summary>
internal static class TunnelTests
{
    public static readonly EndToEndTest Roll =
        new("tunnel-roll", "a change is rolled through the tunnel: nothing lost, never red, no RunCommand", RollAsync);

    private static async Task<EndToEndResult> RollAsync(Lab lab)
    {
        var plugin = Path.Combine(ProcessRun.Repository, "tests", "Shared", "session-plugin");
        var result = await ProcessRun.RunAsync(ProcessRun.Start(plugin, lab.Root, ["--version"], null));
        Require(result.ExitCode == 0, "session-manager-plugin is not installed");

        var commandsBefore = await CountCommandsAsync(lab);
        lab.ConfigureRecovery("85mb");
        var run = await lab.MustDeployAsync("--cluster-access", "ssm", "--session-plugin", plugin);
        var proof = RollTests.RequireProof(run);

        var commands = await CountCommandsAsync(lab) - commandsBefore;
        Require(commands == 0, $"{commands} requests went by RunCommand instead of the tunnel");
        return new(RollTests.FormatSets(run), proof, run.Roll!.Seconds);
    }

    public static async Task<int> CountCommandsAsync(Lab lab)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var listed = await aws.Ssm.ListCommandInvocationsAsync(new ListCommandInvocationsRequest(), lab.Cancellation);
        return listed.CommandInvocations?.Count ?? 0;
    }
}
