using System.Text.Json.Nodes;
using Amazon.SimpleSystemsManagement;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Base.Stack;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Rollout.Driving;
using Quorum.Tests.Base.Clients.Access;

namespace Quorum.Tests.Base.Running;

/// <summary>Tests that all record types handle size limits, damaged text and fields from a newer release in the same way.</summary>
public sealed class RecordStoreTests
{
    private static readonly Dictionary<string, (string Text, Func<string, bool> IsRead)> Records = new()
    {
        [RecordName.Stack] = (
            """{"home":{"stack":"prod","backend":""},"runs":[]}""",
            text => RecordStore.Parse<StackRecord>(text, JsonFormats.Strict) is not null),
        [RecordName.Repair] = (
            $"{new RepairRecord("uuid", [new("books", "first", [0])])}", text => RepairRecord.Parse(text, "uuid").Open.Any()),
        [RecordName.Restore] = ("""{"Request":"uuid","Snapshot":"first","Indices":[]}""", text => RestoreRecord.Parse(text) is not null),
        [RecordName.UnfinishedWork] = (WorkText.Write([]), text => WorkText.Read(text) is not null),
    };

    public static TheoryData<string> Names => [.. Records.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Record_OfANewerReleaseOrCutOff_IsReadOrCountsAsAbsent(string name)
    {
        var (text, isRead) = Records[name];
        var newer = JsonNode.Parse(text)!;
        (newer as JsonObject)?.Add("later", new JsonArray(1));

        Assert.True(isRead(newer.ToJsonString()));
        Assert.All(Enumerable.Range(0, text.Length), length => Assert.False(isRead(text[..length])));
    }

    [Fact]
    public async Task Record_OfMoreBytesThanAParameterHolds_IsRefusedUnsent()
    {
        var store = new RecordStore(Scripted.Client<IAmazonSimpleSystemsManagement>(_ => throw new InvalidOperationException()), "/q");

        var refusal = await Assert.ThrowsAsync<RefusedPortException>(() => store.WriteAsync(RecordName.Runs, new('é', 2049), default));

        Assert.Equal(
            "SSM parameter /q/roll/runs would take 4098 bytes, but the limit is 4096. "
                + "Quorum stores its own state in this parameter, and no permission or quota raises the limit",
            refusal.Message);
    }
}
