using Quorum.Foundation;
using Quorum.Input.Text;

namespace Quorum.Images.Config;

/// <summary>Finds settings that would make a node reject credentials that Quorum uses or has issued.</summary>
internal static class LoginSettings
{
    private const string Security = "xpack.security", Realms = $"{Security}.authc.realms";

    /// <summary>From this major version on, the file and native realms stay enabled when other realms are configured.</summary>
    private const int KeepsOwnRealmsFrom = 8;

    /// <summary>
    /// The realms that Quorum needs. Their negative order values put them first in the realm chain, as in Elasticsearch 8.
    /// </summary>
    private static readonly NeededRealm[] Needed =
    [
        new("file", "Quorum's rescue login, the user that still works while the security index is unavailable", Order: -2),
        new("native", "Quorum's users and every login that Quorum has created", Order: -1),
    ];

    public static void Check(IReadOnlyList<EffectiveSetting> settings, int major, Findings findings)
    {
        foreach (var setting in settings)
        {
            var refusal = Refusal(setting);
            if (refusal is not null)
                findings.Refuse(setting.File, setting.Line, $"{setting.Name} {refusal.What}", refusal.Remedy);

            var doubt = WarningFor(setting);
            if (doubt is not null)
                findings.Warn(setting.File, setting.Line, $"{setting.Name} {doubt.What}", doubt.Remedy);
        }

        if (major < KeepsOwnRealmsFrom) CheckUnnamedRealms(settings, major, findings);
    }

    private static Problem? Refusal(EffectiveSetting setting)
    {
        var parts = setting.PartsBelow(Realms);
        if (parts is [_, "type" or "enabled" or "order"])
            return new("uses the realm syntax of Elasticsearch 6", $"write each setting of the realm as {Realms}.TYPE.NAME.SETTING");

        var turnsRealmOff = setting.IsOff && parts is [_, _, "enabled"] or [_, _, "authentication", "enabled"];
        var realm = turnsRealmOff ? Array.Find(Needed, each => each.Type == parts[0]) : null;
        if (realm is not null)
            return new($"is false, which would lock out {realm.Users}", "delete the setting; other realms work alongside this realm");

        return setting switch
        {
            { Name: $"{Security}.authc.reserved_realm.enabled", IsOff: true } =>
                new("is false, which would lock out the user elastic",
                    "delete the setting; Quorum needs that user to create users and restore data"),
            { Name: $"{Security}.operator_privileges.enabled", IsOn: true } =>
                new("is true, which would lock out Quorum's users from the APIs that are needed to stop a node safely", "delete it"),
            _ => null,
        };
    }

    private static Problem? WarningFor(EffectiveSetting setting) => setting.PartsBelow(Security) switch
    {
        ["authc", "api_key", "enabled"] when setting.IsOff =>
            new("is false, which locks out every client that uses an API key, including Kibana's rules",
                "delete the setting, unless nothing uses API keys"),
        ["http" or "transport", "filter", "deny", ..] => new(
            "may lock out the addresses of nodes, the bastion or the load balancer",
            "delete it; the security groups already control access to the nodes"),
        _ => null,
    };

    private static void CheckUnnamedRealms(IReadOnlyList<EffectiveSetting> settings, int major, Findings findings)
    {
        var realms = settings
            .Where(setting => setting.PartsBelow(Realms).Length > 2)
            .GroupBy(setting => string.Join('.', setting.PartsBelow(Realms)[..2]))
            .ToList();
        var firstOn = realms.Find(realm => !realm.Any(IsSwitchedOff));
        if (firstOn is null) return;

        var named = realms.Select(realm => realm.Key.Split('.')[0]).ToList();
        foreach (var lost in Needed.Where(realm => !named.Contains(realm.Type)))
        {
            findings.Refuse(
                firstOn.First().File,
                firstOn.First().Line,
                $"Elasticsearch {major} disables its default realms when any realm is configured, "
                    + $"so configuring {firstOn.Key} would lock out {lost.Users}",
                $"add {Realms}.{lost.Type}.default_{lost.Type}.order: {lost.Order}");
        }

        static bool IsSwitchedOff(EffectiveSetting setting) =>
            setting.IsOff && setting.PartsBelow(Realms) is [_, _, "enabled"];
    }

    private sealed record NeededRealm(string Type, string Users, int Order);
}
