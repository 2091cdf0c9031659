using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Quorum.LocalCloud.Foundation;

/// <summary>
/// Refuses what a web page in this machine's browser sends. A page may post to any port of loopback, and with a DNS name of its own that
/// resolves to loopback it could read the answers too.
/// </summary>
internal static class BrowserGuard
{
    /// <summary>Nobody can register a name below it on the internet. The slots' private names end in it.</summary>
    private const string PrivateNames = ".internal";

    /// <summary>Call it before anything that answers.</summary>
    public static void RefuseWebPages(this IApplicationBuilder app) => app.Use(async (context, next) =>
    {
        if (Refusal(context.Request) is { } reason)
            await HostJson.WriteAsync(context, new { message = reason }, StatusCodes.Status403Forbidden);
        else await next(context);
    });

    /// <summary>Null when the request may pass.</summary>
    private static string? Refusal(HttpRequest request)
    {
        if (!IsOfThisMachine(request.Host.Host))
            return $"The embedded AWS accepts only local host names such as localhost, but this request is for '{request.Host.Host}'.";
        var foreign = request.Headers.Origin.Any(origin => origin != $"{request.Scheme}://{request.Host}")
            || request.Headers["Sec-Fetch-Site"].Any(site => site is not ("none" or "same-origin"));
        return foreign ? "The embedded AWS does not accept requests from web pages." : null;
    }

    private static bool IsOfThisMachine(string name) =>
        name.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || name.EndsWith(PrivateNames, StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(name, out var address) && IPAddress.IsLoopback(address));
}
