using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>A definition's values, keyed by path: the real ones for comparing, and masked ones for showing.</summary>
/// <param name="Name">The definition's name. A setting has a single value, which has no other name.</param>
internal sealed record FlatDefinition(string Name, Dictionary<string, string> Values)
{
    private const string ValueField = "value";

    /// <summary>The fields that name the <c>value</c> beside them, as in a set processor, a header or a tag.</summary>
    public static readonly string[] NamingFields = ["field", "name", "key"];

    public IEnumerable<string> SecretPaths => Values.Keys.Where(IsSecret);

    public static FlatDefinition Of(Definition definition) => new(definition.Id.Name, JsonTree.Flatten(definition.Body));

    /// <returns>Null if the definition has no such value.</returns>
    public string? DisplayValue(string path)
    {
        if (!Values.TryGetValue(path, out var value)) return null;

        return IsSecret(path) ? InputProblem.Secret : value;
    }

    private bool IsSecret(string path) => Redaction.Shared.IsSecret(NameOf(path), Values[path]);

    private string NameOf(string path)
    {
        if (path.Length == 0) return Name;
        if (!path.EndsWith($".{ValueField}", StringComparison.Ordinal)) return path;

        var parent = path[..^ValueField.Length];
        var names = NamingFields.Select(field => Values.GetValueOrDefault(parent + field));
        return names.OfType<string>().FirstOrDefault(parent.TrimEnd('.'));
    }
}
