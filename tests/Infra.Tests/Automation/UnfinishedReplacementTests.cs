using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;

namespace Infra.Tests.Automation;

/// <summary>Tests the repair of a recorded export that has the marks of an unfinished replacement.</summary>
public sealed class UnfinishedReplacementTests
{
    private const string Volume = "es-a1-data";

    private readonly JsonNode _export = JsonNode.Parse(Recorded.Text(9, "state"))!;

    private JsonArray Resources => _export["deployment"]!["resources"]!.AsArray();

    [Theory]
    [InlineData("pendingReplacement")]
    [InlineData("delete")]
    public void Entry_ThatIsAdopted_LosesItsMark(string stateFlag)
    {
        EntryOf(Volume)[stateFlag] = true;

        var adopted = Assert.Single(Repaired(adoptedId: $"{EntryOf(Volume)["id"]}"));

        Assert.False(adopted.IsPendingReplacement || adopted.IsSuperseded);
    }

    [Theory]
    [InlineData("vol-new", null, "vol-new, vol-old to delete")]
    [InlineData("vol-new", "vol-old-2", "vol-old-2, vol-old to delete")]
    [InlineData("vol-new", "vol-old", "vol-old")]
    [InlineData("vol-old", null, "vol-old")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Entry_MarkedForDeletion_GoesOnlyIfItsVolumeIsInUseAgain(string currentId, string? adoptedId, string expected)
    {
        var old = EntryOf(Volume).DeepClone();
        old["id"] = "vol-old";
        old["delete"] = true;
        EntryOf(Volume)["id"] = currentId;
        Resources.Add(old);

        Assert.Equal(expected, string.Join(", ", Repaired(adoptedId).Select(each => each.IsSuperseded ? $"{each.Id} to delete" : each.Id)));
    }

    private JsonNode EntryOf(string name) => Resources.First(each => $"{each!["urn"]}".EndsWith($"::{name}"))!;

    private IEnumerable<GraphResource> Repaired(string? adoptedId)
    {
        var export = JsonSerializer.SerializeToElement(_export);
        var volume = PulumiExport.Read(export).Graph.Named(Volume)!;
        var repair = new StackRepair { Adopted = adoptedId is null ? [] : [volume with { Id = adoptedId }] };
        var repaired = PulumiExport.Read(JsonElement.Parse(PulumiExport.Repair(export, repair, DateTimeOffset.UnixEpoch)));
        return repaired.Graph.Resources.Where(resource => resource.Name == Volume);
    }
}
