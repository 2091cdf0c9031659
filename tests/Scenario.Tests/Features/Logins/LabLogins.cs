using System.Text;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;

namespace Quorum.Scenarios.Features.Logins;

/// <summary>Helpers that change and use a cluster's logins. A credential is represented by its Authorization header.</summary>
internal sealed class LabLogins(Lab lab, HttpClient http) : IDisposable
{
    private readonly AwsClients _aws = new(lab.Settings, lab.Clock);

    public SecretStore Store => new(_aws.Ssm, new Redaction());

    public SecretNames Names { get; } = new(lab.Settings.ParameterPath, lab.Settings.ClusterName);

    /// <summary>Creates an instance that trusts the cluster's current CAs.</summary>
    public static async Task<LabLogins> CreateAsync(Lab lab)
    {
        using var labClient = await lab.HttpAsync();
        var superuser = await lab.LoginAsync(ClusterUse.Admin);
        var network = EmbeddedNetwork.Of(lab.Settings)!;
        var handler = DirectAccess.Create(network.ConnectAsync, superuser!.CaPem, credentials: null, new Redaction(), connectsAnew: false);
        return new(lab, new HttpClient(handler) { BaseAddress = labClient.BaseAddress });
    }

    public Task<StageOutcome> RunAsync(params string[] command) => lab.OutcomeOfAsync(command);

    /// <param name="text">Null deletes the file.</param>
    public void Declare(string file, string? text)
    {
        var path = lab.PathOf($"cluster/{file}");
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (text is null) File.Delete(path);
        else File.WriteAllText(path, text);
    }

    /// <summary>Applies the files in <c>cluster/</c>, as Deploy does after the roll.</summary>
    public Task<StageOutcome> ApplyDeclarationsAsync(string access = "direct", string[]? allow = null) => lab.OnClusterAsync(
        (context, cluster) => new ClusterDeclarations(context)
            .ApplyAsync(cluster, StageOutcome.Unchanged("RollService", "rolled"), Lab.SilentProgress, default),
        lab.Settings with { Access = access, Provision = lab.Settings.Provision with { Allow = allow ?? [] } });

    /// <returns>The snapshot's name.</returns>
    public async Task<string> SnapshotAsync()
    {
        var outcome = await lab.OutcomeOfAsync("Snapshot");
        return outcome.Facts.Single(fact => fact.Key == "Snapshot").Value;
    }

    /// <returns>The Authorization header, or null if SSM has no password for the login.</returns>
    public async Task<string?> BasicAuthAsync(string account)
    {
        var login = await Store.ReadAsync(Names.Login(account), default);
        return login is null ? null : $"Basic {Base64(login)}";
    }

    /// <returns>The Authorization header, or null if SSM has no API key for the login.</returns>
    public async Task<string?> KeyAsync(string account)
    {
        var key = await Store.ReadAsync(Names.ApiKey(account), default);
        var pair = await Store.ReadAsync(Names.ApiKeyPair(account), default);

        Assert.Equal(key, pair is null ? null : Base64(pair));
        return key is null ? null : $"ApiKey {key}";
    }

    /// <summary>Creates an API key directly in Elasticsearch, without Quorum.</summary>
    public async Task<string> CreateKeyAsync(string ownerCredential, string name)
    {
        using var answer = await SendAsync(ownerCredential, "POST /_security/api_key", new { name });
        var key = await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonObject>();
        return $"ApiKey {key!["encoded"]}";
    }

    public async Task<string> SuperuserAuthAsync() => $"Basic {Base64($"elastic:{await Store.ReadAsync(Names.ElasticPassword, default)}")}";

    /// <param name="request">Method and path.</param>
    public async Task<int> StatusAsync(string? credential, string request = "GET /_security/_authenticate", object? body = null)
    {
        using var answer = await SendAsync(credential!, request, body);
        return (int)answer.StatusCode;
    }

    public static string Warnings(StageOutcome outcome) =>
        string.Join('\n', outcome.Facts.Where(fact => fact.Key == StageOutcome.Warning).Select(fact => fact.Value));

    public void Dispose()
    {
        http.Dispose();
        _aws.Dispose();
    }

    private async Task<HttpResponseMessage> SendAsync(string credential, string request, object? body)
    {
        Assert.NotNull(credential);
        using var message = new HttpRequestMessage(new(request.Split(' ')[0]), request.Split(' ')[1]);
        message.Headers.TryAddWithoutValidation("Authorization", credential);
        if (body is not null) message.Content = JsonContent.Create(body);
        return await http.SendAsync(message);
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
