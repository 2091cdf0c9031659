using Quorum.Foundation;
using Quorum.Images.Config;
using Quorum.Input.Text;

namespace Quorum.Images.Kibana;

/// <summary>
/// Finds Kibana settings that would prevent a password login over plain HTTP, which is how Quorum connects users to Kibana. A team with its
/// own HTTPS load balancer can allow settings that need HTTPS by adding the comment <c># reached by HTTPS</c> to <c>kibana.yml</c>.
/// </summary>
internal sealed class KibanaLogin(IReadOnlyList<SettingInForce> settings, TextFile file, Findings findings)
{
    private const string HttpsMark = "# reached by HTTPS";
    private const string SecureCookies = "xpack.security.secureCookies", SameSite = "xpack.security.sameSiteCookies";
    private const string Enabled = "xpack.security.enabled", Providers = "xpack.security.authc.providers";
    private const string PublicUrl = "server.publicBaseUrl";

    /// <summary>The login settings that are also checked when they are set as environment variables.</summary>
    public static readonly string[] Names = [SecureCookies, SameSite, Enabled, PublicUrl];

    public void Check()
    {
        var secureCookies = Find(SecureCookies);
        if (secureCookies is { IsOn: true })
            RefuseWithoutHttps(secureCookies, "disables the login form over plain HTTP, which Quorum uses to reach Kibana", "delete it");
        else if (Find(SameSite) is { Value: "None" } sameSite)
            Refuse(sameSite, $"is None, which browsers accept only with {SecureCookies}: true", "delete the sameSiteCookies setting");

        if (Find(Enabled) is { IsOff: true } enabled)
            Refuse(enabled, "is false, which removes the login page that users and the health check need", "delete it");

        var url = Find(PublicUrl);
        if (Uri.TryCreate(url?.Value, UriKind.Absolute, out var address) && address.AbsolutePath != "/")
            Refuse(url!, "has a path, which prevents Kibana from starting because its pages are served at /", "delete the path");

        CheckProviders();
    }

    private void CheckProviders()
    {
        var given = settings.Where(setting => setting.IsAtOrBelow(Providers)).ToList();
        if (given is [] or [{ Value: "" }]) return;

        var types = EnabledTypes(given);
        if (types.Contains("basic") || types.Contains("token")) return;

        var providersSetting = given[0] with { Name = Providers };
        const string problem = "has no provider for passwords, so the users that Quorum creates get no login form";
        Remedy remedy = $"add an enabled password provider, such as {Providers}.basic.passwords.order: 100";
        if (types.Contains("anonymous")) findings.Warn(providersSetting.File, providersSetting.Line, $"{Providers} {problem}", remedy);
        else RefuseWithoutHttps(providersSetting, problem, remedy);
    }

    private static List<string> EnabledTypes(List<SettingInForce> given)
    {
        // In Kibana's older syntax, xpack.security.authc.providers is a list of provider types, such as [saml, basic].
        if (given is [{ Name: Providers } list]) return [.. list.Value.Split(',')];

        var types =
            from setting in given
            group setting by string.Join('.', setting.PartsBelow(Providers).Take(2)) into provider
            where !provider.Any(setting => setting.IsOff && setting.PartsBelow(Providers) is [_, _, "enabled"])
            select provider.Key.Split('.')[0];
        return [.. types];
    }

    private void RefuseWithoutHttps(SettingInForce setting, string what, Remedy remedy)
    {
        if (file.Text.Contains(HttpsMark, StringComparison.OrdinalIgnoreCase))
        {
            Remedy useOwnAddress = $"log in through your own HTTPS load balancer; "
                + $"with this setting, you cannot log in through {Advice.To("Kibana")}";
            findings.Warn(setting.File, setting.Line, $"{setting.Name} {what}", useOwnAddress);
            return;
        }

        Remedy declareHttps = $"if users log in through your own HTTPS load balancer, "
            + $"allow the setting by adding this comment to {file.Path}: {HttpsMark}";
        Refuse(setting, what, $"{remedy}; or {declareHttps}");
    }

    private void Refuse(SettingInForce setting, string what, Remedy remedy) =>
        findings.Refuse(setting.File, setting.Line, $"{setting.Name} {what}", remedy);

    private SettingInForce? Find(string name) => settings.FirstOrDefault(setting => setting.Name == name);
}
