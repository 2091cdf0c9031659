using Quorum.Base.Stack;
using Quorum.Foundation;

namespace Infra.Tests.Automation;

/// <summary>Tests running Destroy again after an earlier Destroy.</summary>
public sealed class TeardownTests : PulumiTest
{
    [Fact]
    public async Task Name_ThatTheStackLacks_IsRefusedUnlessAnEarlierRunMayHaveDeletedIt()
    {
        pulumi.State = Recorded.Text(17, "state");
        using var stack = await ClusterStack.OpenAsync(new(SystemClock.Instance, Clients), Settings, false, Progress, default);

        await Assert.ThrowsAsync<InputException>(() => new Teardown(stack, ["es-z9-data"], Progress).PlanAsync(default));
        Assert.Empty((await new Teardown(stack, ["es-z9-data"], Progress) { AreNamesChecked = true }.PlanAsync(default)).Deleted);
        Assert.Empty((await new Teardown(stack, ["key", "github-provider"], Progress).PlanAsync(default)).Deleted);
    }

    [Fact]
    public async Task Destroy_WithNothingLeftToDo_WritesNoState()
    {
        pulumi.State = Recorded.Text(17, "state");

        Assert.Equal(StageResult.Unchanged, (await DestroyAsync()).Result);
        Assert.False(pulumi.Called("stack import") || pulumi.Called("destroy"));
        Assert.Contains("\"stack\":\"prod\"", WrittenStackRecords[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bucket_ThatIsNamed_IsListedBeforeTheNodesStopAndEmptiedAfterwards()
    {
        const string version = "<ListVersionsResult><Version><Key>index-0</Key><VersionId>1</VersionId></Version></ListVersionsResult>";
        pulumi.State = Recorded.Text(19, "state");
        var steps = new List<string>();
        RespondToHttp = request =>
        {
            steps.Add(request.Split(' ')[0]);
            if (steps[^1] == "POST") return "<DeleteResult/>";

            return steps.Contains("POST") ? "<ListVersionsResult/>" : version;
        };
        using var stack = await ClusterStack.OpenAsync(new(SystemClock.Instance, Clients), Settings, true, Progress, default);
        var teardown = new Teardown(stack, ["snapshot-bucket"], Progress);

        await teardown.RunAsync(await teardown.PlanAsync(default), () => NoteAsync("stop"), () => NoteAsync("delete"), default);

        Assert.Equal(["GET", "stop", "GET", "POST", "GET", "delete"], steps);

        Task NoteAsync(string step)
        {
            steps.Add(step);
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Bucket_LeftOpen_IsMadePrivateAndReservesTheClusterNameUntilDeleted()
    {
        pulumi.State = Recorded.Text(19, "state");
        var requests = new List<string>();
        RespondToHttp = request =>
        {
            requests.Add(request);
            return "<ListVersionsResult/>";
        };

        Assert.Equal(StageResult.Changed, (await DestroyAsync()).Result);
        Assert.True(pulumi.Called("stack import"), "the bucket was not protected again");
        Assert.Equal(["GET", "PUT"], requests.Select(request => request.Split(' ')[0]));
        Assert.All(requests, request => Assert.Contains(Recorded.Cluster, request, StringComparison.Ordinal));

        await DestroyAsync("snapshot-bucket");
        Assert.DoesNotContain("prod", WrittenStackRecords[^1], StringComparison.Ordinal);
    }
}
