using Amazon.SimpleSystemsManagement.Model;
using Quorum.Aws;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real;

/// <summary>The way into a cluster on AWS: Session Manager's tunnel, with AWS's own plugin and TLS to the nodes.</summary>
internal static class TunnelTests
{
    public static readonly ContainerTest Roll =
        new("tunnel-roll", "a change is rolled through the tunnel: nothing lost, never red, no RunCommand", RollAsync);

    private static async Task<Sight> RollAsync(TestLab lab, CancellationToken cancellation)
    {
        var plugin = Path.Combine(lab.Repository, "tests", "Shared", "session-plugin");
        using var asked = Programs.Start(plugin, ["--version"]);
        await asked.WaitForExitAsync(cancellation);
        if (asked.ExitCode != 0) throw new NotRunException("session-manager-plugin is not installed");

        var commandsBefore = await CountCommandsAsync(lab, cancellation);
        lab.Configure("indices.recovery.max_bytes_per_sec: 85mb");
        var run = await RollTests.DeployedAsync(lab, cancellation, settings => settings with { Access = "ssm", SessionPlugin = plugin });
        var proof = RollTests.Proved(run);

        var commands = await CountCommandsAsync(lab, cancellation) - commandsBefore;
        Require(commands == 0, $"{commands} requests went by RunCommand instead of the tunnel");
        return new(RollTests.Sets(run), proof, run.Roll!.Seconds);
    }

    private static async Task<int> CountCommandsAsync(TestLab lab, CancellationToken cancellation)
    {
        using var aws = new AwsClients(lab.Settings);
        var listed = await aws.Ssm.ListCommandInvocationsAsync(new ListCommandInvocationsRequest(), cancellation);
        return listed.CommandInvocations?.Count ?? 0;
    }
}
