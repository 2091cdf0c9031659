using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Images.Config;

/// <summary>Finds settings that would make a node reject credentials that Quorum uses or has issued, or need none.</summary>
internal static class LoginSettings
{
    private const string SecuritySetting = "xpack.security", RealmsSetting = $"{SecuritySetting}.authc.realms";

    /// <summary>From this major version on, the file and native realms stay enabled when other realms are configured.</summary>
    private const int FirstMajorKeepingDefaultRealms = 8;

    /// <summary>
    /// The realms that Quorum needs. Their negative order values put them first in the realm chain, as in Elasticsearch 8.
    /// </summary>
    private static readonly NeededRealm[] RequiredRealms =
    [
        new("file", "Quorum's rescue login, the user that still works while the security index is unavailable", Order: -2),
        new("native", "Quorum's users and every login that Quorum has created", Order: -1),
    ];

    /// <param name="anonymousRoles">The roles that the profile allows for requests without a login.</param>
    public static void Check(IReadOnlyList<EffectiveSetting> settings, int major, IReadOnlyList<string> anonymousRoles, Findings findings)
    {
        foreach (var setting in settings)
        {
            var refusal = Refusal(setting) ?? AnonymousRefusal(setting, anonymousRoles);
            if (refusal is not null)
                findings.Refuse(setting.File, setting.Line, $"{setting.Name} {refusal.What}", refusal.Remedy);

            var warning = WarningFor(setting);
            if (warning is not null)
                findings.Warn(setting.File, setting.Line, $"{setting.Name} {warning.What}", warning.Remedy);
        }

        if (major < FirstMajorKeepingDefaultRealms) CheckDefaultRealms(settings, major, findings);
    }

    private static Problem? Refusal(EffectiveSetting setting)
    {
        var parts = setting.PartsBelow(RealmsSetting);
        if (parts is [_, "type" or "enabled" or "order"])
            return new("uses the realm syntax of Elasticsearch 6", $"write each setting of the realm as {RealmsSetting}.TYPE.NAME.SETTING");

        var turnsRealmOff = setting.IsOff && parts is [_, _, "enabled"] or [_, _, "authentication", "enabled"];
        var realm = turnsRealmOff ? Array.Find(RequiredRealms, each => each.Type == parts[0]) : null;
        if (realm is not null)
            return new(
                $"is false, which would lock out {realm.AffectedUsers}",
                "delete the setting; other realms work alongside this realm");

        return setting switch
        {
            { Name: $"{SecuritySetting}.authc.reserved_realm.enabled", IsOff: true } =>
                new("is false, which would lock out the user elastic",
                    "delete the setting; Quorum needs that user to create users and restore data"),
            { Name: $"{SecuritySetting}.operator_privileges.enabled", IsOn: true } =>
                new("is true, which would lock out Quorum's users from the APIs that are needed to stop a node safely", "delete it"),
            _ => null,
        };
    }

    private static Problem? AnonymousRefusal(EffectiveSetting setting, IReadOnlyList<string> allowedRoles)
    {
        if (!setting.IsAtOrBelow($"{SecuritySetting}.authc.anonymous.roles")) return null;

        var roles = setting.Value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (roles.Except(allowedRoles).ToList() is not [_, ..] refused) return null;

        return new(
            $"gives the privileges of {Words.List(refused)} to every request without a login, and to every user",
            "delete the setting, and give each client a login with the target Application, Reader or Monitoring. "
                + "To keep the setting, list its roles as \"anonymousRoles\" in the profile's InfraOptions");
    }

    private static Problem? WarningFor(EffectiveSetting setting) => setting.PartsBelow(SecuritySetting) switch
    {
        ["authc", "api_key", "enabled"] when setting.IsOff =>
            new("is false, which locks out every client that uses an API key, including Kibana's rules",
                "delete the setting, unless nothing uses API keys"),
        ["http" or "transport", "filter", "deny", ..] => new(
            "may lock out the addresses of nodes, the bastion or the load balancer",
            "delete it; the security groups already control access to the nodes"),
        _ => null,
    };

    private static void CheckDefaultRealms(IReadOnlyList<EffectiveSetting> settings, int major, Findings findings)
    {
        var realms = settings
            .Where(setting => setting.PartsBelow(RealmsSetting).Length > 2)
            .GroupBy(setting => string.Join('.', setting.PartsBelow(RealmsSetting)[..2]))
            .ToList();
        var firstEnabledRealm = realms.Find(realm => !realm.Any(IsSwitchedOff));
        if (firstEnabledRealm is null) return;

        var configuredTypes = realms.Select(realm => realm.Key.Split('.')[0]).ToList();
        foreach (var missingRealm in RequiredRealms.Where(realm => !configuredTypes.Contains(realm.Type)))
        {
            findings.Refuse(
                firstEnabledRealm.First().File,
                firstEnabledRealm.First().Line,
                $"Elasticsearch {major} disables its default realms when any realm is configured, "
                    + $"so configuring {firstEnabledRealm.Key} would lock out {missingRealm.AffectedUsers}",
                $"add {RealmsSetting}.{missingRealm.Type}.default_{missingRealm.Type}.order: {missingRealm.Order}");
        }

        static bool IsSwitchedOff(EffectiveSetting setting) =>
            setting.IsOff && setting.PartsBelow(RealmsSetting) is [_, _, "enabled"];
    }

    private sealed record NeededRealm(string Type, string AffectedUsers, int Order);
}
