using Quorum.Foundation;
using Quorum.Hosting.Runner;

namespace Quorum.Tests.Hosting.Runner;

public sealed class UnknownOutcomeTests
{
    [Fact]
    public void FailedRun_HasChangedNothing_OnlyIfItStoppedDeliberately()
    {
        var recorder = new WorkRecorder([]);

        Assert.True(recorder.HasChangedNothing(new StageException("refused", "repeat")));
        Assert.False(recorder.HasChangedNothing(new InvalidOperationException("a bug")));
        Assert.False(recorder.HasChangedNothing(new StageException("no response", "repeat", new HttpRequestException())));
    }
}
