using System.Text.RegularExpressions;

namespace Quorum.Scenarios.Pipeline;

/// <summary>A secret for which Elasticsearch has a secure setting never reaches the registry.</summary>
public sealed class SecretInImageTests : LabScenario
{
    private const string Secret = "hunter2", Smtp = "xpack.notification.email.account.work.smtp";

    [Theory]
    [InlineData(Smtp, "password")]
    [InlineData("xpack.security.authc.realms.ldap.staff", "bind_password")]
    [InlineData("reindex.ssl", "key_passphrase")]
    [InlineData("xpack.notification.slack.account.ops", "url")]
    [InlineData("xpack.notification.pagerduty.account.ops", "service_api_key")]
    public async Task Secret_WithASecureSetting_IsRefusedWithThatSetting(string group, string key)
    {
        Lab.SetNodeSetting($"{group}.{key}: {Secret}");

        AssertRefused(await Lab.RunAsync("Deploy"), $"{group}.secure_{key}");
    }

    [Theory]
    [InlineData($"{Smtp}.password", "# Nothing")]
    [InlineData("MAIL", $"{Smtp}.password: ${{MAIL}}")]
    public async Task Secret_InAnEnvStep_IsRefusedToo(string variable, string line)
    {
        File.AppendAllText(Lab.PathOf("images/elasticsearch/Dockerfile"), $"ENV {variable}={Secret}\n");
        File.AppendAllText(Lab.ConfigPath, $"\n{line}\n");

        AssertRefused(await Lab.RunAsync("Deploy"), $"{Smtp}.secure_password");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Secret_StoredUnderTheAdvisedName_IsDeployed()
    {
        Lab.SetNodeSetting($"{Smtp}.password: {Secret}");
        var advised = Regex.Match((await Lab.RunAsync("Plan")).Output, @"(?<=/keystore/)[\w.]+").Value;
        Lab.Copy.Write(".nuke/temp/secret", Secret);

        var stored = await Lab.MustAsync($"Keystore --keystore-setting {advised} --keystore-file .nuke/temp/secret");
        Lab.RemoveNodeSetting($"{Smtp}.password");

        Assert.DoesNotContain("warning", stored.Output);
        Assert.Contains("3 slots rolled", (await Lab.MustAsync("Deploy")).Output);
    }

    private static void AssertRefused(LabRun run, string secureSetting)
    {
        Assert.False(run.Succeeded, run.Output);
        Assert.Matches($"before it changed the cluster: .*/keystore/{secureSetting},", run.Output);
        Assert.DoesNotContain(Secret, run.Output);
    }
}
