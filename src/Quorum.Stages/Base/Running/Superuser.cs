using Quorum.Foundation;

namespace Quorum.Base.Running;

/// <summary>Builds the <c>Curl</c> commands that error messages suggest when a fix needs the superuser <c>elastic</c>.</summary>
internal static class Superuser
{
    /// <summary>
    /// Returns a Curl command that runs as <c>elastic</c>. Curl refuses to send it until <c>--confirm</c> is added.
    /// </summary>
    public static Advice Curl(string method, string path) =>
        Advice.To("Curl", path).With("--curl-method", method).With("--curl-as", "elastic");

    /// <summary>Returns the command that resets a cluster setting to its default, whether it is persistent or transient.</summary>
    public static Advice ResetSetting(string setting) => Curl("PUT", "/_cluster/settings")
        .With("--curl-body", $$$"""{"persistent":{"{{{setting}}}":null},"transient":{"{{{setting}}}":null}}""");
}
