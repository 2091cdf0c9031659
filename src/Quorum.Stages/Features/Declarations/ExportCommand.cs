using System.Text.Json.Nodes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Declarations.Fit;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>Exports the cluster's manually created definitions to <c>cluster/</c>. It never overwrites a file.</summary>
internal sealed record ExportCommand : Command
{
    public override Effect Effect => Effect.ChangesThisMachine;

    public override Task<StageOutcome> RunAsync(CommandRun run) => ExportAsync(run, write: true);

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => ExportAsync(run, write: false);

    private async Task<StageOutcome> ExportAsync(CommandRun run, bool write)
    {
        var declared = ClusterDeclarations.Read(run.Settings).Select(definition => definition.Id).ToList();
        var cluster = await run.Context.FindClusterAsync(run.Cancellation);
        var client = await cluster.ClientAsync(ClusterUse.Smoke, run.Cancellation);
        var content = (await ClusterContent.ReadAsync(client, [], run.Cancellation, readEverything: true))!;

        var folder = Path.Combine(run.Settings.Root, ClusterFolder.Name);
        var (files, leftOut) = CollectFiles(run.Context, folder, content, declared);
        if (content.CannotReadSynonyms)
            leftOut.Add($"left out the synonym sets: Quorum lacks permission to read them; to grant the permission, run {Advice.Deploy}");
        if (write)
        {
            foreach (var (path, body) in files) Write(Path.Combine(folder, path), body);
        }

        var warnings = leftOut.Select(text => KeyValuePair.Create(StageOutcome.Warning, text));
        return Outcome(files.Count, write).With([.. warnings, .. SkippedElasticNotes(content, declared), .. Logins(content, declared)]);
    }

    private static IEnumerable<KeyValuePair<string, string>> Logins(ClusterContent content, List<Id> declared) =>
        from id in ChangeSet.Between(content, []).ManuallyCreated.Except(declared)
        where id.Kind == Kind.User
        select KeyValuePair.Create(id.DisplayName, "left out, because Export does not write users.yml");

    /// <summary>
    /// Lists the definitions that are skipped because Elasticsearch or Kibana created them, although they are not marked as built in.
    /// </summary>
    private static IEnumerable<KeyValuePair<string, string>> SkippedElasticNotes(ClusterContent content, List<Id> declared) =>
        from stored in content.Stored.Values
        where !stored.IsBuiltIn && ElasticManaged.Includes(stored) && !declared.Contains(stored.Id)
        select KeyValuePair.Create(stored.Id.DisplayName, "left out, because Elasticsearch or Kibana created it");

    private StageOutcome Outcome(int files, bool write)
    {
        if (files == 0) return StageOutcome.Unchanged(Name, "nothing to write");

        var what = $"{Words.Count(files, "file")} into {ClusterFolder.Name}/";
        return write
            ? StageOutcome.Changed(Name, $"wrote {what}").Advising(Advice.Plan)
            : StageOutcome.Planned(Name, $"would write {what}");
    }

    /// <summary>Returns the files to write, keyed by path, and a message for each skipped definition.</summary>
    private static (Dictionary<string, JsonObject> Files, List<string> LeftOut) CollectFiles(
        StageContext context, string folder, ClusterContent content, List<Id> declared)
    {
        var files = new Dictionary<string, JsonObject>(StringComparer.OrdinalIgnoreCase);
        var leftOut = new List<string>();
        var profiles = ProfileNames.Of(context.Settings);
        var declaresSettings = declared.Exists(id => id.Kind == Kind.Setting);

        foreach (var exportedId in ChangeSet.Between(content, []).ManuallyCreated.Except(declared).Where(id => id.Kind != Kind.User))
        {
            // All settings share one file. Everything else has a file of its own.
            var body = content.Stored[exportedId].Body;
            var isSetting = exportedId.Kind == Kind.Setting;
            var path = isSetting ? "settings.json" : $"{exportedId.Kind.Folder}/{profiles.FileNameFor(exportedId.Name)}.json";
            var fileBody = isSetting ? new JsonObject { [exportedId.Name] = body.DeepClone() } : body.AsObject();
            var isPathTaken = Path.Exists(Path.Combine(folder, path))
                || (isSetting ? declaresSettings : files.ContainsKey(path));

            var why = WhyLeftOut(exportedId, fileBody, isPathTaken)
                ?? WhyHidden(content.Stored[exportedId], content)
                ?? WhyInvalidAsFile(context, exportedId, path, fileBody);
            if (why is not null) leftOut.Add(Words.OneLine($"left out {exportedId}: {why}"));
            else if (!files.TryAdd(path, fileBody)) files[path][exportedId.Name] = body.DeepClone();
        }

        return (files, leftOut);
    }

    private static string? WhyLeftOut(Id id, JsonObject body, bool isPathTaken)
    {
        if (id.Kind == Kind.UnmanagedUser) return "its password cannot be read";

        var secrets = new FlatDefinition(id.Name, JsonTree.Flatten(body)).SecretPaths.ToList();
        if (secrets.Count > 0) return $"it seems to hold a secret in {Words.List(secrets, max: 5)}; if it does not, add it by hand";

        return isPathTaken ? "it belongs in a file that already exists in cluster/, and Export overwrites no files; add it by hand" : null;
    }

    private static string? WhyHidden(Definition stored, ClusterContent content) =>
        stored.Id.Kind == Kind.Template ? TemplatePriority.FindHidden([stored], content.Stored.Values).FirstOrDefault()?.What : null;

    /// <summary>
    /// Validates the file in a temporary folder first, so that Export never writes a file that the next plan would reject.
    /// </summary>
    private static string? WhyInvalidAsFile(StageContext context, Id id, string path, JsonObject body)
    {
        const string invalidNameReason = "its name cannot be used as a file name";
        if (id.Kind != Kind.Setting && !CanBeFileName(id.Name, context.Settings)) return invalidNameReason;

        var root = Directory.CreateTempSubdirectory("quorum-export-");
        try
        {
            Write(Path.Combine(root.FullName, ClusterFolder.Name, path), body);
            var version = Rollout.ElasticsearchVersion.Parse(context.Settings.ElasticsearchVersion);
            var parsedDefinitions = ClusterFolder.Read(root.FullName, version, ProfileNames.Of(context.Settings));
            return parsedDefinitions is [var only] && only.Id == id ? null : invalidNameReason;
        }
        catch (Exception refused) when (refused is StageException or PathTooLongException)
        {
            return refused.Message.Split(" → ")[0];
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    /// <summary>
    /// Returns whether a definition's name can be its file name. For example, <c>logs.staging</c> cannot, because Quorum would read that
    /// file as the definition <c>logs</c> for the profile <c>staging</c>.
    /// </summary>
    private static bool CanBeFileName(string name, QuorumSettings settings)
    {
        char[] forbidden = [.. "/\\:*?\"<>|", .. Path.GetInvalidFileNameChars()];
        return name.IndexOfAny(forbidden) < 0 && ProfileNames.Of(settings).ProfileOf(name) is null;
    }

    private static void Write(string path, JsonObject body)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var file = new StreamWriter(new FileStream(path, FileMode.CreateNew));
        file.Write($"{body.ToJsonString(JsonFormats.Readable)}\n");
    }
}
