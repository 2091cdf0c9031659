using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Running;

/// <summary>Builds the <c>Curl</c> commands that error messages suggest when a fix needs the superuser <c>elastic</c>.</summary>
internal static class Superuser
{
    /// <summary>
    /// Returns a Curl command that runs as <c>elastic</c>. Curl refuses to send it until <c>--confirm</c> is added.
    /// </summary>
    public static Advice Curl(string method, string path) =>
        Advice.To("Curl", path).With("--curl-method", method).With("--curl-as", "elastic");

    /// <summary>Returns the command that ends the effect of a cluster setting's value, wherever it was set.</summary>
    public static Advice ResetSetting(SettingValue setting, string normalValue) =>
        Curl("PUT", "/_cluster/settings").With("--curl-body", setting.ResetBody(normalValue));
}
