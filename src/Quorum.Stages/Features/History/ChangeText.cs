using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Content;
using Quorum.Foundation;
using ValuesByHash = System.Collections.Generic.Dictionary<(string Name, string? Hash), string>;

namespace Quorum.Features.History;

/// <summary>
/// Describes a change with its values. The history has only hashes of the nodes' settings, so the values are read from the checkout and
/// from git. A value is found by its hash, and is therefore never shown for a deployment that had another one.
/// </summary>
/// <param name="deployedCommit">The commit that may have the old values, or null.</param>
internal sealed class ChangeText(QuorumSettings settings, string? deployedCommit)
{
    private const int MaxValueLength = 60;

    private ValuesByHash NewValues => field ??= ValuesOf(settings);

    private ValuesByHash OldValues => field ??= ReadDeployedValues() ?? [];

    public string Describe(Difference change)
    {
        var mayHaveValues = change.Item.Kind == ItemKind.NodeSetting || JvmOptions.IsOptionsFile(PathInImage(change.Item.Name));
        if (!mayHaveValues || !change.IsHashed) return $"{change}";

        var from = change.From is null ? null : OldValues.GetValueOrDefault((change.Item.Name, change.From));
        var to = change.To is null ? null : NewValues.GetValueOrDefault((change.Item.Name, change.To));
        if (from == to) return $"{change}";
        if (from is null) return $"{change}: {Shorten(to!)}";

        return to is null ? $"{change}: was {Shorten(from)}" : $"{change}: {Shorten(from)} → {Shorten(to)}";
    }

    private string PathInImage(string name) => name.Replace($"images/{settings.Product}/", "", StringComparison.Ordinal);

    private ValuesByHash? ReadDeployedValues()
    {
        using var past = new PastConfigurations(settings);
        return deployedCommit is null ? null : past.Read(deployedCommit, earlier => ValuesOf(earlier.Settings));
    }

    private static ValuesByHash ValuesOf(QuorumSettings source)
    {
        // Problems in the files are ignored here, because BuildImage reports them.
        var ignored = new Findings();
        var context = ProfilesSettings.Apply(BuildContext.ReadWhatIsThere(source.ImageFolder), source, ignored);
        var values = new ValuesByHash();
        foreach (var entry in context.Entries.Where(entry => entry.Kind == ContextKind.File))
        {
            var isSettingsFile = entry.Path == SettingsFile.Path;
            if (!isSettingsFile && !JvmOptions.IsOptionsFile(entry.Path)) continue;
            if (TextFile.Read(entry.Path, entry.Content.Open(), ignored) is not { } file) continue;

            if (isSettingsFile)
            {
                foreach (var setting in SettingsFile.Read(file, ignored))
                    values[(setting.Name, Manifest.Hash(setting.Values))] = MaskedValueOf(setting);
            }
            else if (HeapOf(file) is > 0 and var heap)
            {
                values[($"images/{source.Product}/{entry.Path}", FileHash.Of(entry.Path, entry.Content))] = $"heap {heap}m";
            }
        }

        return values;
    }

    /// <summary>Only the heap is shown, because any other JVM option may hold a password.</summary>
    private static int HeapOf(TextFile file)
    {
        var options = new JvmOptions(new Findings());
        options.Read(file);
        return options.HeapMiB;
    }

    private static string MaskedValueOf(Quorum.Features.Images.Config.Setting setting)
    {
        var isSecret = SecretSettings.IsSecret(setting.Name)
            || SecretSettings.ReportIfSecret(ImageKind.Elasticsearch, SettingsFile.Path, setting, new Findings())
            || setting.Values.Any(value => Redaction.Shared.IsSecret(setting.Name, value));
        if (isSecret) return Difference.Masked;

        return setting.Values is [[_, ..] only] ? only : $"[{Words.List(setting.Values)}]";
    }

    private static string Shorten(string value) => Words.OneLine(Words.Cut(value, MaxValueLength));
}
