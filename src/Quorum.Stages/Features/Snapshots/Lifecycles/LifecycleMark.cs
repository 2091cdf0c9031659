using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Running;

namespace Quorum.Features.Snapshots.Lifecycles;

/// <summary>
/// Marks a restored index whose policy has yet to be judged, and keeps what <c>_ilm/remove</c> drops. The mark is an index setting, so it
/// arrives together with the index, however many there are. It excludes nodes by an attribute that no node has, because such a setting
/// accepts any text.
/// </summary>
internal sealed record LifecycleMark
{
    public const string Setting = "index.routing.allocation.exclude.quorum_restore";

    /// <summary>
    /// Holds a copy of a mark that names a policy. A snapshot of a marked index may lack the policy, and restoring it overwrites the mark.
    /// </summary>
    public const string CopySetting = "index.routing.allocation.exclude.quorum_restore_copy";

    private static readonly JsonSerializerOptions Format = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault };

    /// <summary>The mark of an index about which nothing is known before it is restored.</summary>
    public static LifecycleMark Blank { get; } = new();

    public string? Policy { get; init; }

    public string? RolloverAlias { get; init; }

    public bool IsIndexingComplete { get; init; }

    /// <summary>The index's own origination date.</summary>
    public string? Origin { get; init; }

    /// <inheritdoc cref="IlmProgress.FinalDate"/>
    public long? Date { get; init; }

    /// <summary>True if the team had set <c>index.lifecycle.skip</c> itself.</summary>
    public bool KeepsSkip { get; init; }

    /// <summary>True if the mark is complete, and the index's own settings may already be gone.</summary>
    public bool IsRecorded { get; init; }

    public static bool IsMarked(IndexSettings index) => index[Setting] is not null;

    /// <summary>Returns true if only the copy of an earlier mark knows the index's policy.</summary>
    public static bool HasOnlyACopy(IndexSettings index) =>
        index[CopySetting] is not null && string.IsNullOrEmpty(index[IlmSettings.PolicySetting]) && index[Setting] == $"{Blank}";

    /// <summary>Reads a mark. A damaged one counts as blank, so that its index is still judged.</summary>
    public static LifecycleMark Parse(string? text)
    {
        if (text is null || !Base64Url.IsValid(text)) return Blank;

        var json = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(text));
        return RecordStore.Parse<LifecycleMark>(json, Format) ?? Blank;
    }

    /// <summary>Returns the index's mark, completed from its settings and its progress.</summary>
    public static LifecycleMark Of(IndexSettings index, IlmProgress progress)
    {
        var mark = Parse(index[HasOnlyACopy(index) ? CopySetting : Setting]);
        if (mark.IsRecorded) return mark;

        var policy = mark.Policy ?? SettingOrNull(IlmSettings.PolicySetting);
        return mark with
        {
            Policy = policy,
            RolloverAlias = SettingOrNull(IlmSettings.RolloverAlias),
            IsIndexingComplete = index.IsOn(IlmSettings.IndexingComplete),
            Origin = SettingOrNull(IlmSettings.OriginSetting),
            Date = policy is null ? null : mark.Date ?? progress.FinalDate,
        };

        string? SettingOrNull(string setting) => index[setting] is { Length: > 0 } value ? value : null;
    }

    public override string ToString() => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(this, Format));
}
