namespace Quorum.Features.Updates;

/// <summary>A file's new text.</summary>
/// <param name="Verb">The verb that describes the edit in the summary, e.g. <c>updated</c> or <c>added</c>.</param>
/// <param name="MovedFrom">The file that this one replaces.</param>
internal sealed record FileEdit(string Verb, string File, string Text, string? MovedFrom = null)
{
    public void Apply()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(File)!);
        System.IO.File.WriteAllText(File, Text);
        if (MovedFrom is not null) System.IO.File.Delete(MovedFrom);
    }
}
