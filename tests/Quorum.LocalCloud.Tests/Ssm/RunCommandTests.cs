using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Amazon.EC2;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.LocalCloud.Tests.Clients;

namespace Quorum.LocalCloud.Tests.Ssm;

public sealed class RunCommandTests
{
    [Fact]
    public async Task Command_WithAPassword_AsksTheNodeAndNobodyElseSeesIt()
    {
        await using var bastion = await BastionFixture.StartAsync();
        const string password = "Canary7Password";
        await bastion.PutAsync($"{BastionFixture.Path}/users/x", password, ParameterType.SecureString);
        var command = await bastion.SendAsync(BastionFixture.Script(
            ("user", "deploy"), ("password", $"{BastionFixture.Path}/users/x"), ("method", "PUT"), ("type", "application/json"),
            ("body", Pack("""{"a":1}"""))));
        var seen = await bastion.EndAsync(command);
        Assert.Equal(
            ("Success", "Success", 0, "aws:runShellScript", "test"),
            (seen.Status.Value, seen.StatusDetails, seen.ResponseCode, seen.PluginName, seen.Comment));
        var lines = seen.StandardOutputContent.Split('\n');
        Assert.Matches("^quorum [0-9a-f]{32} 0 [0-9]+ 200 application/json$", lines[0]);
        Assert.Equal(bastion.Body, Unpack(lines[1]));

        var request = Assert.Single(bastion.Requests);
        Assert.StartsWith("PUT /x HTTP/1.1", request);
        Assert.Contains($"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes("deploy:" + password))}", request);
        Assert.EndsWith("""{"a":1}""", request);
        Assert.DoesNotContain(password, seen.StandardOutputContent + seen.StandardErrorContent);
        foreach (var file in Directory.GetFiles(bastion.Cloud.Folder, "*", SearchOption.AllDirectories).Where(f => !f.EndsWith("/lock")))
            Assert.DoesNotContain(password, await File.ReadAllTextAsync(file));
    }

    /// <summary>As on AWS. A machine with much to do may ask too late for one command, but not for all.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Invocation_RightAfterTheAnswerOfSendCommand_IsNotKnownYet()
    {
        const int commands = 50;
        await using var bastion = await BastionFixture.StartAsync();
        for (var i = 0; i < commands; i++)
        {
            var command = await bastion.SendAsync(BastionFixture.Script());
            try
            {
                await bastion.Ssm.GetCommandInvocationAsync(new() { CommandId = command, InstanceId = bastion.Bastion });
            }
            catch (InvocationDoesNotExistException)
            {
                Assert.Equal("Success", (await bastion.EndAsync(command)).Status.Value);
                return;
            }
        }
        Assert.Fail($"each of {commands} invocations was known at once");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Output_PastTheLimit_IsCutAt24000()
    {
        await using var bastion = await BastionFixture.StartAsync();
        bastion.Body = Convert.ToHexString(RandomNumberGenerator.GetBytes(60_000));
        var seen = await bastion.EndAsync(await bastion.SendAsync(BastionFixture.Script(("most", "90000"))));
        Assert.Equal(24_000, seen.StandardOutputContent.Length);
        Assert.EndsWith("--output truncated--", seen.StandardOutputContent);
    }

    /// <summary>where | text | why. Whoever reaches the port must not act as the user who started the embedded AWS.</summary>
    [Theory]
    [InlineData("document", "AWS-RunPowerShellScript", "AWS-RunPowerShellScript")]
    [InlineData("whole", "id; uname -a", "runs only the script")]
    [InlineData("before", "touch /tmp/x\n", "does not set a variable")]
    [InlineData("before", "q_id='$(id)'\"$(id)\"\n", "does not set a variable")]
    [InlineData("after", "\nrm -rf x\n", "runs only the script")]
    [InlineData("url", "http://169.254.169.254:9200/", "reaches the nodes")]
    [InlineData("url", "http://127.0.0.1:22/", "reaches the nodes")]
    [InlineData("url", "file:///etc/passwd", "reaches the nodes")]
    [InlineData("id", "../../../home", "does not accept this value")]
    [InlineData("method", "GET -K x", "does not accept this value")]
    [InlineData("most", "9 + x", "does not accept this value")]
    [InlineData("password", "/a' or '1", "does not set a variable")]
    public async Task Script_Other_IsRefusedAndNothingRuns(string where, string text, string why)
    {
        await using var bastion = await BastionFixture.StartAsync();
        var script = where switch
        {
            "document" => BastionFixture.Script(),
            "whole" => text,
            "before" => text + BastionFixture.Script(),
            "after" => BastionFixture.Script() + text,
            _ => BastionFixture.Script((where, text)),
        };
        var refused = await Assert.ThrowsAnyAsync<AmazonSimpleSystemsManagementException>(() =>
            where == "document" ? bastion.SendAsync(script, document: text) : bastion.SendAsync(script));
        Assert.Equal(where == "document" ? "InvalidDocument" : "InvalidParameters", refused.ErrorCode);
        Assert.Contains(why, refused.Message);
        Assert.Empty((await bastion.Ssm.ListCommandInvocationsAsync(new())).CommandInvocations ?? []);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Command_OverItsTime_EndsAsSuch()
    {
        await using var bastion = await BastionFixture.StartAsync();
        bastion.Answers = false;
        var seen = await bastion.EndAsync(await bastion.SendAsync(BastionFixture.Script(("seconds", "600")), executionSeconds: 1));
        Assert.Equal(("TimedOut", "ExecutionTimedOut", -1), (seen.Status.Value, seen.StatusDetails, seen.ResponseCode));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Instance_UnknownOrTerminated_IsNotSentTo()
    {
        await using var bastion = await BastionFixture.StartAsync();
        await Assert.ThrowsAsync<InvalidInstanceIdException>(() => bastion.SendAsync(BastionFixture.Script(), "i-0123456789abcdef0"));
        using var ec2 = new AmazonEC2Client(bastion.Cloud.Key, bastion.Cloud.Config<AmazonEC2Config>());
        await ec2.TerminateInstancesAsync(new() { InstanceIds = [bastion.Bastion] });
        await Assert.ThrowsAsync<InvalidInstanceIdException>(() => bastion.SendAsync(BastionFixture.Script()));
    }

    /// <summary>A slot stands in for the bastion, with its own role and not the bastion's.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Slot_Asked_AnswersWithItsOwnRightsOnly()
    {
        await using var bastion = await BastionFixture.StartAsync();
        var all = (await bastion.Ssm.DescribeInstanceInformationAsync(new())).InstanceInformationList;
        Assert.Equal([PingStatus.Online, PingStatus.Online], all.Select(each => each.PingStatus));
        var slot = all.Single(each => each.InstanceId != bastion.Bastion).InstanceId;
        Assert.Equal("Success", (await bastion.EndAsync(await bastion.SendAsync(BastionFixture.Script(), slot), slot)).Status.Value);
        await bastion.PutAsync($"{BastionFixture.Path}/users/x", "secret", ParameterType.SecureString);
        var script = BastionFixture.Script(("user", "x"), ("password", $"{BastionFixture.Path}/users/x"));
        var refused = await bastion.EndAsync(await bastion.SendAsync(script, slot), slot);
        Assert.Contains("the instance has no instance profile with a role", refused.StandardErrorContent);
    }

    [Theory]
    [InlineData("/quorum/another/*", "not authorized to perform: ssm:GetParameters")]
    [InlineData("/quorum/quorum-test/*", "does not exist")]
    public async Task Parameter_OfAnotherClusterOrMissing_NothingIsSent(string allowed, string why)
    {
        await using var bastion = await BastionFixture.StartAsync(allowed);
        var script = BastionFixture.Script(("user", "u"), ("password", $"{BastionFixture.Path}/users/none"));
        var seen = await bastion.EndAsync(await bastion.SendAsync(script));
        Assert.Equal(("Failed", 3), (seen.Status.Value, seen.ResponseCode));
        Assert.Contains(why, seen.StandardErrorContent);
        Assert.Empty(bastion.Requests);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task AwsCli_WaitsForACommand()
    {
        Tool.Needs("aws", "--version");
        await using var bastion = await BastionFixture.StartAsync();
        var command = await bastion.SendAsync(BastionFixture.Script());
        var (code, output) = await Tool.RunAsync(
            bastion.Cloud, "aws", "ssm", "wait", "command-executed", "--command-id", command, "--instance-id", bastion.Bastion);
        Assert.True(code == 0, output);
    }

    private static string Pack(string text)
    {
        using var packed = new MemoryStream();
        using (var zip = new GZipStream(packed, CompressionLevel.Fastest)) zip.Write(Encoding.UTF8.GetBytes(text));
        return Convert.ToBase64String(packed.ToArray());
    }

    private static string Unpack(string base64)
    {
        using var reader = new StreamReader(new GZipStream(new MemoryStream(Convert.FromBase64String(base64)), CompressionMode.Decompress));
        return reader.ReadToEnd();
    }
}
