using System.Text;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Dockerfiles;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Images.Kibana;

/// <summary>
/// Reads and validates <c>images/kibana</c>, reusing the code for Elasticsearch's image folder. Every file is optional. A file that is
/// present is either used or reported as an error.
/// </summary>
internal static class KibanaSource
{
    public const string File = "kibana.yml", Script = "quorum-kibana.sh";

    private const string ConfigPath = $"config/{File}", OptionsPath = "config/node.options";
    private const string DockerfileName = BuildContext.DockerfileName;
    private const string DockerfileHeader = "ARG BASE_IMAGE\nFROM ${BASE_IMAGE}";

    private static readonly ImageKind Kind = ImageKind.Kibana;

    /// <param name="settings">Quorum's settings, with Kibana's image folder and base image in place of Elasticsearch's.</param>
    /// <exception cref="StageException">Kibana would not start, nobody could log in, a file would be ignored, or a file contains a
    /// secret.</exception>
    public static ImageSource Read(QuorumSettings settings)
    {
        var findings = new Findings("images/kibana");
        var context = ImageSource.WithRunnableScripts(BuildContext.ReadWhatIsThere(settings.ImageFolder));
        var teamText = ImageSource.DockerfileText(context, findings).TrimEnd();
        if (teamText.Length == 0) teamText = DockerfileHeader;

        var teamDockerfile = new Dockerfile(teamText);
        var file = ReadSettings(settings.ImageFolder, findings);
        context = WithQuorumsFiles(context, file, findings);
        ImageSource.CheckDockerfile(Kind, teamText, context, settings, findings);
        CheckSteps(teamDockerfile, findings);

        var text = WithQuorumsSteps(teamText, context, file);
        var dockerfile = new Dockerfile(text);
        context = CopiedFiles.Select(Kind, context, path => dockerfile.Copies(path) || path == file.Path, findings);
        context = ConfigFolder.WithLinkedFiles(context);

        var layout = new ImageLayout(Kind, context, dockerfile);
        layout.CheckLinks(settings.Root, findings);
        context = context with { Entries = [.. context.Entries.Select(entry => OptionsAsUtf8(entry, layout))] };

        var major = ElasticsearchVersion.Parse(settings.ElasticsearchVersion).Major;
        var review = new KibanaSettings(major, settings.Infra, teamDockerfile.Environment, findings);
        foreach (var entry in context.Entries.Where(entry => entry.Kind == ContextKind.File))
            CheckFile(entry, layout.ConfigNames[entry.Path], review, findings);

        review.Check(file);
        findings.ThrowIfErrors();
        return new(context.WithDockerfile(text), findings.Warnings, []) { NewImageRefusals = findings.NewImageRefusals };
    }

    private static ContextEntry OptionsAsUtf8(ContextEntry entry, ImageLayout layout) =>
        layout.ConfigNames[entry.Path].Contains(OptionsPath) ? entry with { Content = entry.Content.AsUtf8() } : entry;

    /// <returns>The settings file. Its text is empty if the file is missing or invalid.</returns>
    private static TextFile ReadSettings(string folder, Findings findings)
    {
        var found = Array.FindAll([File, ConfigPath], path => System.IO.File.Exists(Path.Combine(folder, path)));
        if (found is []) return new(File, "");

        if (found.Length > 1)
            findings.Refuse(ConfigPath, null, $"{File} exists both here and in images/kibana", "keep all settings in one of the two files");

        return TextFile.Read(found[0], System.IO.File.OpenRead(Path.Combine(folder, found[0])), findings) ?? new(found[0], "");
    }

    private static BuildContext WithQuorumsFiles(BuildContext context, TextFile file, Findings findings)
    {
        var entries = context.Entries.ToDictionary(entry => entry.Path);
        if (entries.ContainsKey(Script))
            findings.Refuse(Script, null, "this file name is reserved for Quorum's own entry point", "delete it");

        foreach (var path in (string[])[File, file.Path])
            entries[path] = new(path, ContextKind.File, executable: false, "", Encoding.UTF8.GetBytes(file.Text));
        entries[Script] = new(Script, ContextKind.File, executable: true, "", EntryPointFiles.Read($"Kibana.{Script}"));

        // Add an empty placeholder for the Dockerfile, which the Docker engine needs in the archive. Its text is generated later.
        entries.Remove(DockerfileName);
        ContextEntry dockerfile = new(DockerfileName, ContextKind.File, executable: false, "", []);
        return context.WithEntries(entries.Values) with { ControlFiles = [dockerfile] };
    }

    private static string WithQuorumsSteps(string teamText, BuildContext context, TextFile file)
    {
        var hasConfigFiles = context.Entries.Any(entry =>
            entry.Kind != ContextKind.Folder
            && entry.Path != file.Path
            && entry.Path.StartsWith("config/", StringComparison.Ordinal));
        var finalSteps = Encoding.UTF8.GetString(EntryPointFiles.Read($"Kibana.{DockerfileName}"));
        return hasConfigFiles ? $"{teamText}\n{Kind.CopyConfigStep}\n{finalSteps}" : $"{teamText}\n{finalSteps}";
    }

    /// <summary>Rejects any of the team's Dockerfile steps that would be overridden by the steps that Quorum appends.</summary>
    private static void CheckSteps(Dockerfile dockerfile, Findings findings)
    {
        foreach (var step in dockerfile.FinalInstructions)
        {
            if (step.Is("ENTRYPOINT") || step.Is("CMD"))
            {
                const string problem = "Quorum starts Kibana with its own entry point, so this step would have no effect";
                findings.Refuse(DockerfileName, step.Line, problem, $"delete it, and put settings in {File}");
            }
            else if (WritesSettings(step))
            {
                const string problem = $"Quorum copies {File} last, which would overwrite this step's changes to that file";
                findings.Refuse(DockerfileName, step.Line, problem, $"put the settings in images/kibana/{File}");
            }
        }
    }

    private static bool WritesSettings(Instruction step)
    {
        if (step.Is("RUN")) return step.Text.Contains(File, StringComparison.Ordinal);

        var otherSources = step.Sources.Where(source => source.TrimStart('.', '/') is not (File or ConfigPath));
        return otherSources.Any(source => Path.GetFileName(source) == File || Path.GetFileName(step.Target) == File);
    }

    /// <param name="names">The file's paths in the image, relative to Kibana's home folder, such as <c>config/node.options</c>.</param>
    private static void CheckFile(ContextEntry entry, IEnumerable<string> names, KibanaSettings review, Findings findings)
    {
        if (entry.Path is File or ConfigPath or Script) return;

        if (names.Any(LooksLikeSettings))
        {
            findings.Refuse(entry.Path, null, "Kibana does not read settings from this file", $"move the settings to {File}");
            return;
        }

        ConfigFolder.CheckContent(Kind, entry, names, findings);
        if (!names.Contains(OptionsPath)) return;

        var options = TextFile.Read(entry.Path, entry.Content.Open(), findings);
        foreach (var (line, text) in options?.Lines ?? []) review.CheckHeap(entry.Path, line, text);
    }

    // Returns true for a file that looks like Kibana settings but would have no effect, such as config/kibana.yaml. This includes
    // config/quorum.yml, which Quorum overwrites when the container starts.
    private static bool LooksLikeSettings(string name) =>
        name == "config/quorum.yml"
        || (name.StartsWith("config/kibana.", StringComparison.Ordinal)
            && Path.GetExtension(name) is ".yml" or ".yaml" or ".json");
}
