using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Input.Values;
using Quorum.Features.Declarations.Known;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Checks a JSON object for fields that are unknown, have the wrong type or are missing.</summary>
internal sealed partial class FieldCheck(SourceFile file, Version version)
{
    /// <param name="fields">The allowed fields, separated by spaces. For example, <c>phases{}</c> is an object, <c>roles[]</c> is a list,
    /// and <c>max_age:time</c> has the <see cref="FieldType"/> named time.
    /// Append <c>!</c> if the field is required, and then <c>@9</c> if it
    /// needs Elasticsearch 9 or later.</param>
    /// <returns>True if the object is valid.</returns>
    public bool Check(JsonNode? node, string objectName, string fields)
    {
        var known = Parse(fields).Where(field => field.FirstMajor <= version.Major).ToDictionary(field => field.Name);
        Remedy allowedFieldsHint = known.Count == 0 ? "write {}" : $"the allowed fields are {Words.List(known.Keys)}";
        if (node is not JsonObject map)
        {
            file.Refuse(node, $"{objectName} is not an object", allowedFieldsHint);
            return false;
        }

        var isValid = true;
        foreach (var (name, value) in map)
        {
            var field = known.GetValueOrDefault(name);
            if (field is null && MayBeFromNewerVersion(name, known.Keys))
            {
                file.Warn(value ?? map, $"Quorum does not know the field {name} in {objectName}", "check its spelling");
                continue;
            }

            var problem = field is null
                ? new($"{name} is unknown in {objectName}", allowedFieldsHint)
                : field.Type.ProblemWith(name, value);
            if (problem is null) continue;

            file.Refuse(value ?? file.PlaceOfEmpty(map, name), problem.What, problem.Remedy);
            isValid = false;
        }

        foreach (var field in known.Values.Where(field => field.IsRequired && IsMissing(field, map)))
        {
            file.Refuse(map, $"{objectName} has no {field.Name}", "add it");
            isValid = false;
        }

        return isValid;
    }

    // A required field that is set to null counts as missing, unless the type check has already reported that null.
    private static bool IsMissing(Field field, JsonObject map) =>
        !map.ContainsKey(field.Name) || (map[field.Name] is null && field.Type.Accepts(null));

    /// <summary>Returns whether an unknown field may have been added by an Elasticsearch version that is newer than Quorum knows.</summary>
    private bool MayBeFromNewerVersion(string name, IEnumerable<string> known)
    {
        var newest = ChangeableSettings.NewestVersion;
        var isNewer = new Version(version.Major, version.Minor) > new Version(newest.Major, newest.Minor);
        return isNewer && new Vocabulary([.. known]).Suggest(name) is null;
    }

    private static IEnumerable<Field> Parse(string fields) =>
        from match in FieldSpecPattern().Matches(fields)
        let major = match.Groups["major"]
        select new Field(
            match.Groups["name"].Value,
            FieldType.FindByName(match.Groups["shape"].Value),
            match.Groups["required"].Success,
            major.Success ? int.Parse(major.Value, CultureInfo.InvariantCulture) : 0);

    [GeneratedRegex(@"(?<name>\w+)(:(?<shape>\w+)|(?<shape>\{\}|\[\]))?(?<required>!)?(@(?<major>[0-9]+))?")]
    private static partial Regex FieldSpecPattern();

    private sealed record Field(string Name, FieldType Type, bool IsRequired, int FirstMajor);
}
