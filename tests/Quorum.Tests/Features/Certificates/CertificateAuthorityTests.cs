using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Certificates;

public sealed class CertificateAuthorityTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Issue_ForASlot_IsWhatOpensslAcceptsAndElasticsearchReads()
    {
        if (!File.Exists("/usr/bin/openssl")) Assert.Skip("openssl is not installed");
        using var ca = CertificateAuthority.Create("q", Now);
        var identity = ca.Issue(
            "es-a1", ["es-a1.q.internal", "es-a1", "localhost"], [IPAddress.Loopback, IPAddress.Parse("127.70.1.11")], Now);
        var folder = Directory.CreateTempSubdirectory("quorum-").FullName;
        try
        {
            await File.WriteAllTextAsync($"{folder}/ca.crt", ca.CertificatePem, TestContext.Current.CancellationToken);
            await File.WriteAllTextAsync($"{folder}/node.crt", identity.CertificatePem, TestContext.Current.CancellationToken);
            await File.WriteAllTextAsync($"{folder}/node.key", identity.KeyPem, TestContext.Current.CancellationToken);
            foreach (var purpose in new[] { "sslserver", "sslclient" })
                Assert.Contains(
                    "node.crt: OK",
                    await OpensslAsync($"verify -x509_strict -purpose {purpose} -CAfile {folder}/ca.crt {folder}/node.crt"));
            // The openssl of macOS is LibreSSL, which has no options to verify a name.
            using var node = X509Certificate2.CreateFromPem(identity.CertificatePem);
            Assert.True(node.MatchesHostname("127.70.1.11"));
            Assert.False(node.MatchesHostname("es-b1.q.internal"));
            var text = await OpensslAsync($"x509 -noout -text -in {folder}/node.crt");
            Assert.Contains("DNS:es-a1.q.internal, DNS:es-a1, DNS:localhost, IP Address:127.0.0.1, IP Address:127.70.1.11", text);
            Assert.Contains("TLS Web Server Authentication, TLS Web Client Authentication", text);
            Assert.Matches(@"Basic Constraints: critical\s+CA:FALSE", text);
            Assert.Matches(@"Key Usage: critical\s+Digital Signature\s", text);
            Assert.Contains("Subject Key Identifier", text);
            var authority = await OpensslAsync($"x509 -noout -text -in {folder}/ca.crt");
            Assert.Contains("CA:TRUE, pathlen:0", authority);
            Assert.Matches(@"Key Usage: critical\s+Certificate Sign, CRL Sign", authority);
            Assert.Equal(
                await OpensslAsync($"x509 -noout -pubkey -in {folder}/node.crt"),
                await OpensslAsync($"pkey -pubout -in {folder}/node.key"));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
        // A positive number, always of the same length.
        Assert.All(Enumerable.Range(0, 20), _ =>
        {
            using var another = X509Certificate2.CreateFromPem(ca.Issue("es-a1", [], [IPAddress.Loopback], Now).CertificatePem);
            Assert.InRange(another.SerialNumberBytes.Span[0], 0x40, 0x7f);
        });
        // PKCS#8 is the only form that ssl.key reads without conversion.
        Assert.StartsWith("-----BEGIN PRIVATE KEY-----", identity.KeyPem);
    }

    [Theory]
    [InlineData(366, 365)]
    [InlineData(10, 10)]
    public void Issue_ForAYear_EndsNoLaterThanTheCa(int left, int days)
    {
        using var ca = CertificateAuthority.Create("q", Now);
        var now = ca.NotAfter.AddDays(-left);
        using var certificate = X509Certificate2.CreateFromPem(ca.Issue("es-a1", ["es-a1"], [], now).CertificatePem);
        Assert.Equal(now.AddDays(days).UtcDateTime, certificate.NotAfter.ToUniversalTime());
    }

    [Fact]
    public void Read_OfWhatWasWritten_SignsOnWithTheSameKey()
    {
        using var ca = CertificateAuthority.Create("q", Now);
        using var again = CertificateAuthority.Read(ca.ToPem(), "/quorum-ca/<cluster>/current");
        Assert.Equal(ca.CertificatePem, again.CertificatePem);
        Assert.True(Trust.Accepts(ca.CertificatePem, again.Issue("es-a1", ["es-a1"], [], Now).CertificatePem));
        using var other = CertificateAuthority.Create("q", Now);
        Assert.False(Trust.Accepts(other.CertificatePem, again.Issue("es-a1", ["es-a1"], [], Now).CertificatePem));
    }

    [Fact]
    public void Read_WhatIsNotACaWithItsKey_IsRefusedWithAWayOut()
    {
        using var ca = CertificateAuthority.Create("q", Now);
        using var other = CertificateAuthority.Create("q", Now);
        using var rsa = RSA.Create(2048);
        using var ofRsa = new CertificateRequest("CN=q", rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(Now, Now.AddDays(1));
        var key = other.ToPem()[other.CertificatePem.Length..];
        Assert.All([ca.CertificatePem + key, ofRsa.ExportCertificatePem() + "\n" + key, "no PEM"], wrong =>
        {
            var refused = Assert.Throws<StageException>(() => CertificateAuthority.Read(wrong, "/quorum-ca/<cluster>/current"));
            Assert.Contains("RotateSecrets", refused.Remedy.ToString());
            Assert.DoesNotContain("PRIVATE", refused.ToString());
        });
    }

    [Fact]
    public void Make_ManyPasswords_AreLongAndDifferentAndPlain()
    {
        var made = Enumerable.Range(0, 100).Select(_ => Passwords.Make()).ToHashSet();
        Assert.Equal(100, made.Count);
        Assert.All(made, password => Assert.Matches("^[A-Za-z0-9]{32}$", password));
    }

    private static async Task<string> OpensslAsync(string arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo("openssl", arguments) { RedirectStandardOutput = true, RedirectStandardError = true }
        )!;
        var text = process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        var error = await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        return await text + error;
    }
}

/// <summary>Whether a node or client that trusts these CAs accepts the certificate.</summary>
internal static class Trust
{
    public static bool Accepts(string trustedPem, string certificatePem)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(trustedPem);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        using var certificate = X509Certificate2.CreateFromPem(certificatePem);
        return chain.Build(certificate);
    }
}
