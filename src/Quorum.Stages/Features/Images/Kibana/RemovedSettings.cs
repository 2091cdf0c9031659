namespace Quorum.Features.Images.Kibana;

/// <summary>
/// Lists the settings that major versions of Kibana removed, according to its breaking changes. An upgrade stops the old task first, so a
/// removed setting that stops the new task from starting would leave the team without Kibana.
/// </summary>
internal static class RemovedSettings
{
    private static readonly Removal[] All =
    [
        new(8, "delete it; the log goes to CloudWatch", "logging.dest logging.rotate"),
        new(8, "write logging.root.level instead", "logging.quiet logging.silent logging.verbose"),
        new(
            8,
            "delete it, or use logging.appenders and logging.loggers",
            "logging.json logging.timezone logging.useUTC logging.events logging.filter"),
        new(8, "delete it; this feature is always on in Kibana 8", "xpack.security.enabled xpack.spaces.enabled"),
        new(
            8,
            "export the saved objects, then delete the setting; Kibana 8 does not read indices with custom names",
            "kibana.index xpack.reporting.index xpack.task_manager.index"),
        new(8, "write uiSettings.overrides.defaultRoute instead", "kibana.defaultAppId"),
        new(8, "write server.xsrf.allowlist instead", "server.xsrf.whitelist"),
        new(8, "write csp.script_src, csp.style_src and the like instead", "csp.rules"),
        new(8, "move the setting under ops.cGroupOverrides", "cpu.cgroup.path.override cpuacct.cgroup.path.override"),
        new(8, "delete it", "console.proxyFilter console.proxyConfig map.regionmap"),
        new(9, "write xpack.actions.allowedHosts instead", "xpack.actions.whitelistedHosts"),
        new(
            9,
            "write ssl.verificationMode or ssl.proxyVerificationMode instead",
            "xpack.actions.rejectUnauthorized xpack.actions.proxyRejectUnauthorizedCertificates "
                + "xpack.actions.customHostSettings.ssl.rejectUnauthorized"),
        new(9, "move the setting under xpack.alerting", "xpack.alerts.healthCheck xpack.alerts.invalidateApiKeysTask"),
        new(9, "write xpack.alerting.rules.run.timeout instead", "xpack.alerting.defaultRuleTaskTimeout"),
    ];

    public static IEnumerable<string> Names => All.SelectMany(removal => removal.Names.Split(' '));

    /// <returns>Null when no version is known to have removed the setting.</returns>
    public static Removal? Of(string setting)
    {
        var withoutListIndexes = setting.Split('.').Where(part => !part.All(char.IsAsciiDigit));
        var path = $"{string.Join('.', withoutListIndexes)}.";
        return Array.Find(All, removal => removal.Names.Split(' ').Any(Covers));

        bool Covers(string name) => path.StartsWith($"{name}.", StringComparison.Ordinal);
    }

    /// <param name="Names">The setting names, separated by spaces. Each name also covers the settings nested under it.</param>
    internal sealed record Removal(int Major, string Replacement, string Names);
}
