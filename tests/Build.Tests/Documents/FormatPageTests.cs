using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Running.Unfinished;
using Quorum.Base.Stack;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Features.Status;
using Quorum.Hosting.Reports;

namespace Build.Tests.Documents;

/// <summary>
/// The reference pages for data formats list exactly the fields that the code writes. The pages put field names in backticks and values in
/// quotes.
/// </summary>
public sealed class FormatPageTests
{
    private const string RecordsPage = "docs/reference/records.md", RunPage = "docs/reference/run-json.md";

    private static readonly Dictionary<string, JsonTypeInfo> JsonRecords = new()
    {
        ["roll/deployed"] = JsonSerializerOptions.Web.GetTypeInfo(typeof(HistoryHead)),
        ["roll/history"] = JsonSerializerOptions.Web.GetTypeInfo(typeof(StoredHistory)),
        ["roll/indices"] = JsonSerializerOptions.Web.GetTypeInfo(typeof(StoredIndices)),
        ["roll/lock"] = JsonSerializerOptions.Web.GetTypeInfo(typeof(RollRecordText.LockText)),
        ["roll/record"] = JsonSerializerOptions.Web.GetTypeInfo(typeof(RollRecordText.Wire)),
        ["roll/runs"] = JsonSerializerOptions.Web.GetTypeInfo(typeof(RunEntry)),
        ["roll/under-way"] = JsonSerializerOptions.Web.GetTypeInfo(typeof(WorkRecord)),
        ["roll/stack"] = JsonSerializerOptions.Web.GetTypeInfo(typeof(StackRecord)),
        ["roll/restore"] = JsonSerializerOptions.Default.GetTypeInfo(typeof(RestoreRecord)),
        ["roll/mend"] = JsonSerializerOptions.Default.GetTypeInfo(typeof(RepairRecord)),
    };

    public static TheoryData<string> Sections => [.. CapturesOf(new Page(RecordsPage).Text, "(?m)^## (roll/.*)$").Union(JsonRecords.Keys)];

    [Fact]
    public void Fields_OfStatus_AreThoseOfItsPage()
    {
        var status = JsonSerializerOptions.Web.GetTypeInfo(typeof(ClusterStatus));

        AssertSameFields(status, new Page("docs/reference/status-json.md#Fields", $"{RecordsPage}#roll/under-way"));
    }

    [Theory]
    [InlineData("Plan", typeof(PlanForScripts))]
    [InlineData("Other runs", typeof(RunEntry))]
    [InlineData("History", typeof(RunJson.DeploymentJson))]
    public void Fields_OfAPartOfTheRun_AreThoseOfItsSection(string section, Type type) =>
        AssertSameFields(JsonSerializerOptions.Web.GetTypeInfo(type), new Page($"{RunPage}#{section}"));

    [Fact]
    public void Fields_OfTheRun_AreThoseOfItsPage() => AssertSameFields(
        JsonSerializerOptions.Web.GetTypeInfo(typeof(RunJson)),
        new Page($"{RunPage}#Fields", $"{RunPage}#Plan", $"{RunPage}#History", $"{RunPage}#Other runs"));

    [Theory]
    [MemberData(nameof(Sections))]
    public void Fields_OfARecord_AreThoseOfItsSection(string name) =>
        AssertSameFields(JsonRecords[name], new Page($"{RecordsPage}#{name}"));

    [Fact]
    public void Parameters_ThatTheCodeNames_AreDescribed()
    {
        var files = Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, "src"), "*.cs", SearchOption.AllDirectories);

        // Ignore Route 53's /rrset URLs, which the code builds in the same way as SSM parameter names.
        var code = string.Concat(files.Select(File.ReadAllText)).Replace("/rrset", "", StringComparison.Ordinal);
        var inCode = CapturesOf(code, @"(?:\{(?:(?:names\.)?[pP]ath|[\w.]*[pP]arameterPath)\}|Parameter = "")/([a-z][a-z/-]*[a-z])");
        inCode.UnionWith(typeof(RecordName).GetFields().Select(field => field.GetValue(null)).OfType<string>().Select(name => name[1..]));
        var pages = new Page(RecordsPage, "docs/reference/secret-storage.md").Text;
        var documentedNames = CapturesOf(pages, "(?m)(?:`|^## )([a-z][a-z/-]*[a-z])");

        // "https" is not one of Quorum's parameters. A message uses it as an example of a team's own parameter.
        Assert.Equal(["https"], inCode.Except(documentedNames));
        Assert.Empty(documentedNames.Where(name => name.StartsWith("roll/", StringComparison.Ordinal)).Except(inCode));
    }

    private static void AssertSameFields(JsonTypeInfo type, Page page)
    {
        var serializedFields = FieldsOf(type, []).ToHashSet();
        var documentedNames = CapturesOf(page.Text, "`([A-Za-z]+)`");

        var missing = string.Join(", ", serializedFields.Except(documentedNames));
        var obsoleteFields = string.Join(", ", documentedNames.Except(serializedFields));
        Assert.True(serializedFields.SetEquals(documentedNames), $"{page.Name} lacks [{missing}], and the code lacks [{obsoleteFields}]");
    }

    private static List<string> FieldsOf(JsonTypeInfo type, HashSet<Type> seen)
    {
        if (!seen.Add(type.Type)) return [];
        if (type.ElementType is { } element) return NestedFields(element);

        var serializedFields = type.Properties.Where(property => property.Get is not null);
        return [.. serializedFields.SelectMany(property => NestedFields(property.PropertyType).Prepend(property.Name))];

        List<string> NestedFields(Type inner) => FieldsOf(type.Options.GetTypeInfo(inner), seen);
    }

    private static HashSet<string> CapturesOf(string text, string pattern) =>
        [.. Regex.Matches(text, pattern).Select(match => match.Groups[1].Value)];
}
