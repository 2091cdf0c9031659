using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Foundation;

namespace Quorum.Features.Images.Kibana;

/// <summary>
/// Refuses Kibana settings that would lock users out. For example, <c>xpack.security.secureCookies</c> disables the login form over plain
/// HTTP, which Quorum's tunnel to Kibana uses.
/// </summary>
internal sealed class KibanaLogin(IReadOnlyList<EffectiveSetting> settings, TextFile file, Findings findings)
{
    private const string HttpsMarkerComment = "# reached by HTTPS";
    private const string SecureCookies = "xpack.security.secureCookies", SameSite = "xpack.security.sameSiteCookies";
    private const string EnabledSetting = "xpack.security.enabled", ProvidersSetting = "xpack.security.authc.providers";
    private const string PublicUrl = "server.publicBaseUrl";

    /// <summary>
    /// Settings that can break Kibana's login. Quorum looks for them both in <c>kibana.yml</c> and in the Dockerfile's ENV instructions.
    /// </summary>
    public static readonly string[] SettingNames = [SecureCookies, SameSite, EnabledSetting, PublicUrl];

    public void Check()
    {
        var secureCookies = Find(SecureCookies);
        if (secureCookies is { IsOn: true })
            RefuseWithoutHttps(secureCookies, "disables the login form over plain HTTP, which Quorum uses to reach Kibana", "delete it");
        else if (Find(SameSite) is { Value: "None" } sameSite)
            Refuse(sameSite, $"is None, which browsers accept only with {SecureCookies}: true", "delete the sameSiteCookies setting");

        if (Find(EnabledSetting) is { IsOff: true } enabled)
            Refuse(enabled, "is false, which removes the login page that users and the health check need", "delete it");

        var url = Find(PublicUrl);
        if (Uri.TryCreate(url?.Value, UriKind.Absolute, out var address) && address.AbsolutePath != "/")
            Refuse(url!, "has a path, which prevents Kibana from starting because its pages are served at /", "delete the path");

        CheckProviders();
    }

    private void CheckProviders()
    {
        var providerSettings = settings.Where(setting => setting.IsAtOrBelow(ProvidersSetting)).ToList();
        if (providerSettings is [] or [{ Value: "" }]) return;

        var types = EnabledTypes(providerSettings);
        if (types.Contains("basic") || types.Contains("token")) return;

        var providersSetting = providerSettings[0] with { Name = ProvidersSetting };
        const string problem = "has no provider for passwords, so the users that Quorum creates get no login form";
        Remedy remedy = $"add an enabled password provider, such as {ProvidersSetting}.basic.passwords.order: 100";
        if (types.Contains("anonymous"))
            findings.Warn(providersSetting.File, providersSetting.Line, $"{ProvidersSetting} {problem}", remedy);
        else RefuseWithoutHttps(providersSetting, problem, remedy);
    }

    private static List<string> EnabledTypes(List<EffectiveSetting> providerSettings)
    {
        // In Kibana's older syntax, xpack.security.authc.providers is a list of provider types, such as [saml, basic].
        if (providerSettings is [{ Name: ProvidersSetting } list]) return [.. list.Value.Split(',')];

        var types =
            from setting in providerSettings
            group setting by string.Join('.', setting.PartsBelow(ProvidersSetting).Take(2)) into provider
            where !provider.Any(setting => setting.IsOff && setting.PartsBelow(ProvidersSetting) is [_, _, "enabled"])
            select provider.Key.Split('.')[0];
        return [.. types];
    }

    private void RefuseWithoutHttps(EffectiveSetting setting, string what, Remedy remedy)
    {
        if (file.Text.Contains(HttpsMarkerComment, StringComparison.OrdinalIgnoreCase))
        {
            Remedy ownBalancerAdvice = $"log in through your own HTTPS load balancer; "
                + $"with this setting, you cannot log in through {Advice.To("Kibana")}";
            findings.Warn(setting.File, setting.Line, $"{setting.Name} {what}", ownBalancerAdvice);
            return;
        }

        Remedy markerAdvice = $"if users log in only through your own HTTPS load balancer and need no login form in Quorum's tunnel, "
            + $"turn this error into a warning by adding this line anywhere in {file.Path}: {HttpsMarkerComment}";
        Refuse(setting, what, $"{remedy}; or {markerAdvice}");
    }

    private void Refuse(EffectiveSetting setting, string what, Remedy remedy) =>
        findings.Refuse(setting.File, setting.Line, $"{setting.Name} {what}", remedy);

    private EffectiveSetting? Find(string name) => settings.FirstOrDefault(setting => setting.Name == name);
}
