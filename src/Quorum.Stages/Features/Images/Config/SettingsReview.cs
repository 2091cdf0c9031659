using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using Quorum.Base.Input.Values;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Features.Images.Config;

/// <summary>Decides which settings of <c>elasticsearch.yml</c> go into the image, and reports problems with the settings.</summary>
/// <param name="isStockImage">True when the image has only the folders and variables of Elastic's own image.</param>
internal sealed partial class SettingsReview(
    KnownSettings knownSettings, Version version, PlannedNodes nodes, bool isStockImage, Findings findings)
{
    private readonly NodeSettingValues _values = new(version);

    private string _file = SettingsFile.Path;

    public bool IsStockImage => isStockImage;

    /// <returns>The settings to keep.</returns>
    public List<Setting> Check(string file, IReadOnlyList<Setting> settings)
    {
        _file = file;

        // name.0 and name.1 are an old way to write a list, so they are checked as one setting.
        var kept = new List<Setting>();
        foreach (var parts in settings.GroupBy(setting => ListIndex().Replace(setting.Name, "")))
        {
            var combined = parts.First() with { Name = parts.Key, Values = [.. parts.SelectMany(part => part.Values)] };
            if (ReviewAndAccept(combined)) kept.AddRange(parts);
        }

        return kept;
    }

    /// <summary>Checks the value of a setting that an ENV step sets. Elastic's entry point ignores an empty variable.</summary>
    public void CheckVariable(EffectiveSetting setting)
    {
        if (setting.Value != "") CheckFormat(setting.File, setting.Line, setting.Name, setting.Value, isUnquoted: false);
    }

    /// <summary>Refuses the settings that would disable a cluster of the planned nodes.</summary>
    public void CheckDisabling(IReadOnlyList<EffectiveSetting> settings, PlannedAttributes attributes)
    {
        var byName = settings.DistinctBy(setting => setting.Name).ToDictionary(setting => setting.Name);
        var values = byName.Values.ToDictionary(each => each.Name, each => each.IsOn || each.IsOff ? $"{each.IsOn}" : each.Value);
        var dataNodes = nodes.DataSlots.Select(slot => PlannedNodes.AttributesOf(slot, () => attributes));
        foreach (var found in DisablingSettings.Find(new() { File = values }, [.. dataNodes]))
        {
            var (file, line, name, value) = byName[found.Setting.Name];
            findings.Refuse(file, line, $"{name} cannot be {value}, because then {found.Effect}", "delete it");
        }
    }

    private bool ReviewAndAccept(Setting setting)
    {
        var settingProblem = ManagedSettings.Check(setting, nodes)
            ?? CheckLogFolder(setting)
            ?? CheckSharedFolders(setting)
            ?? WatermarkCheck.Check(setting, nodes)
            ?? ReindexFirewallCheck.Check(setting.Name, setting.Values, nodes.ReindexFrom);
        var isKept = settingProblem is null || settingProblem.Handling == SettingHandling.Kept;
        var isSecret = isKept && SecretSettings.ReportIfSecret(ImageKind.Elasticsearch, _file, setting, findings);
        if (settingProblem is not null) Report(setting, settingProblem, isSecret);
        if (!isKept) return false;

        CheckName(setting);
        if (isSecret) return true;

        foreach (var value in setting.Values) CheckValue(setting, value);
        if (setting.Values is not [var only]) return true;

        var isUnquoted = setting.Yaml.EndsWith($": {only}", StringComparison.Ordinal);
        CheckFormat(_file, setting.Line, setting.Name, only, isUnquoted);
        return true;
    }

    private void Report(Setting setting, SettingProblem settingProblem, bool isSecret)
    {
        // The message omits the value of a secret. It also omits the value of any TLS setting, which may be a password or a key.
        var hidesValue = isSecret || setting.Name.Contains(".ssl.", StringComparison.Ordinal);
        var subject = hidesValue ? setting.Name : setting.Yaml;
        var problem = $"{subject} {settingProblem.What}";

        if (settingProblem.Handling == SettingHandling.Refused) findings.Refuse(_file, setting.Line, problem, settingProblem.Remedy);
        else Warn(setting, problem, settingProblem.Remedy);
    }

    private SettingProblem? CheckLogFolder(Setting setting)
    {
        if (!isStockImage || setting is not { Name: "path.logs", Values: [var folder] }) return null;
        if (!RootOwnedFolder().IsMatch(folder)) return null;

        return new(
            SettingHandling.Refused,
            "is a folder that Elasticsearch cannot write to in the image",
            "delete the setting; the log goes to CloudWatch");
    }

    // This is no refusal, because a COPY step may create the folder, and the embedded AWS overrides path.repo.
    private SettingProblem? CheckSharedFolders(Setting setting)
    {
        if (!isStockImage || setting.Name is not ("path.repo" or "path.shared_data")) return null;
        if (!setting.Items.Any(RootOwnedFolder().IsMatch)) return null;

        return new(
            SettingHandling.Kept,
            "names a folder that Elasticsearch cannot create. Unless the image has it, a node on AWS would not start",
            "delete the setting; the nodes share no folder, and Quorum keeps snapshots in S3");
    }

    private void CheckFormat(string file, int line, string name, string written, bool isUnquoted)
    {
        // A variable gets its value only later.
        var value = isUnquoted ? NodeSettingValues.OfUnquoted(written) : written;
        if (value.Contains('$') || _values.ExpectedIfInvalid(name, value) is not { } expected) return;

        // The value is right, but YAML reads it as a Boolean, as it does with the log level OFF.
        if (_values.ExpectedIfInvalid(name, written) is null) expected = $"\"{written}\" in quotes";

        // In any other image, a RUN or ENV step or the base image may replace the value before a node reads it.
        if (isStockImage && _values.AreCertain)
            findings.Refuse(file, line, $"{name} has a value with which no node starts", $"write {expected}");
        else
            findings.Warn(file, line, $"{name} has a value with which a node will probably not start", $"write {expected}");
    }

    private void CheckName(Setting setting)
    {
        if (knownSettings.Contains(setting.Name)) return;

        var nearest = knownSettings.Nearest(setting.Name);
        Remedy remedy = nearest is null
            ? "delete it, unless a plugin or your Elasticsearch version defines it. A node does not start with an unknown setting"
            : $"did you mean {nearest}? A node does not start with an unknown setting";
        Warn(setting, $"{setting.Name} is not a known node setting of Elasticsearch {knownSettings.Version}", remedy);
    }

    /// <summary>Reports the quotes and spaces that a word processor or a web page leaves in a value.</summary>
    public static void CheckPastedCharacters(string file, Setting setting, string value, Findings findings)
    {
        var pasted = TypographicCharacter().Match(value);
        if (!pasted.Success) return;

        var problem = $"the value of {setting.Name} has a pasted character ({pasted}), which is read as part of the value";
        Remedy remedy = "type the value again, with plain quotes and spaces";

        // A pattern with such a character matches nothing, while any other value may be meant as it is.
        if (value.Contains('*')) findings.Refuse(file, setting.Line, problem, remedy);
        else findings.Warn(file, setting.Line, problem, remedy);
    }

    private void CheckValue(Setting setting, string value)
    {
        CheckPastedCharacters(_file, setting, value, findings);
        if (!isStockImage) return;

        var variables = SettingsFile.Placeholder().Matches(value).Select(found => found.Groups[1].Value);
        foreach (var name in variables.Where(name => !IsDefined(name)))
        {
            var problem = $"{setting.Name} needs ${{{name}}}, which the image does not set as an environment variable";
            Warn(setting, problem, "replace the variable with its value, or add an ENV line to the Dockerfile");
        }
    }

    private bool IsDefined(string variable) =>
        knownSettings.Contains(variable) || variable is "HOSTNAME" or "QUORUM_SLOT" or "QUORUM_DATA_MOUNT";

    private void Warn(Setting setting, string problem, Remedy remedy) =>
        findings.Warn(_file, setting.Line, problem, remedy);

    [GeneratedRegex(@"\.[0-9]+\z")]
    private static partial Regex ListIndex();

    [GeneratedRegex(@"^/(?!(usr/share/elasticsearch|tmp|var/tmp|dev/shm)(/|\z))")]
    private static partial Regex RootOwnedFolder();

    [GeneratedRegex(@"^[“„‘]|[\p{Cf}\p{Z}-[ ]]")]
    private static partial Regex TypographicCharacter();
}
