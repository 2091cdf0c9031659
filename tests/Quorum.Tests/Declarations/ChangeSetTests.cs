using Quorum.Declarations;

namespace Quorum.Tests.Declarations;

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
            (_content.Stored[each.Id], _content.Receipts[each.Id]) = (each, new(each.Id, Made: true, each.Hash, each.Hash));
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
    public void Run_KilledBeforeItsLastReceipt_IsFinishedByTheNext()
    {
        _content.Receipts[_declared[0].Id] = new(_declared[0].Id, Made: true);

        Assert.Equal("Update inner", Changes(_declared));
    }

    [Fact]
    public void Kind_WithoutAnApi_IsSkipped()
    {
        _content.Unsupported.Add(Kind.Role);

        Assert.Equal("Skip a", Changes([.. _declared, .. ClusterFolderTests.Read(("roles/a.json", "{}"))]));
    }

    private string Changes(IReadOnlyList<Definition> declared) =>
        string.Join(", ", ChangeSet.Between(_content, declared).Changes.Select(change => $"{change.Verb} {change.Id.Name}"));
}
