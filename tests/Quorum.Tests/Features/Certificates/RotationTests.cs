using System.Security.Cryptography.X509Certificates;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Certificates;

/// <summary>Creates and rotates certificates while the run is killed at every single call and a node restarts at every moment.</summary>
public sealed class RotationTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Ensure_Twice_ChangesNothingTheSecondTime()
    {
        var (material, ssm) = Make();
        var made = await material.EnsureAsync(Cancellation);
        Assert.Equal(10, made.Count);
        var (puts, all) = (ssm.Puts, Values(ssm));

        Assert.Empty(await material.EnsureAsync(Cancellation));

        Assert.Equal(puts, ssm.Puts);
        Assert.Equal(all, Values(ssm));
        Assert.All(["/quorum/q/elastic-password", "/quorum/q/tls/1/es-a1/key", "/quorum-ca/q/current"], name =>
            Assert.Equal("SecureString", ssm.Parameters[name].Type.Value));
        // Slots and the bastion cannot read the CA's key.
        var key = ssm.Value("/quorum-ca/q/current")!.Split("PRIVATE KEY-----")[1];
        var holders = ssm.Parameters.Where(parameter => parameter.Value.Value.Contains(key, StringComparison.Ordinal));
        Assert.Equal("/quorum-ca/q/current", Assert.Single(holders).Key);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Ensure_EndedAtEveryCall_IsCompletedByTheNextAndFits()
    {
        foreach (var afterEffect in new[] { false, true })
        {
            for (var calls = 0; ; calls++)
            {
                var (material, ssm) = Make();
                (ssm.KillAfter, ssm.KillAfterEffect) = (calls, afterEffect);
                var killed = await IsKilledAsync(() => material.EnsureAsync(Cancellation));
                ssm.KillAfter = -1;
                await material.EnsureAsync(Cancellation);
                AssertFits(ssm);
                if (!killed) break;
            }
        }
    }

    [Theory]
    [InlineData("elastic-password", "elastic-password")]
    [InlineData("ca-certificate", "ca-certificate")]
    [InlineData("tls/1/es-a1/certificate", "tls/1/es-a1/certificate")]
    [InlineData("tls/1/es-a1/key", "tls/1/es-a1/certificate")]
    [InlineData("tls/state", "tls/state")]
    [InlineData("tls/1/rescue-user", "tls/1/rescue-user")]
    public async Task Ensure_OnePartGone_RestoresItAndKeepsTheOthers(string gone, string made)
    {
        var (material, ssm) = Make();
        await material.EnsureAsync(Cancellation);
        var before = ssm.Parameters.ToDictionary(p => p.Key, p => p.Value.Value);
        ssm.Parameters.Remove($"/quorum/q/{gone}");

        Assert.Equal([$"/quorum/q/{made}"], await material.EnsureAsync(Cancellation));

        Assert.All(before.Keys.Except([$"/quorum/q/{gone}", $"/quorum/q/{made}"]), name => Assert.Equal(before[name], ssm.Value(name)));
        AssertFits(ssm);
    }

    /// <summary>The running nodes would not trust another one.</summary>
    [Fact]
    public async Task Ensure_CaGoneThatSignedTheOthers_IsRefusedAndMakesNoOther()
    {
        var (material, ssm) = Make();
        await material.EnsureAsync(Cancellation);
        ssm.Parameters.Remove(Sample.Names.CurrentCa);
        ssm.Parameters.Remove(Sample.Names.Certificate(1, "es-a1"));

        await Assert.ThrowsAsync<StageException>(() => material.EnsureAsync(Cancellation));

        Assert.Null(ssm.Value(Sample.Names.CurrentCa));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(RotationStep.Trust, false)]
    [InlineData(RotationStep.Certificates, true)]
    internal async Task Ensure_NewSlotDuringARotation_GetsACertificateOfTheCaThatSignedTheOthers(RotationStep? step, bool byNext)
    {
        var (material, ssm) = Make();
        await material.EnsureAsync(Cancellation);
        using var next = CertificateAuthority.Create("q", DateTimeOffset.UtcNow);
        await Store(ssm).WriteSecretAsync(Sample.Names.NextCa, next.ToPem(), overwrite: true, Cancellation);
        await Store(ssm).WriteAsync(Sample.Names.TlsState, new TlsState(2, 2, step).ToText(), overwrite: true, Cancellation);

        await material.EnsureAsync(Cancellation);

        Assert.Equal(byNext, Trust.Accepts(next.CertificatePem, ssm.Value(Sample.Names.Certificate(2, "es-a1"))!));
    }

    [Theory]
    [InlineData("/quorum-ca/q/next")]
    [InlineData("/quorum/q/tls/state")]
    public async Task Ensure_WithADamagedParameter_NamesItAndAdvisesItsPreviousValue(string name)
    {
        var (material, ssm) = Make();
        await material.EnsureAsync(Cancellation);
        var rotating = new TlsState(2, 2, RotationStep.Certificates);
        await Store(ssm).WriteAsync(Sample.Names.TlsState, rotating.ToText(), overwrite: true, Cancellation);
        await Store(ssm).WriteAsync(name, "damaged", overwrite: true, Cancellation);

        var refused = await Assert.ThrowsAsync<StageException>(() => material.EnsureAsync(Cancellation));

        Assert.Contains(name, refused.Message);
        Assert.StartsWith("restore the parameter's previous value", refused.Remedy.ToString());
        Assert.DoesNotContain("/current", refused.Remedy.ToString());
    }

    [Fact]
    public async Task Ensure_AnotherRunAlwaysAStepAhead_TakesItsPasswordsKeysAndCa()
    {
        var (other, ahead) = Make();
        await other.EnsureAsync(Cancellation);
        var (material, ssm) = Make();
        ssm.Writing = name =>
            _ = name.EndsWith("/certificate", StringComparison.Ordinal) || ssm.Parameters.TryAdd(name, ahead.Parameters[name]);

        var made = await material.EnsureAsync(Cancellation);

        Assert.All(made, name => Assert.EndsWith("/certificate", name));
        Assert.All(ssm.Parameters.Keys.Except(made), name => Assert.Equal(ahead.Value(name), ssm.Value(name)));
        AssertFits(ssm);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("", false)]
    [InlineData("q-1.elb.us-east-1.amazonaws.com", true)]
    public async Task Ensure_WithALoadBalancer_NodesAnswerToItsNames(string? balancer, bool answer)
    {
        var (_, ssm) = Make();
        var infra = Sample.Infra with { LoadBalancerDnsName = balancer };
        await new ClusterMaterial(Store(ssm), Sample.Names, infra, SystemClock.Instance).EnsureAsync(Cancellation);

        using var certificate = X509Certificate2.CreateFromPem(ssm.Value(Sample.Names.Certificate(1, "es-a1"))!);
        Assert.All(
            ["elasticsearch.q.internal", "q-1.elb.us-east-1.amazonaws.com"],
            name => Assert.Equal(answer, certificate.MatchesHostname(name)));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Rotate_EndedAtEveryCall_GoesOnAndNoTwoNodesEverDistrustEachOther()
    {
        var kills = 0;
        foreach (var afterEffect in new[] { false, true })
        {
            for (var calls = 0; ; calls++)
            {
                var (material, ssm) = Make();
                await material.EnsureAsync(Cancellation);
                var oldCa = ssm.Value(Sample.Names.TrustedCas)!;
                var cluster = new Nodes(ssm);
                ssm.Wrote = cluster.AssertARestartIsHarmless;
                (ssm.KillAfter, ssm.KillAfterEffect) = (calls, afterEffect);
                var killed = await IsKilledAsync(() => Rotation(material, ssm, cluster).RunAsync(Cancellation));
                ssm.KillAfter = -1;
                // The next run continues where the killed one stopped.
                if (killed) await Rotation(material, ssm, cluster).RunAsync(Cancellation);
                ssm.Wrote = null;

                Assert.All(cluster.Trusted, trusted => Assert.DoesNotContain(oldCa.Trim(), trusted, StringComparison.Ordinal));
                AssertFits(ssm);
                var state = TlsState.Parse(ssm.Value(Sample.Names.TlsState)!, SecretNames.PathPlaceholder);
                Assert.Null(state.Step);
                Assert.False(Trust.Accepts(oldCa, cluster.Certificates[0]));
                Assert.Single(Certificates(ssm.Value(Sample.Names.TrustedCas)!));
                Assert.DoesNotContain(ssm.Parameters.Keys, name =>
                    name.StartsWith("/quorum/q/tls/", StringComparison.Ordinal)
                    && name != Sample.Names.TlsState
                    && !name.StartsWith($"/quorum/q/tls/{state.Certificates}/", StringComparison.Ordinal));
                Assert.Null(ssm.Value(Sample.Names.NextCa));
                Assert.Equal(
                    [$"/quorum/q/users/quorum-rescue-{state.Certificates}"], ssm.Parameters.Keys.Where(name => name.Contains("/users/")));
                if (!killed) break;
                kills++;
            }
        }
        Assert.True(kills > 40, $"only {kills} kills: the rotation was not cut short at its calls");
    }

    /// <summary>Earlier releases put the number alone into the task definitions, also after they had dropped a CA.</summary>
    [Theory]
    [InlineData("""{"trust":1,"certificates":1}""", false)]
    [InlineData("""{"trust":2,"certificates":1,"step":"trust"}""", false)]
    [InlineData("""{"trust":2,"certificates":2,"step":"certificates"}""", false)]
    [InlineData("""{"trust":2,"certificates":2}""", true)]
    [InlineData("""{"trust":4,"certificates":3}""", true)]
    public void State_OfAnEarlierRelease_RestartsTheNodesOnlyWhenTheyHaveAFormerCa(string stored, bool restarts)
    {
        var state = TlsState.Parse(stored, SecretNames.PathPlaceholder);

        Assert.Equal(restarts, state.TrustLabel != $"{state.Trust}");
        Assert.Equal(stored, state.ToText());
    }

    [Fact]
    public async Task Nodes_WithCertificatesOfANewCaThatNobodyTrustsYet_AreFoundOut()
    {
        // Proves that the check above can fail: a rotation in a single roll breaks it.
        var (_, ssm) = Make();
        await Make(ssm).EnsureAsync(Cancellation);
        var cluster = new Nodes(ssm);
        using var ca = CertificateAuthority.Create("q", DateTimeOffset.UtcNow);
        ssm.Parameters[Sample.Names.TrustedCas].Value = ca.CertificatePem;
        Assert.ThrowsAny<Exception>(cluster.AssertARestartIsHarmless);
    }

    /// <summary>The cluster got its load balancer after its certificates, or the balancer its name.</summary>
    [Fact]
    public async Task MissingName_OfOlderCertificates_IsToldUntilTheyAreRotated()
    {
        var (material, ssm) = Make();
        Assert.Null(await material.MissingNameAsync(Cancellation));
        var before = Sample.Infra with { LoadBalancerDnsName = null };
        await new ClusterMaterial(Store(ssm), Sample.Names, before, SystemClock.Instance).EnsureAsync(Cancellation);
        await material.EnsureAsync(Cancellation);
        Assert.Equal("elasticsearch.q.internal", await material.MissingNameAsync(Cancellation));
        await Rotation(material, ssm, new Nodes(ssm)).RunAsync(Cancellation);
        Assert.Null(await material.MissingNameAsync(Cancellation));
    }

    private static (ClusterMaterial Material, InMemorySsm Ssm) Make()
    {
        var (_, ssm) = InMemorySsm.Make();
        return (Make(ssm), ssm);
    }

    private static ClusterMaterial Make(InMemorySsm ssm) => new(Store(ssm), Sample.Names, Sample.Infra, SystemClock.Instance);

    private static SecretStore Store(InMemorySsm ssm) =>
        new((Amazon.SimpleSystemsManagement.IAmazonSimpleSystemsManagement)(object)ssm, new Redaction());

    private static CertificateRotation Rotation(ClusterMaterial material, InMemorySsm ssm, Nodes cluster) =>
        new(
            Store(ssm),
            Sample.Names,
            Sample.Infra,
            material,
            (_, _) =>
    {
        cluster.Roll();
        return Task.CompletedTask;
    }, SystemClock.Instance);

    private static async Task<bool> IsKilledAsync(Func<Task> run)
    {
        try
        {
            await run();
            return false;
        }
        catch (InMemorySsm.KilledException)
        {
            return true;
        }
    }

    private static string[] Values(InMemorySsm ssm) => [.. ssm.Parameters.Values.Select(p => $"{p.Name} {p.Value}")];

    private static X509Certificate2Collection Certificates(string pem)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(pem);
        return all;
    }

    private static void AssertFits(InMemorySsm ssm)
    {
        var state = TlsState.Parse(ssm.Value(Sample.Names.TlsState)!, SecretNames.PathPlaceholder);
        foreach (var slot in Sample.Infra.Slots)
        {
            var certificate = ssm.Value(Sample.Names.Certificate(state.Certificates, slot.Name))!;
            using var pair = X509Certificate2.CreateFromPem(certificate, ssm.Value(Sample.Names.Key(state.Certificates, slot.Name))!);
            Assert.True(Trust.Accepts(ssm.Value(Sample.Names.TrustedCas)!, certificate));
        }
    }

    /// <summary>What each running node has loaded. Changes only when the node starts.</summary>
    private sealed class Nodes
    {
        private readonly InMemorySsm _ssm;
        private (string Trusted, string Certificate)[] _loaded;
        private string _revision;

        public Nodes(InMemorySsm ssm)
        {
            _ssm = ssm;
            _loaded = Load(ssm);
            _revision = Revision();
        }

        public IEnumerable<string> Trusted => _loaded.Select(node => node.Trusted);

        public string[] Certificates => [.. _loaded.Select(node => node.Certificate)];

        /// <summary>A roll restarts nothing unless the task definitions change.</summary>
        public void Roll()
        {
            if (Revision() != _revision) _loaded = Load(_ssm);
            _revision = Revision();
        }

        /// <summary>
        /// Any node may restart at this moment with the present values in SSM. It must still trust all others and be trusted, and so must a
        /// client that reads SSM now.
        /// </summary>
        public void AssertARestartIsHarmless()
        {
            var fresh = Load(_ssm);
            for (var i = 0; i < fresh.Length; i++)
            {
                for (var j = 0; j < _loaded.Length; j++)
                {
                    Assert.True(
                        Trust.Accepts(_loaded[j].Trusted, fresh[i].Certificate) && Trust.Accepts(fresh[i].Trusted, _loaded[j].Certificate),
                        "two nodes distrust each other");
                    Assert.True(Trust.Accepts(_ssm.Value(Sample.Names.TrustedCas)!, _loaded[j].Certificate), "a client distrusts a node");
                }
            }
        }

        private string Revision()
        {
            var state = TlsState.Parse(_ssm.Value(Sample.Names.TlsState)!, SecretNames.PathPlaceholder);
            return $"{state.TrustLabel} {state.Certificates}";
        }

        private static (string Trusted, string Certificate)[] Load(InMemorySsm ssm)
        {
            var state = TlsState.Parse(ssm.Value(Sample.Names.TlsState)!, SecretNames.PathPlaceholder);
            return
            [
                .. Sample.Infra.Slots.Select(slot =>
                    (ssm.Value(Sample.Names.TrustedCas)!, ssm.Value(Sample.Names.Certificate(state.Certificates, slot.Name))!)),
            ];
        }
    }
}
