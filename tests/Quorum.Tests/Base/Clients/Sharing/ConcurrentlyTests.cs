using Quorum.Base.Clients.Sharing;

namespace Quorum.Tests.Base.Clients.Sharing;

public sealed class ConcurrentlyTests
{
    /// <summary>The user must get the same error whichever response arrives first, and no request may outlive its command.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Both_FailingInAnyOrder_WaitsForTheOtherAndThrowsTheFirstRequestsFailure(int earlier)
    {
        TaskCompletionSource<int>[] requests = [new(), new()];
        requests[earlier].SetException(new IOException($"request {earlier}"));

        var both = Concurrently.BothAsync(requests[0].Task, requests[1].Task);
        Assert.False(both.IsCompleted);
        requests[1 - earlier].SetException(new IOException($"request {1 - earlier}"));

        Assert.Equal("request 0", (await Assert.ThrowsAsync<IOException>(() => both)).Message);
    }
}
