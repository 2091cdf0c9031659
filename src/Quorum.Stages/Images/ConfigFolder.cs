using System.Text;
using Quorum.Images.Config;

namespace Quorum.Images;

/// <summary>Checks each file below <c>config/</c> and gives it the form in which Elasticsearch can read it.</summary>
internal sealed class ConfigFolder(SettingsReview review, PlannedNodes nodes, Findings findings)
{
    private readonly JvmOptions _options = new(findings);

    /// <summary>Those of the final <c>elasticsearch.yml</c>, after <see cref="Prepare"/>.</summary>
    public IReadOnlyList<Setting> Settings { get; private set; } = [];

    public BuildContext Prepare(BuildContext context)
    {
        var entries = context.Entries.Select(Prepared).ToList();
        _options.CheckHeap(nodes);
        return context with { Entries = entries };

        ContextEntry Prepared(ContextEntry entry) =>
            entry.Path.StartsWith("config/", StringComparison.Ordinal) && Followed(entry, context) is { Kind: ContextKind.File } file
                ? file with { Content = Final(file) }
                : entry;
    }

    // COPY of a folder keeps its links, and one to a file beside config/ would lead nowhere in the image.
    private ContextEntry Followed(ContextEntry entry, BuildContext context)
    {
        if (entry.Kind != ContextKind.Link) return entry;
        var target = Path.GetFullPath(Path.Combine(context.Folder, entry.Path, "..", entry.Target));
        var path = Path.GetRelativePath(context.Folder, target).Replace('\\', '/');
        if (context.Entries.FirstOrDefault(each => each.Path == path) is { Kind: ContextKind.File } file)
            return file with { Path = entry.Path };
        if (entry.Path == SettingsFile.Path || JvmOptions.IsRead(entry.Path))
            findings.Refuse(entry.Path, null, $"the link to {entry.Target} leads to no file of the build context", "put the file here");
        return entry;
    }

    private FileContent Final(ContextEntry entry)
    {
        var (path, content) = (entry.Path, entry.Content);
        if (path == SettingsFile.Path) return Rewrite(entry, FinalSettings);
        if (JvmOptions.IsRead(path)) return Rewrite(entry, _options.Read);
        if (JvmOptions.LooksLikeOptions(path))
            findings.Warn(path, null, "Elasticsearch does not read options from this file", "name it config/jvm.options.d/NAME.options");
        else if (path is "config/elasticsearch.yaml" or "config/elasticsearch.json")
            findings.Refuse(path, null, "Elasticsearch does not take settings from this file", $"move them to {SettingsFile.Path}");
        else if (MustBeUtf8(entry) && content.CheckUtf8().Problem is var (line, problem))
            findings.Refuse(path, line, problem, "save the file as UTF-8");
        return content.HasMark && content.CheckUtf8().Invalid is null ? content.WithoutMark() : content;
    }

    private string FinalSettings(TextFile file)
    {
        Settings = review.Check(SettingsFile.Read(file, findings));
        return SettingsFile.Write(file, Settings);
    }

    private FileContent Rewrite(ContextEntry entry, Func<TextFile, string> final) =>
        TextFile.Read(entry.Path, entry.Content.Head(TextFile.MaxBytes + 1), findings) is { } file
            ? new(Encoding.UTF8.GetBytes(final(file)))
            : entry.Content;

    // Java reads properties as Latin-1, so only UTF-16 hurts there.
    private static bool MustBeUtf8(ContextEntry entry) => Path.GetExtension(entry.Path) switch
    {
        ".txt" or ".yml" => true,
        ".properties" or ".pem" => entry.Content.CheckUtf8().ZeroLine is not null,
        _ => false,
    };
}
