namespace Quorum.Features.Declarations.Indices;

internal enum IndexSection { Setting, RuntimeField, Field, MultiField }

/// <summary>Names one value of an index's definition: a setting, a runtime field, or a parameter of a field.</summary>
/// <param name="Field">The field's full name with dots. It is empty for everything else, also for the root of the mappings.</param>
internal sealed record IndexKey(IndexSection Section, string Parameter, string Field = "")
{
    public const string Type = "type";

    public bool IsType => Field != "" && Parameter == Type;

    /// <summary>This text is also stored in <see cref="IndexRecord.Declared"/>.</summary>
    public override string ToString() => Section switch
    {
        IndexSection.Setting => Parameter,
        IndexSection.RuntimeField => $"runtime field {Parameter}",
        _ => Field == "" ? $"{Parameter} of the mappings" : $"{Parameter} of field {Field}",
    };
}
