using Quorum.Features.Declarations;

namespace Quorum.Tests.Features.Declarations;

public sealed class ChangeSetTests
{
    private readonly ClusterContent _content = new();

    private readonly IReadOnlyList<Definition> _declared = ClusterFolderTests.Read(
        ("ingest/inner.yml", "processors: []"),
        ("ingest/outer.yml", "processors: [pipeline: {name: inner}]"),
        ("component-templates/part.yml", "template: {settings: {default_pipeline: outer}}"),
        ("index-templates/clicks.yml", "index_patterns: clicks\ncomposed_of: [part]"));

    public ChangeSetTests()
    {
        foreach (var each in _declared)
            (_content.Stored[each.Id], _content.AppliedRecords[each.Id]) =
                (each, new(each.Id, IsCreatedByQuorum: true, each.Hash, each.Hash));
    }

    [Theory]
    [InlineData("other", "Remove clicks, Remove part, Remove outer, Remove inner")]
    [InlineData("clicks", "Keep clicks, Keep part, Keep inner, Keep outer")]
    [InlineData(".ds-clicks-2026.01.31-000002", "Keep clicks, Keep part, Keep inner, Keep outer")]
    public void Files_Deleted_GoInOrderUnlessAnIndexUsesThem(string index, string expected)
    {
        _content.Indices.Add(new(index, new Dictionary<string, string>()));

        Assert.Equal(expected, Changes([]));
    }

    [Fact]
    public void Run_KilledBeforeItsLastAppliedRecord_IsFinishedByTheNext()
    {
        _content.AppliedRecords[_declared[0].Id] = new(_declared[0].Id, IsCreatedByQuorum: true);

        Assert.Equal("Update inner", Changes(_declared));
    }

    [Fact]
    public void Kind_WithoutAnApi_IsSkipped()
    {
        _content.UnsupportedKinds.Add(Kind.Role);

        Assert.Equal("Skip a", Changes([.. _declared, .. ClusterFolderTests.Read(("roles/a.json", "{}"))]));
    }

    [Theory]
    [InlineData("component-templates/logs@custom.yml", "template: {}")]
    [InlineData("ingest/logs@custom.yml", "processors: []")]
    public void Definition_ThatOthersCanDoWithout_IsRemoved(string path, string text)
    {
        var builtIn = ClusterFolderTests.Read(
            ("index-templates/l.yml", "{index_patterns: l, composed_of: logs@custom, ignore_missing_component_templates: logs@custom}"),
            ("ingest/l.yml", "processors: [pipeline: {name: logs@custom, ignore_missing_pipeline: true}]"));
        var custom = ClusterFolderTests.Read((path, text))[0];
        foreach (var each in builtIn.Append(custom)) _content.Stored[each.Id] = each;
        _content.AppliedRecords[custom.Id] = new(custom.Id, IsCreatedByQuorum: true);

        Assert.Equal("Remove logs@custom", Changes(_declared));
    }

    [Theory]
    [InlineData(1, "Skip e, Keep e.staging")]
    [InlineData(2, "Create e, Keep e.staging")]
    public void Definition_ThatAReleaseNamedAfterAProfile_IsKept(int priority, string expected)
    {
        var applied = AppliedRecord.Parse("index-templates made 0123456789abcdef 0123456789abcdef e.staging")!;
        _content.AppliedRecords[applied.Id] = applied;
        var stored = ClusterFolderTests.Read(("index-templates/e.yml", "{index_patterns: e, priority: 1}"))[0];
        _content.Stored[applied.Id] = stored with { Id = applied.Id };
        var wanted = ClusterFolderTests.Read(("index-templates/e.yml", $"{{index_patterns: e, priority: {priority}}}"))[0];

        Assert.Equal(expected, Changes([.. _declared, wanted with { Profile = "staging" }]));
    }

    private string Changes(IReadOnlyList<Definition> declared) => string.Join(
        ", ", ChangeSet.Between(_content, declared, new(["staging"], [])).Changes.Select(change => $"{change.Verb} {change.Id.Name}"));
}
