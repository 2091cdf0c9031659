using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.Access;
using Quorum.Aws;
using Quorum.Clients.Access;
using Quorum.Foundation;
using Quorum.Secrets;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real;

/// <summary>Logins and API keys of a lab's cluster, as a team and its applications use them.</summary>
internal sealed class LoginLab(TestLab lab, CancellationToken cancellation)
{
    /// <summary>Runs the build, which must succeed.</summary>
    /// <param name="command">Its arguments, with blanks between them.</param>
    /// <returns>What it printed.</returns>
    public async Task<string> RunAsync(string command)
    {
        using var build = Programs.StartBuild(lab, command.Split(' '), []);
        var said = await Task.WhenAll(build.StandardOutput.ReadToEndAsync(cancellation), build.StandardError.ReadToEndAsync(cancellation));
        await build.WaitForExitAsync(cancellation);

        Require(build.ExitCode == 0, $"{command} failed: {string.Concat(said)}");
        return string.Concat(said);
    }

    /// <summary>Deploys with this <c>users.yml</c>; null for none.</summary>
    public async Task DeclareAsync(string? users)
    {
        var folder = Directory.CreateDirectory(Path.Combine(lab.Root, "cluster"));
        var file = Path.Combine(folder.FullName, "users.yml");
        if (users is null) File.Delete(file);
        else await File.WriteAllTextAsync(file, users, cancellation);

        await RollTests.DeployedAsync(lab, cancellation);
    }

    /// <param name="name">Below the cluster's path in SSM.</param>
    public async Task<string?> ReadAsync(string name)
    {
        using var aws = new AwsClients(lab.Settings);
        return await new SecretStore(aws.Ssm, new Redaction()).ReadAsync($"{lab.Settings.ParameterPath}/{name}", cancellation);
    }

    /// <returns>The header for the published password; null when there is none.</returns>
    public async Task<string?> PasswordOfAsync(string account)
    {
        var login = await ReadAsync($"logins/{account}");
        return login is null ? null : $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(login))}";
    }

    /// <returns>The header for the published key.</returns>
    public async Task<string> KeyOfAsync(string account) => $"ApiKey {await ReadAsync($"logins/{account}/api-key")}";

    /// <summary>Makes a key past Quorum.</summary>
    /// <param name="owner">The header of who makes it; null for <c>elastic</c>.</param>
    /// <returns>Its header.</returns>
    public async Task<string> MakeKeyAsync(string name, string? owner = null)
    {
        using var http = await ClientAsync(owner);
        using var answer = await http.PostAsJsonAsync("/_security/api_key", new { name }, cancellation);
        Require(answer.IsSuccessStatusCode, $"the key {name} was not made: {answer.StatusCode}");

        var key = await answer.Content.ReadFromJsonAsync<JsonObject>(cancellation);
        return $"ApiKey {key!["encoded"]}";
    }

    /// <param name="login">A header; null for <c>elastic</c>.</param>
    /// <param name="request">Method, path and body, with blanks between them.</param>
    public async Task<HttpStatusCode> StatusAsync(string? login, string request = "GET /_security/_authenticate")
    {
        var parts = request.Split(' ', 3);
        using var message = new HttpRequestMessage(new(parts[0]), parts[1]);
        if (parts.Length > 2) message.Content = new StringContent(parts[2], Encoding.UTF8, "application/json");

        using var http = await ClientAsync(login);
        using var answer = await http.SendAsync(message, cancellation);
        return answer.StatusCode;
    }

    /// <inheritdoc cref="StatusAsync"/>
    public async Task ExpectAsync(int status, string what, string? login, string request = "GET /_security/_authenticate")
    {
        var got = (int)await StatusAsync(login, request);
        Require(got == status, $"{what}: {got} instead of {status}");
    }

    private async Task<HttpClient> ClientAsync(string? login)
    {
        if (login is null) return await lab.HttpAsync();

        var network = EmbeddedNetwork.Of(lab.Settings)!;
        var ca = await ReadAsync("ca-certificate");
        var handler = DirectAccess.Create(network.ConnectAsync, ca, credentials: null, new Redaction(), connectsAnew: false);
        var http = new HttpClient(handler) { BaseAddress = (await lab.ClientAsync()).Nodes[^1] };
        http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", login);
        return http;
    }
}
