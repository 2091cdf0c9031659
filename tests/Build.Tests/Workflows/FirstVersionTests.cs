using System.Text.Json.Nodes;
using Quorum.Rollout;
using Quorum.Rollout.Versions;
using Quorum.Workshop.Packing;

namespace Build.Tests.Workflows;

public sealed class FirstVersionTests
{
    [Fact]
    public void NewRepository_StartsOnTheNewestNineWithoutAKnownFault()
    {
        var known = KnownVersions.Default;
        var faultFreeVersions = from minor in Enumerable.Range(0, 100)
                                from patch in Enumerable.Range(0, 100)
                                let version = new ElasticsearchVersion(9, minor, patch)
                                where known.Lists(version) && known.Refusal([], $"{version}") is null
                                select version;
        var newest = faultFreeVersions.Max();

        var files = Template.Files(ProcessRun.Repository, new("packed/from", "abc"));

        Assert.Contains($"\"ElasticsearchVersion\": \"{newest}\"", files[".nuke/parameters.json"]);
        var images = JsonNode.Parse(files["images/elasticsearch/base.lock.json"])!["images"]!.AsObject();
        var official = Assert.Single(images, image => image.Key.Contains("/elasticsearch/elasticsearch:"));
        Assert.EndsWith($":{newest}", official.Key);
        Assert.Null(official.Value!["digest"]);
    }
}
