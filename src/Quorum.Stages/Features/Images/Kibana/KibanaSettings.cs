using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Content;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Features.Images.Kibana;

/// <summary>Validates the Kibana settings in <c>kibana.yml</c> and in the Dockerfile's ENV steps.</summary>
/// <param name="variables">The variables set by the Dockerfile's ENV steps.</param>
internal sealed partial class KibanaSettings(int major, InfraConfig infra, IReadOnlyList<Setting> variables, Findings findings)
{
    private const string PortReason = "Quorum's tunnel and health check expect plain HTTP on port 5601 of the task's address";
    private const string BasePathReason = "Quorum's tunnel and health check expect Kibana's pages at /, not below a path";
    private const string ConnectionReason =
        "Quorum connects Kibana to this cluster's nodes, using a service token and the nodes' CA certificates";

    /// <summary>The settings that a team cannot choose, each with the reason.</summary>
    private static readonly Dictionary<string, string> ReservedSettings = new()
    {
        ["server.host"] = PortReason,
        ["server.port"] = PortReason,
        ["server.ssl.enabled"] = PortReason,
        ["server.basePath"] = BasePathReason,
        ["server.rewriteBasePath"] = BasePathReason,
        ["elasticsearch.hosts"] = ConnectionReason,
        ["elasticsearch.username"] = ConnectionReason,
        ["elasticsearch.password"] = ConnectionReason,
        ["elasticsearch.serviceAccountToken"] = ConnectionReason,
        ["elasticsearch.ssl.certificateAuthorities"] = ConnectionReason,
    };

    /// <returns>Null when the team may choose the setting.</returns>
    public static string? WhyReserved(string setting) =>
        ReservedSettings.FirstOrDefault(each => $"{setting}.".StartsWith($"{each.Key}.", StringComparison.Ordinal)).Value;

    /// <param name="options">A line of Node.js options. Comments in it are ignored.</param>
    public void CheckHeap(string file, int line, string options)
    {
        var heap = HeapOption().Match(options);
        if (!heap.Success) return;

        var size = int.Parse(heap.Groups["MiB"].Value, CultureInfo.InvariantCulture);
        var memory = infra.KibanaMemory << 10;
        if (size < memory) return;

        var problem = $"a heap of {size} MiB does not fit the {memory} MiB of Kibana's task";
        findings.Refuse(file, line, problem, "delete the option, so that Kibana sizes the heap; or raise kibanaMemory in InfraOptions");
    }

    public void Check(TextFile file)
    {
        var settings = SettingsFile.Read(file, findings, ImageKind.Kibana);
        foreach (var setting in settings.Where(setting => WhyReserved(setting.Name) is null))
            CheckValues(file.Path, setting);
        SecretSettings.CheckComments(ImageKind.Kibana, file, findings);

        var effectiveSettings = EffectiveSetting.Of(file.Path, settings, variables, SettingOf);
        foreach (var setting in effectiveSettings) CheckName(setting);
        foreach (var setting in effectiveSettings) CheckTimeout(setting);
        new KibanaLogin(effectiveSettings, file, findings).Check();

        foreach (var options in variables.Where(variable => variable.Name == "NODE_OPTIONS"))
            CheckHeap(BuildContext.DockerfileName, options.Line, options.Values[0]);
    }

    // Elastic's start script also reads settings from environment variables: SERVER_PORT sets server.port, for example.
    private static string? SettingOf(string variable)
    {
        var names = ReservedSettings.Keys.Concat(KibanaLogin.SettingNames).Concat(RemovedSettings.Names);
        return names.FirstOrDefault(name => name.Replace('.', '_').ToUpperInvariant() == variable);
    }

    private void CheckValues(string file, Setting setting)
    {
        if (SecretSettings.ReportIfSecret(ImageKind.Kibana, file, setting, findings)) return;

        if (setting.Name.EndsWith(".encryptionKey", StringComparison.Ordinal))
        {
            var problem = $"{setting.Name} cannot be set here, because Kibana gets this key from SSM. "
                + "Quorum generates a key, which applies unless you store your own";
            findings.Refuse(file, setting.Line, problem, ImageKind.Kibana.StoreSecretAdvice(setting.Name));
            return;
        }

        foreach (var value in setting.Values)
        {
            SettingsReview.CheckPastedCharacters(file, setting, value, findings);

            // Kibana does not expand a variable whose name contains a dot. Such variables are expanded by Fleet agents.
            var referencedVariables = SettingsFile.Placeholder().Matches(value)
                .Select(found => found.Groups[1].Value)
                .Where(name => !name.Contains('.'));
            foreach (var name in referencedVariables.Except(variables.Select(variable => variable.Name)))
            {
                Remedy remedy = $"replace the variable with its value; or, if the value is secret, "
                    + $"{ImageKind.Kibana.StoreSecretAdvice(setting.Name)}";
                findings.Refuse(file, setting.Line, $"Kibana's task has no variable ${{{name}}}, but this setting refers to it", remedy);
            }
        }
    }

    private void CheckName(EffectiveSetting setting)
    {
        var reason = WhyReserved(setting.Name);
        if (reason is not null)
            findings.Refuse(setting.File, setting.Line, $"{setting.Name} cannot be set: {reason}", "delete it");

        var removal = RemovedSettings.Of(setting.Name);
        if (removal is null) return;

        var problem = $"{setting.Name} was removed in Kibana {removal.Major}, and prevents that version from starting";
        if (major >= removal.Major) findings.Refuse(setting.File, setting.Line, problem, removal.Replacement);
        else findings.Warn(setting.File, setting.Line, problem, $"before you upgrade to {removal.Major}, {removal.Replacement}");
    }

    private void CheckTimeout(EffectiveSetting setting)
    {
        if (setting.Name != "elasticsearch.requestTimeout" || infra.KibanaCertificate == "") return;
        if (!long.TryParse(setting.Value, CultureInfo.InvariantCulture, out var milliseconds)) return;
        if (milliseconds <= infra.KibanaTimeout * 1000L) return;

        var problem = $"the load balancer closes a request after {infra.KibanaTimeout} s, before elasticsearch.requestTimeout expires";
        findings.Warn(setting.File, setting.Line, problem, $"raise kibanaTimeout in InfraOptions; see {Advice.Docs("slow-dashboards")}");
    }

    [GeneratedRegex("^[^#]*--max[-_]old[-_]space[-_]size[= ](?<MiB>[0-9]{1,9})")]
    private static partial Regex HeapOption();
}
