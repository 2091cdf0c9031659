using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Content;

namespace Quorum.Features.Images.Dockerfiles;

/// <summary>Checks the settings and secrets that a Dockerfile's steps put into the image. Messages never include secret values.</summary>
internal static partial class StepReview
{
    private const string File = BuildContext.DockerfileName;

    public static void CheckSecrets(ImageKind kind, Dockerfile dockerfile, Findings findings)
    {
        foreach (var step in dockerfile.Instructions) CheckKeystore(kind, step, findings);

        foreach (var step in dockerfile.FinalInstructions)
        {
            foreach (var (variable, value) in step.Variables)
            {
                var name = step.Is("ENV") ? SettingOf(variable) : null;
                SecretSettings.ReportIfSecret(kind, File, new(step.Line, name ?? variable, [value], ""), findings);
            }
        }
    }

    /// <summary>Checks the Dockerfile for steps that edit elasticsearch.yml or set Elasticsearch settings with ENV.</summary>
    public static void CheckSettings(Dockerfile dockerfile, PlannedNodes nodes, Findings findings)
    {
        foreach (var step in dockerfile.FinalInstructions) CheckSettingsEdit(step, findings);
        foreach (var variable in dockerfile.Environment) CheckVariable(variable, nodes, findings);
    }

    private static void CheckKeystore(ImageKind kind, Instruction step, Findings findings)
    {
        if (!step.Is("RUN") || !KeystoreAdd().IsMatch(step.Text)) return;

        var problem = $"{kind.Name}-keystore add {SecretSettings.KeystoreInImageProblem(kind)}";
        findings.Refuse(File, step.Line, problem, kind.StoreSecretAdvice());
    }

    private static void CheckSettingsEdit(Instruction step, Findings findings)
    {
        // Files that are copied from the build context are checked by ConfigFolder instead.
        if (step.Sources.Any()) return;

        var writesFiles = step.Is("RUN") || step.Is("COPY") || step.Is("ADD");
        if (!writesFiles || !SettingsFileMention().IsMatch(step.Text)) return;

        const string problem = "Quorum cannot check this step's changes to elasticsearch.yml";
        findings.Warn(File, step.Line, problem, $"put the settings in {SettingsFile.Path}");
    }

    private static void CheckVariable(Setting variable, PlannedNodes nodes, Findings findings)
    {
        // Elastic's entry point ignores empty variables.
        var name = SettingOf(variable.Name);
        if (name is null || variable.Values is [""]) return;

        var setting = variable with { Name = name };
        var settingProblem = ManagedSettings.Check(setting, nodes) ?? WatermarkCheck.Check(setting, nodes);
        if (settingProblem is { Handling: SettingHandling.Refused })
            findings.Refuse(File, variable.Line, $"ENV {variable.Name} {settingProblem.What}", settingProblem.Remedy);

        // Quorum writes its security settings into elasticsearch.yml, and an environment variable would override them.
        var replacesSecurity = settingProblem is { Handling: SettingHandling.Ignored }
            && name.StartsWith("xpack.security.", StringComparison.Ordinal)
            && !name.EndsWith(".verification_mode", StringComparison.Ordinal)
            && variable.Values is not ["true"];
        if (!replacesSecurity) return;

        var problem = $"ENV {variable.Name} overrides the TLS and login settings that Quorum sets up, and would lock Quorum out";
        findings.Refuse(File, variable.Line, problem, settingProblem!.Remedy);
    }

    // Returns the setting that an environment variable sets. Elastic's entry point accepts the setting's own name, or ES_SETTING_ followed
    // by the name in capitals. In the second form, _ stands for a dot and __ for an underscore.
    public static string? SettingOf(string variable)
    {
        const string prefix = "ES_SETTING_";
        if (variable.StartsWith(prefix, StringComparison.Ordinal))
        {
            var parts = variable[prefix.Length..].ToLowerInvariant().Split("__");
            return string.Join('_', parts.Select(part => part.Replace('_', '.')));
        }

        return variable.Contains('.') ? variable : null;
    }

    [GeneratedRegex(@"(elasticsearch|kibana)-keystore[""',\s]+(-[\w-]+[""',\s]+)*add\b")]
    private static partial Regex KeystoreAdd();

    [GeneratedRegex(@"\belasticsearch\.yml\b")]
    private static partial Regex SettingsFileMention();
}
