using Quorum.Foundation;

namespace Quorum.Scenarios.Pipeline;

public sealed class KeystoreTests : LabScenario
{
    private const string SlackSetting = "xpack.notification.slack.account.ops.secure_url", Secret = "not-for-any-log";

    [Theory]
    [InlineData("path.logs", "elasticsearch.yml")]
    [InlineData("xpack.security.enabled", "elasticsearch.yml")]
    [InlineData("s3.client.other.endpoint", "elasticsearch.yml")]
    [InlineData("xpack.security.authc.realms.pki.a.truststore.password", "pki.a.truststore.secure_password")]
    public async Task Setting_ThatIsNotSecure_IsRefused(string setting, string remedy)
    {
        var refused = await Assert.ThrowsAsync<InputException>(() => StoreAsync(setting));

        Assert.Matches($"not a secure setting.*{remedy}", refused.Message);
    }

    [Theory]
    [InlineData("path.logs")]
    [InlineData("password")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Setting_ThatCannotBeStored_CanBeRemoved(string setting)
    {
        var parameter = $"{Lab.Settings.ParameterPath}/keystore/{setting}";
        await Lab.OnClusterAsync(cluster => cluster.Secrets.Store.WriteSecretAsync(parameter, Secret, true, Lab.Cancellation));

        Assert.Contains($"removed {setting}", (await Lab.MustAsync($"Keystore --keystore-setting {setting} --keystore-remove")).Output);
    }

    [Fact]
    public async Task Setting_ThatElasticsearchDeclaresAsSecure_IsStoredWithoutAWarning()
    {
        const string realms = "xpack.security.authc.realms";
        string[] settings =
        [
            "autoconfiguration.password_hash", "keystore.seed", "xpack.watcher.encryption_key", "s3.client.default.proxy.password",
            "cluster.remote.a.credentials", "cluster.remote.a.signing.secure_key_passphrase", $"{realms}.oidc.a.rp.client_secret",
            $"{realms}.jwt.a.client_authentication.shared_secret", $"{realms}.jwt.a.hmac_jwkset", $"{realms}.jwt.a.hmac_key",
        ];

        foreach (var setting in settings) Assert.DoesNotMatch("(?i)warning", (await StoreAsync(setting)).Output);
    }

    [Theory]
    [InlineData("s3.client.default.access_key")]
    [InlineData("s3.client.default.secret_key --dry-run")]
    [InlineData("s3.client.default.session_token")]
    public async Task Credential_ThatReplacesTheTaskRole_IsRefusedUntilItIsAllowed(string setting)
    {
        Lab.Copy.Write("value", "a key");

        var refused = await Lab.RunAsync($"Keystore --keystore-setting {setting} --keystore-file value");

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Matches("(?s)replace the task role.*--allow default-s3-client", refused.Output);
        Assert.DoesNotContain("s3.client.default", (await Lab.MustAsync("Keystore")).Output);
        await Lab.MustAsync($"Keystore --keystore-setting {setting} --keystore-file value --allow default-s3-client");
        await Lab.MustAsync($"Keystore --keystore-setting {setting} --keystore-remove");
    }

    [Fact]
    public async Task Setting_ThatIsUnknown_GetsAWarning() =>
        Assert.Contains("does not know my_plugin.token", (await StoreAsync("my_plugin.token")).Output);

    [Theory]
    [InlineData("61006200", "is not UTF-8")]
    [InlineData("30820001FF", "is binary")]
    [InlineData("6DFC6465", "is not UTF-8")]
    [InlineData("EFBBBF0D0A", "is empty")]
    public async Task File_ThatCannotBeStored_IsRefusedWithItsCause(string hexContent, string cause)
    {
        File.WriteAllBytes(Lab.PathOf("value"), Convert.FromHexString(hexContent));

        var refused = await Assert.ThrowsAsync<InputException>(
            () => Lab.RunAsync($"Keystore --keystore-setting {SlackSetting} --keystore-file value"));

        Assert.Contains(cause, refused.Message);
    }

    [Theory]
    [InlineData("FFFE61006200")]
    [InlineData("FEFF00610062")]
    public async Task File_InUtf16_StoresTheSameValueAsInUtf8(string hexContent)
    {
        const string command = $"Keystore --keystore-setting {SlackSetting} --keystore-file value";
        File.WriteAllText(Lab.PathOf("value"), "ab");
        await Lab.MustAsync(command);

        File.WriteAllBytes(Lab.PathOf("value"), Convert.FromHexString(hexContent));

        Assert.Contains("has this value already", (await Lab.MustAsync(command)).Output);
    }

    [Fact]
    public async Task Keystore_WithoutASetting_ListsNamesAndDatesButNoValue()
    {
        Assert.Contains("0 secure settings", (await Lab.MustAsync("Keystore")).Output);
        await StoreAsync(SlackSetting);
        await Lab.MustAsync("Deploy");
        await StoreAsync("xpack.actions.proxyUrl --keystore-of kibana");

        Assert.Matches($@"{SlackSetting}: version 1, stored {Lab.Clock.Now:yyyy-MM}-\S+ \S+ UTC", (await Lab.MustAsync("Keystore")).Output);
        Assert.Contains("proxyUrl: version 1", (await Lab.MustAsync("Keystore --keystore-of kibana --dry-run")).Output);

        await Lab.MustAsync($"Keystore --keystore-setting {SlackSetting} --keystore-remove");
        Assert.Contains("the next deployment removes it", (await Lab.MustAsync("Keystore")).Output);
        Assert.DoesNotContain(Secret, Lab.Transcript);
    }

    private Task<LabRun> StoreAsync(string setting)
    {
        Lab.Copy.Write("secret.txt", Secret);
        return Lab.MustAsync($"Keystore --keystore-file secret.txt --keystore-setting {setting}");
    }
}
