using Quorum.Base.Input.Settings;

namespace Quorum.Tests.Features.Images;

/// <summary>
/// Tests that the image build refuses a setting that would lock out one of Quorum's users, however the setting is written.
/// </summary>
public sealed class LoginSettingsTests : IDisposable
{
    private const string RealmsSetting = "xpack.security.authc.realms";

    private static readonly (string Name, string Value, string AffectedUsers)[] LockoutSettings =
    [
        ($"{RealmsSetting}.native.ours.enabled", "false", "Quorum's users"),
        ($"{RealmsSetting}.native.my_own.authentication.enabled", "false", "Quorum's users"),
        ($"{RealmsSetting}.file.ours.enabled", "false", "rescue login"),
        ($"{RealmsSetting}.file.ours.authentication.enabled", "false", "rescue login"),
        ("xpack.security.authc.reserved_realm.enabled", "false", "the user elastic"),
        ("xpack.security.operator_privileges.enabled", "true", "Quorum's users"),
    ];

    private readonly TeamFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Realms_OfTheCase_AreAllRefusedAtOnce() => Assert.Collection(
        _folder.CopyCase("realms").Refusal().Split(Environment.NewLine),
        line => Assert.Matches(@"yml line 13: .*native1\.enabled is false, which would lock out Quorum's users", line),
        line => Assert.Matches(@"yml line 14: .*file1\.enabled is false, which would lock out .*rescue login", line),
        line => Assert.Matches(@"yml line 15: .*reserved_realm\.enabled is false, which would lock out the user elastic", line));

    [Fact]
    public void Lock_InEverySpelling_IsRefusedWithWhoIsLockedOut()
    {
        foreach (var (name, value, affectedUsers) in LockoutSettings)
        {
            foreach (var (yml, steps) in Spellings(name, value))
            {
                using var folder = new TeamFolder().Write(TeamFolder.Yml, yml).AppendSteps(steps);

                var refusal = Record.Exception(folder.Read)?.Message ?? $"accepted: {yml} {steps}";
                Assert.Matches($@"line \d+: {name} is {value}, which would lock out .*{affectedUsers}", refusal);
            }
        }
    }

    [Theory]
    [InlineData("ldap.staff", "file", "native")]
    [InlineData("native.ours", "file")]
    [InlineData("file.ours saml.staff", "native")]
    [InlineData("file.ours native.all ldap.staff")]
    public void Realms_Named_TurnOffTheOthersBefore8Only(string configuredRealms, params string[] disabledRealms)
    {
        var lines = configuredRealms.Split(' ').Select((realm, order) => $"{RealmsSetting}.{realm}.order: {order}\n");
        _folder.Write(TeamFolder.Yml, string.Concat(lines)).Read();

        var refusal = Record.Exception(OnVersion7().Read)?.Message ?? "";

        var advised = ((string[])["file", "native"]).Where(type => refusal.Contains($"add {RealmsSetting}.{type}."));
        Assert.Equal(disabledRealms, advised);
    }

    [Fact]
    public void Realms_NamedInAVariableBefore8_CountWithThoseOfTheFile()
    {
        OnVersion7().AppendSteps($"ENV {RealmsSetting}.native.all.order=1");
        Assert.Contains($"add {RealmsSetting}.file.", _folder.Refusal());

        Assert.Empty(_folder.Write(TeamFolder.Yml, $"{RealmsSetting}.file.ours.order: 0").Read().Warnings);
    }

    [Theory]
    [InlineData($"{RealmsSetting}.ldap.staff: {{ order: 1, enabled: false }}", "")]
    [InlineData("xpack.security.authc.reserved_realm.enabled: true", "")]
    [InlineData("xpack.security.authc.reserved_realm.enabled: ${ELASTIC:false}", "ENV ELASTIC=true")]
    [InlineData("", "ENV xpack.security.enabled=true")]
    public void Setting_ThatLocksNobodyOut_IsAccepted(string yml, string steps) =>
        Assert.Empty(OnVersion7().Write(TeamFolder.Yml, yml).AppendSteps(steps).Read().Warnings);

    [Theory]
    [InlineData($"{RealmsSetting}.native1.type: native", "", "the realm syntax of Elasticsearch 6")]
    [InlineData("xpack.security.http.ssl.client_authentication: REQUIRED", "", "would lock out the health check")]
    [InlineData("", "ENV xpack.security.enabled=false", "would lock Quorum out")]
    [InlineData("", "ENV ES_SETTING_XPACK_SECURITY_HTTP_SSL_ENABLED=false", "would lock Quorum out")]
    public void OtherLock_InTheFileOrAVariable_IsRefused(string yml, string steps, string expectedText) =>
        Assert.Contains(expectedText, _folder.Write(TeamFolder.Yml, yml).AppendSteps(steps).Refusal());

    [Theory]
    [InlineData("xpack.security.authc.api_key.enabled: false", "API key")]
    [InlineData("xpack.security.http.filter.deny: _all", "addresses")]
    public void Setting_ThatMayLockSomebodyOut_IsAWarning(string yml, string expectedText) =>
        Assert.Contains(expectedText, Assert.Single(_folder.Write(TeamFolder.Yml, yml).Read().Warnings));

    private TeamFolder OnVersion7()
    {
        const string version = "7.17.29";
        _folder.Settings = _folder.Settings with
        {
            ElasticsearchVersion = version,
            BaseImage = QuorumSettings.OfficialImages + version,
        };
        return _folder;
    }

    private static IEnumerable<(string Yml, string Steps)> Spellings(string name, string value)
    {
        var parts = name.Split('.');
        var nested = parts.Select((part, depth) => $"{new string(' ', depth)}{part}:");
        var variable = name.ToUpperInvariant().Replace("_", "__").Replace('.', '_');

        yield return ($"{name}: {value}", "");
        yield return ($"{name}: \"{value}\"", "");
        yield return ($"{name}: {(value == "true" ? "yes" : "Off")}", "");
        yield return ($"{string.Join('\n', nested)} {value}", "");
        yield return ($"{string.Join('.', parts[..^1])}: {{ {parts[^1]}: {value} }}", "");
        yield return ($"{name}: ${{CHOICE:{value}}}", "");
        yield return ($"{name}: ${{CHOICE}}", $"ENV CHOICE={value}");
        yield return ("", $"ENV {name}={value}");
        yield return ("", $"ENV ES_SETTING_{variable} {value}");
        yield return ("", $"ARG CHOICE={value}\nENV {name}=$CHOICE");
    }
}
