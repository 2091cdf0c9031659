using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Net.Http.Client;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Secrets;
using Quorum.Foundation;
using Quorum.Operations.Rotation;

namespace Quorum.Tests.Features.Secrets;

public sealed class SecretInputGuardTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quorum-secret-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("610062", "binary")]
    [InlineData("61E462", "not UTF-8")]
    [InlineData("200A", "empty")]
    public void Keystore_RefusesAFileWithoutUsableText(string hex, string reason)
    {
        File.WriteAllBytes(Path.Combine(_folder.FullName, "secret"), Convert.FromHexString(hex));
        var command = new KeystoreCommand(_folder.FullName, "s3.client.other.secret_key", "secret", false, null, null);

        Assert.Contains(reason, Assert.Throws<InputException>(command.Check).Message);
    }

    [Fact]
    public void Keystore_RefusesToRemoveQuorumsOwnSetting() =>
        Assert.Throws<InputException>(new KeystoreCommand(_folder.FullName, "bootstrap.password", null, true, null, null).Check);

    [Theory]
    [InlineData(RotationStep.Trust, true, false)]
    [InlineData(RotationStep.Trust, false, true)]
    [InlineData(null, true, true)]
    internal void Rotation_KeepsPasswordsOnlyWhenItResumesAfterAClientRestart(RotationStep? step, bool restarted, bool replacesPasswords) =>
        Assert.Equal(replacesPasswords, RotationGoal.From(new(1, 1, step), ["deploy-a"], restarted).FormerUsers.Count > 0);

    [Fact]
    public void DockerEngine_WithACertificateOfAnotherCa_IsRefused()
    {
        using var trusted = SelfSigned("CN=trusted");
        using var other = SelfSigned("CN=other");
        File.WriteAllText(Path.Combine(_folder.FullName, "ca.pem"), trusted.ExportCertificatePem());
        using var handler = new ManagedHandler(NullLogger.Instance);
        new DockerTls(_folder.FullName, verifiesCertificate: true).ConfigureHandler(handler);

        Assert.True(Accepts(trusted));
        Assert.Throws<AuthenticationException>(() => Accepts(other));

        bool Accepts(X509Certificate2 certificate)
        {
            using var chain = new X509Chain { ChainPolicy = { RevocationMode = X509RevocationMode.NoCheck } };
            return handler.ServerCertificateValidationCallback!(this, certificate, chain, SslPolicyErrors.RemoteCertificateChainErrors);
        }
    }

    private static X509Certificate2 SelfSigned(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }
}
