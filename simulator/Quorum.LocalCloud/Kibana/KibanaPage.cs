using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Kibana;

/// <summary>Serves a simulated Kibana's status API, and a page where a user can log in and see the documents they may read.</summary>
internal sealed class KibanaPage(KibanaNodes client)
{
    private const string LoginForm = """
        <form method="post">
        <p><label>Username <input name="username" autofocus></label></p>
        <p><label>Password <input name="password" type="password"></label></p>
        <p><button>Log in</button></p>
        </form>
        """;

    private static readonly string[] DiscoverPrivileges = ["*", "all", "read", "feature_discover.read", "feature_discover.all"];

    public async Task ServeAsync(HttpContext context)
    {
        var (request, cancellation) = (context.Request, context.RequestAborted);
        if (request.Path == "/api/status")
        {
            var isUp = await client.FindProblemAsync(cancellation) is null;
            var status = new { status = new { overall = new { level = isUp ? "available" : "unavailable" } } };
            await HostJson.WriteAsync(context, status, isUp ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable);
            return;
        }
        var (code, content) = !client.HasSecurity ? await DiscoverAsync(login: null, cancellation)
            : request.HasFormContentType ? await LogInAsync(await request.ReadFormAsync(cancellation), cancellation)
            : (HttpStatusCode.OK, LoginForm);
        (context.Response.StatusCode, context.Response.ContentType) = ((int)code, "text/html; charset=utf-8");
        await context.Response.WriteAsync(Page(content), cancellation);
    }

    private string Page(string content) => $$"""
        <!doctype html>
        <html lang="en">
        <title>Simulated Kibana</title>
        <style>
        body { font: 16px/1.5 system-ui; max-width: 44em; margin: 3em auto }
        td, th { padding-right: 1.5em; text-align: left }
        </style>
        <h1>Kibana {{client.Version}} is simulated</h1>
        <p>This page only tests your login and permissions. The real Kibana runs on AWS. To run it locally, use containers for the nodes,
        run <code>docker pull docker.elastic.co/kibana/kibana:{{client.Version}}</code>, and then run Deploy again.</p>
        {{content}}
        """;

    private async Task<(HttpStatusCode, string)> LogInAsync(IFormCollection form, CancellationToken cancellation)
    {
        var credentials = Encoding.UTF8.GetBytes($"{form["username"]}:{form["password"]}");
        var login = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(credentials));
        var (status, permissions) = await client.SendAsync(HttpMethod.Get, "/_security/user/_privileges", login, cancellation);
        if (status != HttpStatusCode.OK) return (status, $"<p>The login failed: {Encode(KibanaNodes.Reason(permissions))}</p>{LoginForm}");
        var granted = permissions["applications"]!.AsArray().Where(each => $"{each!["application"]}" is "*" or "kibana-.kibana")
            .SelectMany(each => each!["privileges"]!.AsArray().GetValues<string>());
        return granted.Intersect(DiscoverPrivileges).Any()
            ? await DiscoverAsync(login, cancellation)
            : (HttpStatusCode.Forbidden,
                $"<p>User {Encode(form["username"]!)} may not use Discover. Log in as a Reader instead.</p>{LoginForm}");
    }

    private async Task<(HttpStatusCode, string)> DiscoverAsync(AuthenticationHeaderValue? login, CancellationToken cancellation)
    {
        var (status, result) = await client.SendAsync(HttpMethod.Get, "/_search", login, cancellation);
        if (status != HttpStatusCode.OK) return (status, $"<p>The search failed: {Encode(KibanaNodes.Reason(result))}</p>");
        var rows = result["hits"]!["hits"]!.AsArray().Select(hit => Row(hit!["_index"], hit["_id"], hit["_source"]?.ToJsonString()));
        return (status, $"""
            <h2>Discover</h2>
            <p>Documents that you may read: {result["hits"]!["total"]!["value"]}</p>
            <table><tr><th>index<th>id<th>document{string.Concat(rows)}</table>
            """);
    }

    private static string Row(params JsonNode?[] cells) => $"<tr>{string.Concat(cells.Select(cell => $"<td>{Encode($"{cell}")}"))}";

    private static string Encode(string text) => WebUtility.HtmlEncode(text);
}
