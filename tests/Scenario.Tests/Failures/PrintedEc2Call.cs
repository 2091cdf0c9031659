using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;

namespace Quorum.Scenarios.Failures;

/// <summary>
/// Runs the <c>aws ec2</c> command from a line of advice through the SDK. The line must state that an administrator has to run it.
/// </summary>
internal static partial class PrintedEc2Call
{
    [GeneratedRegex(@"as an administrator: aws ec2 (?<call>[a-z-]+) (?<options>[^;]*) --region (?<region>[a-z0-9-]+);")]
    private static partial Regex Command { get; }

    public static async Task ExecuteAsync(Lab lab, string line)
    {
        if (!line.Contains("aws ec2 ", StringComparison.Ordinal)) return;

        var command = Command.Match(line).Groups;
        Assert.Equal(lab.Settings.Region, command["region"].Value);
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        Task call = (command["call"].Value, command["options"].Value.Split(' ')) switch
        {
            ("detach-volume", ["--volume-id", var volume, .. var force]) =>
                aws.Ec2.DetachVolumeAsync(new() { VolumeId = volume, Force = force is ["--force"] }),
            ("delete-tags", ["--tags", var tag, "--resources", .. var volumes]) =>
                aws.Ec2.DeleteTagsAsync(new() { Resources = [.. volumes], Tags = [new(tag["Key=".Length..])] }),
            _ => throw new GuaranteeViolatedException($"the lab does not know this command: {line}"),
        };
        await call;
    }
}
