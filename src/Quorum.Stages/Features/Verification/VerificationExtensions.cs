using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Verification;

/// <summary>Provides the account check and the Elasticsearch version check to a run.</summary>
internal static class VerificationExtensions
{
    extension(StageContext context)
    {
        public UpgradeCheck VersionCheck => context.GetOrCreate(() => new UpgradeCheck(context));

        /// <summary>Checks which account the credentials belong to. The result is cached for the run.</summary>
        /// <returns>A name and value to show in the stage's result.</returns>
        /// <exception cref="StageException">The credentials do not belong to the account that the settings specify.</exception>
        public async Task<KeyValuePair<string, string>> CheckAccountAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
        {
            var account = context.GetOrCreate(() => new CheckedAccount());
            if (account.Fact is { } known) return known;

            var caller = await VerifyReader.ReadCallerAsync(context.Aws, context.Settings, cancellation);
            var skipped = RollPolicies.For(context.Settings).SkipRules;
            var result = Preflight.Run(caller, Preflight.BeforeTheFirstChange, skipped);
            result.Checks.ReportTo(progress);
            if (result.Refusal is { } refusal) throw refusal.ToException();

            if (context.Settings.Cloud == CloudKind.Aws) context.Deployed.CallerArn = caller.CallerArn;
            account.Fact = result.Note;
            return result.Note;
        }

        /// <summary>
        /// Checks that the credentials belong to the profile's AWS account. Skips the check for the embedded AWS, which has only one
        /// account and may not be running during a dry run.
        /// </summary>
        public async Task CheckAccountOnAwsAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
        {
            if (context.Settings.Cloud == CloudKind.Aws) await context.CheckAccountAsync(progress, cancellation);
        }
    }

    private sealed class CheckedAccount
    {
        public KeyValuePair<string, string>? Fact { get; set; }
    }
}
