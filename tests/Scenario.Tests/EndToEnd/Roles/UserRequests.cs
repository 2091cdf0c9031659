using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Logins;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Roles;

internal sealed record UserResponse(HttpStatusCode Status, string Body)
{
    public bool IsSuccess => (int)Status is >= 200 and < 300;

    public override string ToString() => $"{(int)Status} {Body[..Math.Min(Body.Length, 300)]}";
}

/// <summary>Sends requests to a real node as any user. When disposed, it deletes what the test created.</summary>
internal sealed class UserRequests(Lab lab, ProvisionedCluster cluster, HttpClient http) : IAsyncDisposable
{
    public const string Superuser = LoginReader.Superuser;

    private readonly List<string> _accounts = [];

    /// <summary>The API paths of resources to delete after the test, if they exist.</summary>
    public List<string> CleanupPaths { get; } = [];

    public static async Task<UserRequests> OpenAsync(Lab lab)
    {
        Assert.SkipUnless(lab.IsReal, "only a real node can say what a role allows");

        var context = new StageContext(lab.Settings, lab.Clock);
        return new(lab, await context.FindClusterAsync(lab.Cancellation), await lab.HttpAsync());
    }

    public async Task<string> UserAsync(ClusterUse use) => (await cluster.LoginAsync(use, lab.Cancellation))!.User;

    /// <summary>Creates the account in the same way as Quorum's commands do.</summary>
    /// <returns>The account's Elasticsearch user name.</returns>
    public async Task<string> UserAsync(Account account)
    {
        var accounts = await AccountsAsync();
        _accounts.Add(account.Name);
        await accounts.EnsureAsync(account, lab.Cancellation);
        return $"{account.Name}-a";
    }

    /// <param name="request">The method, the path and any JSON body, with a space between them.</param>
    public async Task<UserResponse> SendAsync(string user, string request)
    {
        var parts = request.Split(' ', 3);
        using var message = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]);
        if (parts.Length == 3) message.Content = new StringContent(parts[2], Encoding.UTF8, "application/json");
        if (user != Superuser) message.Headers.Add("es-security-runas-user", user);

        using var response = await http.SendAsync(message, lab.Cancellation);
        return new(response.StatusCode, await response.Content.ReadAsStringAsync(lab.Cancellation));
    }

    /// <inheritdoc cref="SendAsync"/>
    public async Task<JsonNode> MustSendAsync(string user, string request)
    {
        var answer = await SendAsync(user, request);
        Require(answer.IsSuccess, $"{user}: {request.Split(' ')[1]} got {answer}");
        return JsonNode.Parse(answer.Body)!;
    }

    public async Task RequireAllowedAsync(string user, IEnumerable<string> requests)
    {
        foreach (var request in requests)
        {
            var answer = await SendAsync(user, request);
            Require(answer.IsSuccess && !answer.Body.Contains("security_exception"), $"{user}: {request} got {answer}");
        }
    }

    /// <summary>Checks that every request is denied. A failure lists all requests that were not denied, not only the first.</summary>
    public async Task RequireRefusedAsync(IEnumerable<string> users, IReadOnlyList<string> requests)
    {
        var notRefused = new List<string>();
        foreach (var user in users)
        {
            foreach (var request in requests)
            {
                var answer = await SendAsync(user, request);
                if (answer.Status != HttpStatusCode.Forbidden) notRefused.Add($"{user}: {request} got {answer}");
            }
        }
        Require(notRefused.Count == 0, string.Join('\n', notRefused));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var path in CleanupPaths) await SendAsync(Superuser, $"DELETE {path}");

        var accounts = await AccountsAsync();
        foreach (var account in _accounts.Distinct()) await accounts.RemoveAsync(account, lab.Cancellation);

        http.Dispose();
        cluster.Context.Dispose();
    }

    private async Task<ClusterAccounts> AccountsAsync() =>
        new(cluster.Secrets.Store, cluster.Secrets.Names, await cluster.ClientAsync(ClusterUse.Admin, lab.Cancellation));
}
