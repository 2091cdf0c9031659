using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;
using static Quorum.Features.Updates.CallerWorkflows;

namespace Quorum.Features.Updates;

/// <summary>
/// The job condition that makes production deployments wait for a manual start when PRODUCTION_BY_HAND is true. The condition must be
/// written into the team's own workflow file. Calling a newer commit of Quorum's reusable workflows is not enough.
/// </summary>
internal static class ProductionGate
{
    /// <summary>
    /// The Quorum release that added the PRODUCTION_BY_HAND condition to production jobs. Update inserts the condition only when it updates
    /// from an older release. If a newer repository lacks the condition, the team has presumably removed it on purpose.
    /// </summary>
    public static readonly Version IntroducedIn = new(1, 2, 0);

    private const string Variable = "PRODUCTION_BY_HAND";
    private const string Condition = $"vars.{Variable} != 'true' || github.event_name == 'workflow_dispatch'";

    /// <summary>
    /// Returns true if a GitHub Actions job deploys production and its <c>if:</c> ignores PRODUCTION_BY_HAND. Teams set that repository
    /// variable to allow only manually started production deployments.
    /// </summary>
    public static bool IsMissing(string name, YamlMappingNode job)
    {
        var inputs = Child(job, "with");
        string[] names = [name, $"{Child(inputs, "environment")}", $"{Child(inputs, "profile")}"];
        var isProduction = names.SelectMany(each => each.Split('-', '_')).Any(IsWordForProduction);
        return isProduction && !$"{Child(job, "if")}".Contains(Variable, StringComparison.Ordinal);
    }

    /// <summary>
    /// Returns true if Quorum can insert an <c>if:</c> line into this GitHub Actions job. The job must be in YAML block style, and must not
    /// have an <c>if:</c> yet.
    /// </summary>
    public static bool CanAddTo(YamlMappingNode job) => Child(job, "if") is null && job.Style != MappingStyle.Flow;

    public static string AddTo(string text, YamlMappingNode job)
    {
        var uses = job.Children.Keys.First(key => $"{key}" == "uses").Start;
        var lineEnd = text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
        var indent = new string(' ', (int)uses.Column - 1);
        return text.Insert((int)uses.Index, $"if: {Condition}{lineEnd}{indent}");
    }

    public static string Warning(string file, string job) =>
        $"job '{job}' in {file} ignores {Variable}, the optional GitHub variable that turns off automatic production deployments. "
            + $"If you want to use that variable, add this condition to the job: if: {Condition}";

    private static bool IsWordForProduction(string word) => word.ToLowerInvariant() is "prod" or "production" or "prd";
}
