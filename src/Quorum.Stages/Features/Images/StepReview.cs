using System.Text.RegularExpressions;
using Quorum.Features.Images.Config;
using Quorum.Images;
using Quorum.Images.Config;
using Quorum.Input.Text;

namespace Quorum.Features.Images;

/// <summary>
/// Checks the settings and secrets that a Dockerfile's own steps put into the image. No finding quotes a secret.
/// </summary>
internal static partial class StepReview
{
    private const string File = BuildContext.DockerfileName;

    public static void Check(Dockerfile dockerfile, PlannedNodes nodes, Findings findings)
    {
        foreach (var step in dockerfile.Instructions) CheckKeystore(step, findings);

        foreach (var step in dockerfile.Final)
        {
            CheckSettingsEdit(step, findings);
            foreach (var (name, value) in step.Variables) CheckVariable(step, name, value, nodes, findings);
        }
    }

    private static void CheckKeystore(Instruction step, Findings findings)
    {
        if (!step.Is("RUN") || !KeystoreAdd().IsMatch(step.Text)) return;

        const string problem = $"elasticsearch-keystore add {SecretSettings.KeystoreIsLost}";
        findings.Refuse(File, step.Line, problem, SecretSettings.Instead());
    }

    private static void CheckSettingsEdit(Instruction step, Findings findings)
    {
        // A file that comes from the build context is checked with the config folder.
        if (step.Sources.Any()) return;

        var writesFiles = step.Is("RUN") || step.Is("COPY") || step.Is("ADD");
        if (!writesFiles || !NamesSettings().IsMatch(step.Text)) return;

        const string problem = "what this step does to elasticsearch.yml is not checked";
        findings.Warn(File, step.Line, problem, $"put the settings in {SettingsFile.Path}");
    }

    private static void CheckVariable(
        Instruction step, string variable, string value, PlannedNodes nodes, Findings findings)
    {
        var name = step.Is("ENV") ? SettingOf(variable) : null;
        var setting = new Setting(step.Line, name ?? variable, [value], "");
        var isSecret = SecretSettings.Report(File, setting, findings);
        if (isSecret || name is null || value.Contains('$')) return;

        var objection = PipelineSettings.Against(setting, nodes);
        if (objection is { Treatment: Treatment.Refused })
            findings.Refuse(File, step.Line, $"ENV {variable} {objection.What}", objection.Remedy);
    }

    // Elastic's entry point reads a setting from a variable of the same name, or from ES_SETTING_ and the name in
    // capitals. In that form, one underscore stands for a dot, and two stand for an underscore.
    private static string? SettingOf(string variable)
    {
        const string prefix = "ES_SETTING_";
        if (variable.StartsWith(prefix, StringComparison.Ordinal))
        {
            var parts = variable[prefix.Length..].ToLowerInvariant().Split("__");
            return string.Join('_', parts.Select(part => part.Replace('_', '.')));
        }

        return variable.Contains('.') ? variable : null;
    }

    [GeneratedRegex(@"elasticsearch-keystore[""',\s]+(-[\w-]+[""',\s]+)*add\b")]
    private static partial Regex KeystoreAdd();

    [GeneratedRegex(@"\belasticsearch\.yml\b")]
    private static partial Regex NamesSettings();
}
