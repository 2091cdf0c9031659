using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Certificates;

public sealed class TrustedCaRoomTests
{
    [Fact]
    public async Task HttpsCa_ThatLeavesNoRoomForARotation_IsRefusedAndNothingIsWritten()
    {
        const string source = "/quorum/q/https";
        var (client, ssm) = InMemorySsm.Make();
        var store = new SecretStore(client, new Redaction());
        var pems = new TeamCa().Issue(["*.q.internal", Sample.Infra.LoadBalancerDnsName!, "127.70.1.11"]);
        await store.WriteSecretAsync(source, string.Join('\n', pems), overwrite: false, default);
        await store.WriteAsync(Sample.Names.TlsState, new TlsState(1, 1, null).ToText(), overwrite: false, default);
        await store.WriteAsync(Sample.Names.TrustedCas, new string('A', 4000), overwrite: false, default);
        var puts = ssm.Puts;
        var choice = new HttpsChoice(store, Sample.Names, Sample.Infra, SystemClock.Instance);

        var refusal = await Assert.ThrowsAsync<StageException>(() => choice.ApplyAsync(source, clientsRestarted: false, default));

        Assert.Contains("has no room for another CA", refusal.Message);
        Assert.Equal(puts, ssm.Puts);
    }
}
