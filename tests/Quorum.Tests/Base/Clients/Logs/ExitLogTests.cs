using Amazon.CloudWatchLogs;
using Amazon.CloudWatchLogs.Model;
using CsCheck;
using Quorum.Base.Clients.Logs;
using Quorum.Base.Cluster.Slots;
using Quorum.Rollout.Observing;
using Quorum.Tests.Base.Clients.Access;

namespace Quorum.Tests.Base.Clients.Logs;

public sealed class ExitLogTests
{
    private static readonly string[] Pieces =
        ["{\"message\":", "}", "\"message\":", "\"ERROR\"", ",", "[]", "\"\\ud800\"", "Caused by: ", new('x', 500)];

    [Theory]
    [InlineData("[ERROR] uncaught exception|Exception: unknown|Caused by: java.lang.X: unknown role [transform]|\tat x",
        "java.lang.X: unknown role [transform]")]
    [InlineData("quorum-entrypoint: starting|quorum-entrypoint: the volume belongs to es-b1",
        "quorum-entrypoint: the volume belongs to es-b1")]
    [InlineData("""Caused by: old|{"message":"fatal exception while booting","error.stack_trace":"a.BException: setting [x]\n\tat y"}""",
        "a.BException: setting [x]")]
    [InlineData("""{"level": "ERROR",|"Caused by: a.BException: setting [x]",|"at y"] }""", "a.BException: setting [x]")]
    [InlineData("quorum-entrypoint: starting|bootstrap check failure [1] of [1]: too low|ERROR: Elasticsearch died",
        "bootstrap check failure [1] of [1]: too low")]
    [InlineData("quorum-entrypoint: starting|ERROR: Elasticsearch exited unexpectedly", null)]
    [InlineData("Caused by: a.BException: old|Terminating due to java.lang.OutOfMemoryError: Java heap space|ERROR: Elasticsearch exited",
        "Terminating due to java.lang.OutOfMemoryError: Java heap space")]
    [InlineData("JVM arguments [-XX:+ExitOnOutOfMemoryError]|a.BException: setting [x]", "a.BException: setting [x]")]
    [InlineData("Caused by: a.BException: old|fatal error in thread [main], exiting|java.io.IOError: disk", "java.io.IOError: disk")]
    [InlineData("started|stopped", null)]
    public void Cause_OfAFailedStart_IsItsMostTellingLine(string log, string? cause) =>
        Assert.Equal(cause, ExitLog.Cause(log.Split('|')));

    [Fact]
    public void Cause_OfAnyLog_IsShort() =>
        Gen.Int[0, Pieces.Length - 1].Select(index => Pieces[index]).Array[0, 9]
            .Select(parts => string.Concat(parts)).Array[0, 4]
            .Seeded().Sample(log => ExitLog.Cause(log) is null or { Length: <= 400 }, iter: 500, threads: 1);

    [Theory]
    [InlineData(2, "ERROR why")]
    [InlineData(int.MaxValue, "exited")]
    public async Task Explain_LogArrivesLateOrNever_WaitsAMomentAndDoesNotFail(int failedReads, string reason)
    {
        var clock = new ManualClock();
        var logs = Scripted.Client<IAmazonCloudWatchLogs>(request => failedReads-- > 0
            ? throw new ResourceNotFoundException("no such stream")
            : ((GetLogEventsRequest)request).NextToken switch
            {
                null => new GetLogEventsResponse { NextBackwardToken = "1" },
                "1" => new GetLogEventsResponse { NextBackwardToken = "2", Events = [new() { Message = "ERROR why" }] },
                var sameToken => new GetLogEventsResponse { NextBackwardToken = sameToken },
            });
        var view = new SlotService { LastFailure = new("task/q/1", "f:1", 1, clock.Now, null, "exited") };

        view = await new FailedStarts(null!, new(logs, "group", clock), clock).ExplainAsync(new() { ServiceName = "es-a1" }, view, default);

        Assert.Equal(reason, view.LastFailure!.Reason);
    }
}
