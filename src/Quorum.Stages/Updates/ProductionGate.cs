using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Quorum.Updates;

/// <summary>
/// The condition by which a variable makes production wait for a manual start. It stands in the team's own workflow, so
/// a new commit of Quorum's workflows does not bring it.
/// </summary>
internal static class ProductionGate
{
    /// <summary>An update to this release adds the condition. Later, its absence is the team's choice.</summary>
    public static readonly Version BroughtBy = new(1, 2, 0);

    private const string Variable = "PRODUCTION_BY_HAND";
    private const string Condition = $"vars.{Variable} != 'true' || github.event_name == 'workflow_dispatch'";

    /// <summary>Returns true for a job that deploys production and does not look at the variable.</summary>
    public static bool IsMissing(string name, YamlMappingNode job)
    {
        var inputs = ValueOf(job, "with") as YamlMappingNode ?? [];
        string[] names = [name, $"{ValueOf(inputs, "environment")}", $"{ValueOf(inputs, "profile")}"];
        var isProduction = names.SelectMany(each => each.Split('-', '_')).Any(IsWordForProduction);
        return isProduction && !$"{ValueOf(job, "if")}".Contains(Variable, StringComparison.Ordinal);
    }

    /// <summary>A job's own condition is left alone, because only the team knows how the two combine.</summary>
    public static bool Fits(YamlMappingNode job) => ValueOf(job, "if") is null && job.Style != MappingStyle.Flow;

    public static string AddTo(string text, YamlMappingNode job)
    {
        var uses = job.Children.Keys.First(key => $"{key}" == "uses").Start;
        var lineEnd = text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
        var indent = new string(' ', (int)uses.Column - 1);
        return text.Insert((int)uses.Index, $"if: {Condition}{lineEnd}{indent}");
    }

    public static string Warning(string file, string job) =>
        $"the variable {Variable} does not hold back the job {job} of {file}. "
        + $"To get that, make this a part of the job's condition: if: {Condition}";

    private static bool IsWordForProduction(string word) => word.ToLowerInvariant() is "prod" or "production" or "prd";

    private static YamlNode? ValueOf(YamlMappingNode map, string key) =>
        map.Children.TryGetValue(key, out var value) ? value : null;
}
