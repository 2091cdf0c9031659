using System.Globalization;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.Runtime.Internal.Transform;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws;

/// <summary>A client whose responses teach an <see cref="AwsTime"/>.</summary>
internal interface IHasAwsTime
{
    AwsTime Time { get; }
}

/// <summary>Tells the time on AWS's clock, which it learns from the <c>Date</c> header of AWS's responses.</summary>
internal sealed class AwsTime(IClock clock)
{
    /// <summary>AWS refuses a signature whose time is further off than this.</summary>
    private static readonly TimeSpan MaxOffset = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan HeaderResolution = TimeSpan.FromSeconds(1);

    private long _offsetTicks;

    /// <summary>How far AWS's clock is ahead of this machine's. It stays zero while the two agree to within a second.</summary>
    public TimeSpan Offset => new(Volatile.Read(ref _offsetTicks));

    public DateTimeOffset Now => clock.Now + Offset;

    /// <summary>Call this after a first response from AWS.</summary>
    /// <exception cref="StageException">
    /// This machine's clock is too far off for Pulumi, new certificates and expiring credentials.
    /// </exception>
    public void RequireCorrectLocalClock()
    {
        if (Offset.Duration() <= MaxOffset) return;

        var direction = Offset > TimeSpan.Zero ? "behind" : "ahead of";
        throw new StageException(
            $"This machine's clock is {Words.RoundedDuration(Offset.Duration())} {direction} AWS's, "
                + $"which shows {Durations.Clock(Now)} UTC. AWS would refuse calls in the middle of the change.",
            $"set the clock; WSL and virtual machines can fall behind while the computer sleeps. Then run {Advice.Rerun}");
    }

    /// <summary>Makes a client report the time of each of its responses.</summary>
    public void LearnFrom(RuntimePipeline pipeline) => pipeline.AddHandlerAfter<Unmarshaller>(new Observer(this, clock));

    private void Observe(IWebResponseData? response, DateTimeOffset sentAt)
    {
        if (!DateTimeOffset.TryParse(response?.GetHeaderValue("Date"), CultureInfo.InvariantCulture, out var date)) return;

        // AWS wrote the header at some time between the request and the response, so one response only narrows the offset down.
        var (least, most) = (date - clock.Now, date + HeaderResolution - sentAt);

        // Prefer the least offset. It makes others' heartbeats look younger, so an error never lets this run take a live lock.
        if (Offset < least || Offset > most) Volatile.Write(ref _offsetTicks, least.Ticks);
    }

    private sealed class Observer(AwsTime time, IClock clock) : PipelineHandler
    {
        public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
        {
            var sentAt = clock.Now;
            try
            {
                var result = await base.InvokeAsync<T>(executionContext);
                time.Observe(executionContext.ResponseContext.HttpResponse, sentAt);
                return result;
            }
            catch (HttpErrorResponseException refusal)
            {
                time.Observe(refusal.Response, sentAt);
                throw;
            }
        }
    }
}
