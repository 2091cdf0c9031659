using System.Text.Json.Nodes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Scenarios.Base.Running;

/// <summary>The cluster's lock works between machines whose clocks differ. Each skew is in seconds ahead of AWS's clock.</summary>
public sealed class SkewedClockTests : LabScenario
{
    /// <summary>AWS reports its time only to the second, and the waiting run polls.</summary>
    private static readonly TimeSpan Accuracy = TimeSpan.FromSeconds(3);

    public static TheoryData<int, int> Skews => new() { { 0, 100 }, { 0, -100 }, { -240, 0 }, { 240, 0 }, { 120, -120 }, { -120, 120 } };

    private TimeSpan Expiry => RollPolicies.For(Lab.Settings).Lock.Expiry;

    [Theory]
    [MemberData(nameof(Skews))]
    public async Task Lock_OfALiveRun_IsNeverTaken(int holderSkew, int otherSkew)
    {
        using var holder = ContextAt(holderSkew);
        using var other = ContextAt(otherSkew);
        await using var hold = await holder.Lock.HoldAsync(Lab.Cancellation);

        await Assert.ThrowsAsync<RollLockedException>(() => other.Lock.HoldAsync(Lab.Cancellation));

        Assert.NotNull(await other.Store.HolderAsync(other.Clock.Now, Lab.Cancellation));
        Assert.Null(holder.Lock.LostTo);
    }

    [Theory]
    [MemberData(nameof(Skews))]
    public async Task Lock_OfADeadRun_IsTakenWhenItExpires(int holderSkew, int otherSkew)
    {
        using var dead = ContextAt(holderSkew);
        using var other = ContextAt(otherSkew);
        await dead.Store.AcquireAsync(new("dead", "token"), dead.Clock.Now, Expiry, Lab.Cancellation);
        var diedAt = Lab.Clock.Now;

        await using var hold = await other.Lock.HoldAsync(Lab.Cancellation);

        Assert.InRange(Lab.Clock.Now - diedAt, Expiry - Accuracy, Expiry + Accuracy);
    }

    /// <summary>An older release compares the stored heartbeat with its own clock.</summary>
    [Theory]
    [InlineData(-240)]
    [InlineData(240)]
    public async Task Heartbeats_OfARoll_AreStoredInAwsTime(int skew)
    {
        using var observer = ContextAt(0);
        var ages = new List<TimeSpan>();
        var roll = Lab.RunAsync(["Restart", "--slot-to-restart", "es-a1"], new() { Clock = ClockAt(skew) });

        while (!roll.IsCompleted)
        {
            await observer.Clock.Delay(TimeSpan.FromSeconds(1), Lab.Cancellation);
            var stored = await observer.Aws.Ssm.GetParameterAsync(new() { Name = $"{Lab.Settings.ParameterPath}/roll/lock" });
            var record = JsonNode.Parse(stored.Parameter.Value, new() { PropertyNameCaseInsensitive = true })!;
            if ($"{record["token"]}" != "") ages.Add(Lab.Clock.Now - (DateTimeOffset)record["heartbeat"]!);
        }

        Assert.True((await roll).Succeeded, Lab.Transcript);
        Assert.NotEmpty(ages);
        Assert.All(ages, age => Assert.InRange(age, -Accuracy, Expiry / 2));
    }

    [Theory]
    [InlineData(6, 0, true)]
    [InlineData(240, 0, true)]
    [InlineData(-240, 10, false)]
    public async Task Run_AfterAnother_WaitsForSsmOnlyIfThatHasJustEnded(int skew, int secondsLater, bool waits)
    {
        using var earlier = ContextAt(0);
        var earlierHold = await earlier.Lock.HoldAsync(Lab.Cancellation);
        await earlierHold.DisposeAsync();
        await Lab.Clock.Delay(TimeSpan.FromSeconds(secondsLater), Lab.Cancellation);
        var messages = new List<string>();

        // The settings name real AWS, but the clients are those of the embedded AWS.
        using var local = ContextAt(skew);
        var awsSettings = Lab.Settings with { Cloud = CloudKind.Aws };
        using var onAws = new StageContext(awsSettings, ClockAt(skew)) { Aws = local.Aws, Say = messages.Add };
        await using var hold = await onAws.Lock.HoldAsync(Lab.Cancellation);

        Assert.Equal(waits, messages.Exists(message => message.Contains("so that SSM shows its last changes")));
    }

    private SkewedClock ClockAt(int skew) => new(Lab.Clock, TimeSpan.FromSeconds(skew));

    private StageContext ContextAt(int skew) => new(Lab.Settings, ClockAt(skew)) { Say = _ => { } };

    private sealed class SkewedClock(IClock clock, TimeSpan skew) : IClock, IHasTimers
    {
        public DateTimeOffset Now => clock.Now + skew;

        public TimeProvider Timers => clock.Timers();

        public Task Delay(TimeSpan time, CancellationToken cancellation) => clock.Delay(time, cancellation);
    }
}
