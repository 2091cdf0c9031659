using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Declarations;

namespace Quorum.Tests.Guards;

public sealed class RetentionConditionsTests
{
    private static readonly Definition DeletingPolicy =
        Parse(Kind.Ilm, "deleting", """{"policy":{"phases":{"delete":{"actions":{"delete":{}}}}}}""");

    private static readonly Definition KeepingPolicy =
        Parse(Kind.Ilm, "keeping", """{"policy":{"phases":{"warm":{"actions":{"readonly":{}}}}}}""");

    private static readonly IndexSettings Index = new("logs-1", new Dictionary<string, string> { ["index.lifecycle.name"] = "deleting" });

    [Theory]
    [InlineData("deleting", false, true)]
    [InlineData("deleting", true, false)]
    [InlineData("keeping", false, false)]
    public void Template_CutsARetentionOnlyIfItGetsAPolicyThatDeletes(string policy, bool isSkipped, bool cutsRetention)
    {
        var policies = new[] { DeletingPolicy, KeepingPolicy }.ToDictionary(each => each.Id);

        Assert.Equal(cutsRetention, Retention.DescribeReductions(SwitchTo(policy, isSkipped), policies, policies).Any());
    }

    [Fact]
    public void Template_ThatGetsAnotherPolicyWithTheSameRetention_CutsNothing()
    {
        var former = new Definition(new(Kind.Ilm, "former"), DeletingPolicy.Body);
        var policies = new[] { DeletingPolicy, former }.ToDictionary(each => each.Id);

        Assert.Empty(Retention.DescribeReductions(SwitchTo("deleting", isSkipped: false), policies, policies));
    }

    [Fact]
    public void NewDefinition_WithThePolicyNameOfAnIndex_CutsItsRetentionOnlyAsALifecyclePolicy()
    {
        var component = new Definition(new(Kind.Component, DeletingPolicy.Id.Name), DeletingPolicy.Body);

        Assert.Single(Retention.ReductionsForExisting(new(Verb.Create, DeletingPolicy.Id, DeletingPolicy, null, null), [Index]));
        Assert.Empty(Retention.ReductionsForExisting(new(Verb.Create, component.Id, component, null, null), [Index]));
    }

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
