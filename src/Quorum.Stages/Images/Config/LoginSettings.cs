using Quorum.Foundation;
using Quorum.Input.Text;

namespace Quorum.Images.Config;

/// <summary>Finds the settings with which a node would refuse a login that Quorum needs or has handed out.</summary>
internal static class LoginSettings
{
    private const string Security = "xpack.security", Realms = $"{Security}.authc.realms";

    /// <summary>From this version on, the file and native realms stay on beside the realms that are named.</summary>
    private const int KeepsOwnRealmsFrom = 8;

    /// <summary>The orders put the two realms first, as Elasticsearch 8 does.</summary>
    private static readonly NeededRealm[] Needed =
    [
        new("file", "Quorum's rescue login, which it needs while the security index is away", Order: -2),
        new("native", "Quorum's users and every login that it has handed out", Order: -1),
    ];

    public static void Check(IReadOnlyList<SettingInForce> settings, int major, Findings findings)
    {
        foreach (var setting in settings)
        {
            var refusal = Refusal(setting);
            if (refusal is not null)
                findings.Refuse(setting.File, setting.Line, $"{setting.Name} {refusal.What}", refusal.Remedy);

            var doubt = Doubt(setting);
            if (doubt is not null)
                findings.Warn(setting.File, setting.Line, $"{setting.Name} {doubt.What}", doubt.Remedy);
        }

        if (major < KeepsOwnRealmsFrom) CheckUnnamedRealms(settings, major, findings);
    }

    private static Problem? Refusal(SettingInForce setting)
    {
        var parts = setting.PartsBelow(Realms);
        if (parts is [_, "type" or "enabled" or "order"])
            return new("names a realm in the form of Elasticsearch 6", $"write {Realms}.TYPE.NAME.order and so on");

        var turnsRealmOff = setting.IsOff && parts is [_, _, "enabled"] or [_, _, "authentication", "enabled"];
        var realm = turnsRealmOff ? Array.Find(Needed, each => each.Type == parts[0]) : null;
        if (realm is not null) return new($"would lock out {realm.Users}", "delete it; other realms work beside it");

        return setting switch
        {
            { Name: $"{Security}.authc.reserved_realm.enabled", IsOff: true } =>
                new("would lock out the user elastic, as whom Quorum makes users and restores data", "delete it"),
            { Name: $"{Security}.operator_privileges.enabled", IsOn: true } =>
                new("would lock out Quorum's users from the calls that stop a node safely", "delete it"),
            _ => null,
        };
    }

    private static Problem? Doubt(SettingInForce setting) => setting.PartsBelow(Security) switch
    {
        ["authc", "api_key", "enabled"] when setting.IsOff =>
            new("locks out whoever logs in with an API key, and Kibana's rules", "delete it unless nobody does"),
        ["http" or "transport", "filter", "deny", ..] => new(
            "may lock out the addresses of nodes, the bastion or the load balancer",
            "delete it; the security groups decide who reaches the nodes"),
        _ => null,
    };

    private static void CheckUnnamedRealms(IReadOnlyList<SettingInForce> settings, int major, Findings findings)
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
                $"Elasticsearch {major} uses only the realms that are named, "
                    + $"so naming {firstOn.Key} would lock out {lost.Users}",
                $"add {Realms}.{lost.Type}.default_{lost.Type}.order: {lost.Order}");
        }

        static bool IsSwitchedOff(SettingInForce setting) =>
            setting.IsOff && setting.PartsBelow(Realms) is [_, _, "enabled"];
    }

    private sealed record NeededRealm(string Type, string Users, int Order);
}
