using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Declarations;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Pipeline;

/// <summary>Writes what was made by hand in the cluster into <c>cluster/</c>. It overwrites no file.</summary>
internal sealed record ExportCommand : Command
{
    private static readonly JsonSerializerOptions Readable =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public override Effect Effect => Effect.ChangesThisMachine;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => ExportAsync(run.Context, write: false, run.Cancellation);

    public override Task<StageOutcome> RunAsync(CommandRun run) => ExportAsync(run.Context, write: true, run.Cancellation);

    public static async Task<StageOutcome> ExportAsync(StageContext context, bool write, CancellationToken cancellation)
    {
        var declared = ClusterDeclarations.Read(context.Settings).Select(definition => definition.Id).ToList();
        var client = await (await context.ReadClusterAsync(cancellation)).ClientAsync(ClusterUse.Smoke, cancellation);
        var content = (await ClusterContent.ReadAsync(client, [], cancellation, always: true))!;
        var folder = Path.Combine(context.Settings.Root, ClusterFolder.Name);
        var (files, leftOut) = (new Dictionary<string, JsonObject>(StringComparer.OrdinalIgnoreCase), new List<string>());
        foreach (var found in ChangeSet.Between(content, []).ByHand.Except(declared).Where(id => id.Kind != Kind.User))
        {
            var (body, isSetting) = (content.Stored[found].Body, found.Kind == Kind.Setting);
            var path = isSetting ? "settings.json" : $"{found.Kind.Folder}/{found.Name}.json";
            var alone = isSetting ? new JsonObject { [found.Name] = body.DeepClone() } : body.AsObject();
            var isTaken = Path.Exists(Path.Combine(folder, path))
                || (isSetting ? declared.Exists(id => id.Kind == Kind.Setting) : files.ContainsKey(path));
            var why = found.Kind == Kind.OtherUser ? "its password cannot be read"
                : JsonTree.Leaves(alone).Any(leaf => JsonTree.LooksSecret(leaf.Path, leaf.Value)) ? "it seems to hold a secret"
                : isTaken ? "its file exists; add it by hand"
                : WhyUnreadable(context, found, path, alone);
            if (why is not null) leftOut.Add($"left out {found}: {why}");
            else if (!files.TryAdd(path, alone)) files[path][found.Name] = body.DeepClone();
        }
        foreach (var (path, body) in files.Where(_ => write)) Write(Path.Combine(folder, path), body);
        var what = $"{Words.Count(files.Count, "file")} into {ClusterFolder.Name}/";
        var outcome = files.Count == 0 ? StageOutcome.Unchanged("Export", "nothing to write")
            : write ? StageOutcome.Changed("Export", $"wrote {what}").Advising(Advice.Plan)
            : StageOutcome.Planned("Export", $"would write {what}");
        return outcome.With([.. leftOut.Select(text => KeyValuePair.Create(StageOutcome.Warning, text))]);
    }

    /// <summary>Tries the file in a folder of its own, so that none is written that would stop the next plan.</summary>
    private static string? WhyUnreadable(StageContext context, Id id, string path, JsonObject body)
    {
        const string noName = "a file cannot have its name";
        if (id.Kind != Kind.Setting && id.Name.IndexOfAny([.. "/\\:*?\"<>|", .. Path.GetInvalidFileNameChars()]) >= 0) return noName;
        if (ProfileNames.Of(context.Settings).In(id.Name) is not null && id.Kind != Kind.Setting) return noName;
        var root = Directory.CreateTempSubdirectory("quorum-export-");
        try
        {
            Write(Path.Combine(root.FullName, ClusterFolder.Name, path), body);
            var read = ClusterFolder.Read(root.FullName, Rollout.ElasticsearchVersion.Parse(context.Settings.ElasticsearchVersion));
            return read is [var only] && only.Id == id ? null : noName;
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

    private static void Write(string path, JsonObject body)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var file = new StreamWriter(new FileStream(path, FileMode.CreateNew));
        file.Write($"{body.ToJsonString(Readable)}\n");
    }
}
