using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Declarations;

namespace Quorum.Tests.Features.Declarations;

public sealed class ExistingIndicesTests
{
    private static readonly IndexSettings Index = new("logs-1", new Dictionary<string, string> { ["index.lifecycle.name"] = "deleting" });

    [Theory]
    [InlineData("keeping", false, true)]
    [InlineData("keeping", true, false)]
    [InlineData("former", false, false)]
    public void Template_HasANoteOnExistingIndicesOnlyIfItsBodyWillChange(string policy, bool isSkipped, bool hasNote)
    {
        var content = new ClusterContent();
        content.Indices.Add(Index);
        var change = SwitchTo(policy, isSkipped);

        Assert.Equal(hasNote, ExistingIndices.NoteOn(change, content, [change.Wanted!]) is not null);
    }

    private static Change SwitchTo(string policy, bool isSkipped)
    {
        var wanted = Template(policy);
        return new(isSkipped ? Verb.Skip : Verb.Update, wanted.Id, wanted, Template("former"), null);
    }

    private static Definition Template(string policy) => Parse(
        Kind.Template,
        "logs",
        $$"""{ "index_patterns": ["logs-*"], "template": { "settings": { "lifecycle": { "name": "{{policy}}" } } } }""");

    private static Definition Parse(Kind kind, string name, string json) => new(new(kind, name), JsonNode.Parse(json)!);
}
