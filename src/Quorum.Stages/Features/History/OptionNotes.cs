using System.Globalization;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>Explains that an option on the command line lasts for one run, before and when a later run undoes it.</summary>
internal static class OptionNotes
{
    private static readonly Item KibanaItem = new(ItemKind.Setting, nameof(QuorumSettings.Kibana));

    /// <summary>Says how to keep this run's options. It has no values, because an option may hold a secret.</summary>
    /// <param name="changes">What the deployment changes. An option that changes nothing is no news.</param>
    public static IEnumerable<string> HowToKeep(NextDeployment next, IReadOnlyList<string> changes)
    {
        if (Invocation.Current is not { IsGitHubJob: false } invocation) yield break;
        if (changes is [] && next.Record.Deployed.Nodes is not null) yield break;

        var options = RunOption.Join(invocation.ConfigurationOptions(Advice.Deploy)).Where(IsUndoneLater).ToList();
        if (options is []) yield break;

        var (verb, pronoun) = options.Count == 1 ? ("applies", "it") : ("apply", "them");
        yield return $"note: {Words.List(options.Select(option => option.Name))} {verb} only to this run. "
            + $"To keep {pronoun}, set {Words.List(options.Select(AsParameter))} in {ParameterFile.For(next.Wanted.Settings.Profile)}.";
    }

    public static IEnumerable<string> WhyKibanaIsRemoved(NextDeployment next)
    {
        var stack = next.Record.History.ManifestOf(next.Record.Deployed.Stack);
        var hasKibana = bool.TryParse(stack?[KibanaItem], out var isOn) && isOn;
        if (!hasKibana || next.Wanted.Settings.Kibana) yield break;

        yield return "note: This deployment removes Kibana, because it has neither --kibana nor "
            + $"\"Kibana\": true in {ParameterFile.For(next.Wanted.Settings.Profile)}. Kibana's indices and encryption keys are kept.";
    }

    /// <summary>The embedded AWS remembers its own options, and the options of checks change nothing in the cluster.</summary>
    private static bool IsUndoneLater(RunOption option) =>
        !option.Name.StartsWith("--local-", StringComparison.Ordinal) && !DeployedCommit.CheckOnlyOptions.Contains(option.Name);

    private static string AsParameter(RunOption option)
    {
        var name = string.Concat(option.Name.Split('-').Select(CultureInfo.InvariantCulture.TextInfo.ToTitleCase));
        return option.Value is null ? $"\"{name}\": true" : $"\"{name}\"";
    }
}
