using System.Text;
using Quorum.Foundation;
using Quorum.Operations.Moving;

namespace Build.Tests.Secrets;

public sealed class OldClusterTests
{
    private const string Secret = "old-cluster-secret";

    [Theory]
    [InlineData(OldLogin.PasswordVariable, "Basic ZWxhc3RpYzpvbGQtY2x1c3Rlci1zZWNyZXQ=")]
    [InlineData(OldLogin.ApiKeyVariable, $"ApiKey {Secret}")]
    public async Task OldCluster_ThatRunsOpenSearch_GetsTheVariablesLoginAndIsRefused(string variable, string header)
    {
        var requests = new List<string>();
        await using var server = new LoopbackServer(async context =>
        {
            requests.Add($"{context.Request.HttpMethod} {context.Request.Headers["Authorization"]}");
            await context.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes("""{"version":{"distribution":"opensearch"}}"""));
            context.Response.Close();
        });
        var request = MoveRequest.Read("backups/prod/", null, null, null, $"http://127.0.0.1:{server.Port}", isFinalRound: false);
        using var old = new OldCluster(request.OldCluster!, name => name == variable ? Secret : null, SystemClock.Instance);

        var refused = await Assert.ThrowsAsync<MoveRefusedException>(() => old.ReadAsync(request, CancellationToken.None));

        Assert.Matches("from-opensearch", refused.Remedy.ToString());
        Assert.Equal([$"GET {header}"], requests);
        Assert.True(SecretVariables.IsSecret(variable));
    }
}
