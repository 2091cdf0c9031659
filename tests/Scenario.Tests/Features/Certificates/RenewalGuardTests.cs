using System.Net;
using System.Reflection;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.Foundation;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using static Quorum.Scenarios.Features.Certificates.ClusterCertificates;

namespace Quorum.Scenarios.Features.Certificates;

/// <summary>Tests which SSM parameters a certificate renewal changes. The scenarios are fast, because they roll no slot.</summary>
public sealed class RenewalGuardTests : LabScenario
{
    private const string NoChanges = "", CaChanged = "CA", NodesChanged = "nodes";

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public async Task Certificates_AsTheyAge_AreSignedAgainForARollOrWhenDue()
    {
        Assert.Equal(NoChanges, await ChangedCertificatesAsync(ReissueAsync));

        await Lab.AdvanceTimeAsync(40 * Day);
        Assert.Equal(NoChanges, await ChangedCertificatesAsync(RenewDueAsync));
        Assert.Equal(NodesChanged, await ChangedCertificatesAsync(renewal => renewal.RenewEarlyAsync(Lab.Cancellation)));

        await Lab.AdvanceTimeAsync(210 * Day);
        Assert.Equal(NodesChanged, await ChangedCertificatesAsync(RenewDueAsync));
    }

    [Fact]
    public async Task Ca_InItsLastThird_IsExtendedAndItsPreviousExpiryIsKeptUntilTheClientsHaveRestarted()
    {
        await AgeCaAsync();
        var expiresAt = (await ReadDatesAsync()).Ca.Ends;

        Assert.Equal(CaChanged, await ChangedCertificatesAsync(RenewDueAsync));
        Assert.Equal(NoChanges, await ChangedCertificatesAsync(RenewDueAsync));
        Assert.Equal(expiresAt, (await ReadDatesAsync()).State.FormerCaEnds);

        await ChangedCertificatesAsync(renewal => renewal.RenewWhatIsDueAsync(clientsRestarted: true, Lab.Cancellation));
        Assert.Null((await ReadDatesAsync()).State.FormerCaEnds);

        await AgeCaAsync();
        Assert.Equal($"{CaChanged} {NodesChanged}", await ChangedCertificatesAsync(ReissueAsync));
    }

    /// <summary>
    /// Checks that the CA is replaced only as a last resort, because a new CA locks out each client until the client restarts.
    /// </summary>
    [Fact]
    public async Task Ca_WithoutItsKey_IsReplacedOnlyOnceTheNodesCertificatesHaveExpired()
    {
        await DeleteAsync(names => [names.CurrentCa]);
        Assert.False((await Lab.OnClusterAsync(cluster => RenewDueAsync(cluster.Renewal(Lab.SilentProgress)))).LacksCaKey);

        await Lab.AdvanceTimeAsync(300 * Day);
        Assert.True((await Lab.OnClusterAsync(cluster => RenewDueAsync(cluster.Renewal(Lab.SilentProgress)))).LacksCaKey);
        Assert.Equal(NoChanges, await ChangedCertificatesAsync(ReissueAsync));

        await Lab.AdvanceTimeAsync(100 * Day);
        Assert.Matches("the nodes' certificates expired", (await Lab.RunAsync("Rollback")).Output);
        Assert.Equal($"{CaChanged} {NodesChanged}", await ChangedCertificatesAsync(ReissueAsync));
    }

    [Fact]
    public async Task Dates_ThatNoCertificateContradicts_StayAsTheyAre()
    {
        await ChangedCertificatesAsync(renewal => renewal.CorrectDatesAsync(Lab.Cancellation));
        await DeleteAsync(names => Slots.Select(slot => names.Certificate(1, slot)));
        await ChangedCertificatesAsync(renewal => renewal.CorrectDatesAsync(Lab.Cancellation));

        Assert.Equal(TlsState.First, (await ReadDatesAsync()).State);
    }

    [Theory]
    [InlineData(RotationStep.Trust, 0)]
    [InlineData(RotationStep.Certificates, 1)]
    internal Task Dates_DuringARotation_AreThoseOfTheCaThatSigns(
        RotationStep step, int signingCaIndex) => Lab.OnClusterAsync(async cluster =>
    {
        var (store, names) = (cluster.Secrets.Store, cluster.Secrets.Names);
        using var nextCa = CertificateAuthority.Create(Lab.ClusterName, Lab.Clock.Now + Day);
        var caBundle = $"{await store.ReadAsync(names.TrustedCas, Lab.Cancellation)}\n{nextCa.CertificatePem}";
        await store.WriteAsync(names.TrustedCas, caBundle, overwrite: true, Lab.Cancellation);
        await store.WriteAsync(names.TlsState, new TlsState(2, 1, step).ToText(), overwrite: true, Lab.Cancellation);

        Assert.Equal(CertificateValidity.AllOf(caBundle)[signingCaIndex], (await ReadDatesAsync()).Ca);
        return true;
    });

    [Fact]
    public async Task HttpsCertificate_OfAPreviousRevision_HasItsOwnExpiry()
    {
        var ca = new TeamCa(Lab.Clock.Now);
        var previousRevision = await SwitchHttpsAsync(ca, days: 30);
        var currentRevision = await SwitchHttpsAsync(ca, days: 90);
        await Lab.AdvanceTimeAsync(31 * Day);

        await Lab.OnClusterAsync(async (context, cluster) =>
        {
            Assert.Equal(["es-a1"], (await ReadDatesAsync(cluster.Certificates, previousRevision)).ExpiredSlots);

            // Denied access is tolerated, because the nightly role cannot read certificates. A temporary error must fail the read, so that
            // it cannot hide an expired certificate.
            Assert.NotNull((await ReadDatesAsync(Reader("AccessDeniedException"), currentRevision)).Https);
            Assert.NotNull((await ReadDatesAsync(Reader("AccessDeniedException"), previousRevision)).HttpsReadError);
            return await Assert.ThrowsAsync<StageException>(() => ReadDatesAsync(Reader("ThrottlingException"), previousRevision));

            CertificateReader Reader(string error) =>
                new(
                    cluster.Site,
                    context.EcsCluster,
                    FailingHttpsSsmClient.Of(cluster.Secrets.Store, error),
                    cluster.Secrets.Names,
                    Lab.Clock);
        });
    }

    [Fact]
    public async Task Roll_InWhichTheHttpsCertificateExpires_NeitherStopsNorStartsANode()
    {
        var revision = await SwitchHttpsAsync(new TeamCa(Lab.Clock.Now), days: 30);
        await Lab.StopAsync("es-a1");
        await Lab.OnClusterAsync(async cluster =>
        {
            var guard = NewGuard();
            await guard.StartAsync(0, revision, Lab.Cancellation);
            await guard.RenewIfNeededAsync(Lab.Cancellation);

            await Lab.AdvanceTimeAsync(31 * Day);

            await Assert.ThrowsAsync<RefusedPortException>(async () => await guard.StopAsync(1, Lab.Cancellation));
            await Assert.ThrowsAsync<RefusedPortException>(async () => await guard.StartAsync(1, null, Lab.Cancellation));
            return await Assert.ThrowsAsync<RefusedPortException>(async () => await NewGuard().StartAsync(1, null, Lab.Cancellation));

            ExpiryGuard NewGuard() => new(cluster.Site.Ecs, cluster.Renewal(Lab.SilentProgress), Lab.Clock);
        });
    }

    [Fact]
    public async Task Date_NotedLaterThanTheCertificatesExpire_IsCorrected()
    {
        var dates = await ReadDatesAsync();
        var invalid = dates.State with { Signed = dates.Signing with { Ends = dates.Signing.Ends + (2 * Day) } };
        await Lab.OnClusterAsync(cluster =>
            cluster.Secrets.Store.WriteAsync(cluster.Secrets.Names.TlsState, invalid.ToText(), overwrite: true, Lab.Cancellation));

        await ChangedCertificatesAsync(renewal => renewal.CorrectDatesAsync(Lab.Cancellation));

        Assert.Equal(dates.Signing.Ends, (await ReadDatesAsync()).Signing.Ends, Day);
    }

    [Fact]
    public async Task Ca_WithoutItsKey_StaysWhileTheStoredCertificatesAreValidOrARotationHasTheNextCa()
    {
        await DeleteAsync(names => [names.CurrentCa]);
        var (dates, now) = (await ReadDatesAsync(), Lab.Clock.Now);
        var valid = new SigningDates(now - (100 * Day), Ends: now + Day, FormerEnds: now - Day);

        Assert.Equal(NoChanges, await ReissuedCertificatesAsync(dates with { Signing = valid }));

        using var nextCa = CertificateAuthority.Create(Lab.ClusterName, now);
        await Lab.OnClusterAsync(cluster =>
            cluster.Secrets.Store.WriteSecretAsync(cluster.Secrets.Names.NextCa, nextCa.ToPem(), overwrite: true, Lab.Cancellation));

        Assert.Equal(
            NoChanges,
            await ReissuedCertificatesAsync(dates with { State = new(2, 2, RotationStep.Certificates), FormerSigning = valid }));
        Assert.Equal(
            NodesChanged,
            await ReissuedCertificatesAsync(dates with { State = new(2, 1, RotationStep.Trust), Signing = valid with { Ends = now } }));

        Task<string> ReissuedCertificatesAsync(CertificateDates observedDates) =>
            ChangedCertificatesAsync(renewal => renewal.ReissueExpiredAsync(observedDates, Lab.Cancellation));
    }

    [Fact]
    public async Task Ca_WithItsKey_StaysWhenExpiredCertificatesAreRestored()
    {
        await Lab.AdvanceTimeAsync(400 * Day);

        Assert.Equal(NodesChanged, await ChangedCertificatesAsync(ReissueAsync));
    }

    private Task<RenewalResult> RenewDueAsync(CertificateRenewal renewal) =>
        renewal.RenewWhatIsDueAsync(clientsRestarted: false, Lab.Cancellation);

    private async Task ReissueAsync(CertificateRenewal renewal) =>
        await renewal.ReissueExpiredAsync(await ReadDatesAsync(), Lab.Cancellation);

    private async Task<CertificateDates> ReadDatesAsync() =>
        (await Lab.OnClusterAsync(cluster => cluster.Certificates.ReadAsync(Lab.Cancellation)))!;

    /// <summary>Reads the certificates' validity as if only the first slot had an ECS service, running the given revision.</summary>
    private async Task<CertificateDates> ReadDatesAsync(CertificateReader reader, string revision)
    {
        SlotService first = new() { Exists = true, TaskDefinition = revision };
        var dates = await reader.ReadAsync(Lab.Cancellation, new(Lab.Clock.Now, [first, SlotService.Absent, SlotService.Absent]));
        Assert.Single(dates!.Slots);
        return dates;
    }

    /// <returns>The owners of the certificates that changed in SSM: the CA, the nodes, both or neither.</returns>
    private Task<string> ChangedCertificatesAsync(Func<CertificateRenewal, Task> work) => Lab.OnClusterAsync(async cluster =>
    {
        var (store, names) = (cluster.Secrets.Store, cluster.Secrets.Names);
        var before = await store.VersionsAsync(names.Path, Lab.Cancellation);
        await work(cluster.Renewal(Lab.SilentProgress));
        var changed = (await store.VersionsAsync(names.Path, Lab.Cancellation)).Except(before).Select(each => each.Key).ToList();

        (string Owner, string Name)[] watched = [(CaChanged, names.TrustedCas), (NodesChanged, names.Certificate(1, Slots[0]))];
        return string.Join(' ', watched.Where(each => changed.Contains(each.Name)).Select(each => each.Owner));
    });

    /// <summary>Reissues the CA's certificate with the same key, so that it expires in less than two years.</summary>
    private Task<bool> AgeCaAsync() => Lab.OnClusterAsync(async cluster =>
    {
        var (store, names) = (cluster.Secrets.Store, cluster.Secrets.Names);
        using var ca = CertificateAuthority.Read((await store.ReadAsync(names.CurrentCa, Lab.Cancellation))!, names.CurrentCa);
        using var aged = ca.Extend(Lab.Clock.Now + (500 * Day) - CertificateAuthority.CaValidity);
        await store.WriteSecretAsync(names.CurrentCa, aged.ToPem(), overwrite: true, Lab.Cancellation);
        return await store.WriteAsync(names.TrustedCas, aged.CertificatePem, overwrite: true, Lab.Cancellation);
    });

    /// <returns>A revision of the first slot that has the new certificate.</returns>
    private async Task<string> SwitchHttpsAsync(TeamCa ca, int days)
    {
        await StoreHttpsAsync(Lab, ca, days);
        return await Lab.OnClusterAsync(async cluster =>
        {
            var choice = new HttpsChoice(cluster.Secrets.Store, cluster.Secrets.Names, cluster.Infra, Lab.Clock);
            await choice.ApplyAsync(HttpsParameter, clientsRestarted: true, Lab.Cancellation);
            return (await cluster.Site.WithPresentCertificatesAsync((await ReadDatesAsync()).State, Lab.Cancellation))[Slots[0]];
        });
    }

    private Task<bool> DeleteAsync(Func<SecretNames, IEnumerable<string>> parameters) => Lab.OnClusterAsync(async cluster =>
    {
        foreach (var name in parameters(cluster.Secrets.Names)) await cluster.Secrets.Store.DeleteAsync(name, Lab.Cancellation);
        return true;
    });

    /// <summary>An SSM client that returns the lab's parameters, but fails to read the copies of the team's HTTPS certificates.</summary>
    public class FailingHttpsSsmClient : DispatchProxy
    {
        private SecretStore _store = null!;
        private string _error = "";

        internal static SecretStore Of(SecretStore store, string error)
        {
            var client = Create<IAmazonSimpleSystemsManagement, FailingHttpsSsmClient>();
            var proxy = (FailingHttpsSsmClient)(object)client;
            proxy._store = store;
            proxy._error = error;
            return new(client, Redaction.Shared);
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => GetAsync(((GetParameterRequest)args![0]!).Name);

        private async Task<GetParameterResponse> GetAsync(string name)
        {
            if (name.Contains("/tls/https/", StringComparison.Ordinal))
                throw new AmazonSimpleSystemsManagementException(_error) { ErrorCode = _error, StatusCode = HttpStatusCode.BadRequest };

            return new() { Parameter = new() { Value = await _store.ReadAsync(name, CancellationToken.None) } };
        }
    }
}
