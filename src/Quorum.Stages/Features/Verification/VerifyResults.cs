using Quorum.Base.Running;

namespace Quorum.Features.Verification;

/// <summary>What the command Verify has found.</summary>
internal sealed class VerifyResults
{
    public VerifyResult? Checks { get; set; }
}

internal static class VerifyResultsExtensions
{
    extension(RunResults results)
    {
        public VerifyResults Verify => results.Section<VerifyResults>();
    }
}
