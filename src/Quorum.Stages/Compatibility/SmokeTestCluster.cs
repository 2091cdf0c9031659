using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Running;
using Quorum.Smoke;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>SmokeTestCluster</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SmokeTestCluster(
    StageContext context, ProvisionedCluster cluster, string? digest = null, SmokeResult? since = null)
{
    public static StageOutcome Preview() => SmokeTestClusterCommand.Preview;

    public Task<StageRun<SmokeResult>> RunAsync(
        IProgress<StageProgress> progress, CancellationToken cancellation, bool writeProbe = true) =>
        new SingleRun(context, cluster) { Display = new(progress) }
            .RunAsync(new CallerDefinedTest(digest, since, writeProbe), results => results.Of<SmokeResult>(), cancellation);

    /// <summary>
    /// A variant of the smoke test whose expected values come from the caller. It takes no lock, so it can run during a roll.
    /// </summary>
    private sealed record CallerDefinedTest(string? Digest, SmokeResult? Result, bool WriteProbe)
        : SmokeCommand("", null, WriteProbe)
    {
        public override string Name => nameof(SmokeTestCluster);

        public override Effect Effect => Effect.Reads;

        protected override bool TestsTheCheckout => true;

        protected override string? ExpectedDigest(CommandRun run) => Digest;

        protected override SmokeResult? EarlierResult() => Result;
    }
}
