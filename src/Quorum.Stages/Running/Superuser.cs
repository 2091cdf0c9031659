using Quorum.Foundation;

namespace Quorum.Running;

/// <summary>Suggests requests that only the user <c>elastic</c> may send.</summary>
internal static class Superuser
{
    /// <summary>
    /// Returns a Curl command that runs as <c>elastic</c>. It prompts for confirmation unless the caller adds <c>--confirm</c>.
    /// </summary>
    public static Advice Curl(string method, string path) =>
        Advice.To("Curl", path).With("--curl-method", method).With("--curl-as", "elastic");
}
