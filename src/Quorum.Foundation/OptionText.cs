namespace Quorum.Foundation;

/// <summary>Formats an option's value as JSON, so that a user can paste it into a profile.</summary>
internal static class OptionText
{
    /// <summary>Returns a JSON array of names, such as <c>["a", "b"]</c>.</summary>
    public static string List(IEnumerable<string> names) => $"[{string.Join(", ", names.Select(name => $"\"{name}\""))}]";
}
