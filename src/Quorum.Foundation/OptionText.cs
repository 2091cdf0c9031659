namespace Quorum.Foundation;

/// <summary>Writes the value of an option as a profile has it, so that a person can paste it there.</summary>
internal static class OptionText
{
    /// <summary>Returns a JSON array of names, such as <c>["a", "b"]</c>.</summary>
    public static string List(IEnumerable<string> names) => $"[{string.Join(", ", names.Select(name => $"\"{name}\""))}]";
}
