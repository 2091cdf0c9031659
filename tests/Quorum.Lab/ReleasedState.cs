using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Ssm;

namespace Quorum.Testing;

/// <summary>
/// Unpacks the state that an earlier release stored. Node certificates expire after a year, and these tests use the real clock. The
/// unpacked certificates are therefore re-signed to be as old today as they were when stored. Their keys, names and extensions are
/// unchanged.
/// </summary>
internal sealed partial class ReleasedState
{
    /// <summary>Most teams update from this release, so CI tests that update. The scheduled tests cover older releases.</summary>
    public const string Newest = "8a096f56";

    private const string SsmJournalSection = "ssm";

    private readonly SecretBox _box;

    /// <summary>The parameters that exist, by their key in the journal.</summary>
    private readonly Dictionary<string, Parameter> _parameters = [];

    /// <summary>
    /// A cache of re-signed certificates. The CA's certificate is in two parameters, and signing it twice would make them differ.
    /// </summary>
    private readonly Dictionary<string, string> _reissued = [];

    private ReleasedState(string folder) => _box = new(Path.Combine(folder, "ssm.key"));

    /// <summary>The shell commands that the manual asks a team to run in a released repository, before <c>Update</c>.</summary>
    public static string EditsByHand => new Page("CHANGELOG.md#3.0.0").Block("sh");

    /// <param name="checkout">The checkout whose <c>.nuke/temp</c> folder receives the state.</param>
    public static void Unpack(string archive, string checkout)
    {
        var tempFolder = Directory.CreateDirectory(Path.Combine(checkout, ".nuke", "temp")).FullName;
        using (var files = new GZipStream(File.OpenRead(archive), CompressionMode.Decompress))
            TarFile.ExtractToDirectory(files, tempFolder, overwriteFiles: false);

        // The stored process id comes from another machine. Delete it, so that the clean-up does not kill an unrelated process.
        var cloudFolder = Path.Combine(tempFolder, "local", "local");
        File.Delete(Path.Combine(cloudFolder, "pid"));

        var state = new ReleasedState(Path.Combine(cloudFolder, "state"));
        using var journal = new Journal(Path.Combine(cloudFolder, "state", "journal"));
        journal.Open(state.Read);
        journal.Append(state.LineWithCurrentCertificates());
    }

    private void Read(JsonElement line)
    {
        foreach (var entry in line.EnumerateArray().Where(entry => entry[0].GetString() == SsmJournalSection))
        {
            var key = entry[1].GetString()!;
            if (entry[2].ValueKind == JsonValueKind.Null) _parameters.Remove(key);
            else if (key is [>= '0' and <= '9', ..]) _parameters[key] = entry[2].Deserialize<Parameter>()!;
        }
    }

    private byte[] LineWithCurrentCertificates()
    {
        var age = DateTimeOffset.UtcNow - _parameters.Values.Max(parameter => parameter.LastModified);
        var entries = new List<object[]>();
        foreach (var (key, parameter) in _parameters.Where(each => Certificate().IsMatch(Decrypt(each.Value))))
        {
            var text = Certificate().Replace(Decrypt(parameter), pem => Reissue(pem.Value, age));
            entries.Add([SsmJournalSection, key, parameter with { Kept = parameter.IsSecure ? _box.Seal(text) : text }]);
        }

        Assert.NotEmpty(entries);
        return Encoding.UTF8.GetBytes($"{new string(' ', Journal.Ahead)}{JsonSerializer.Serialize(entries)}\n");
    }

    private string Reissue(string pem, TimeSpan offset)
    {
        if (_reissued.TryGetValue(pem, out var known)) return known;

        using var stored = X509Certificate2.CreateFromPem(pem);
        var request = new CertificateRequest(stored.SubjectName, stored.PublicKey, HashAlgorithmName.SHA256);
        foreach (var extension in stored.Extensions) request.CertificateExtensions.Add(extension);

        using var key = KeyOf(stored.Issuer);
        var (notBefore, notAfter) = (stored.NotBefore.ToUniversalTime() + offset, stored.NotAfter.ToUniversalTime() + offset);
        using var reissued = request.Create(
            stored.IssuerName, X509SignatureGenerator.CreateForECDsa(key), notBefore, notAfter, stored.SerialNumberBytes.Span);
        return _reissued[pem] = reissued.ExportCertificatePem();
    }

    private ECDsa KeyOf(string authority)
    {
        var key = ECDsa.Create();
        key.ImportFromPem(_parameters.Values.Select(Decrypt).First(HasMatchingKey));
        return key;

        bool HasMatchingKey(string text)
        {
            if (!text.Contains("PRIVATE KEY", StringComparison.Ordinal) || !Certificate().IsMatch(text)) return false;

            using var certificate = X509Certificate2.CreateFromPem(text);
            return certificate.Subject == authority;
        }
    }

    private string Decrypt(Parameter parameter) => parameter.IsSecure ? _box.Open(parameter.Kept)! : parameter.Kept;

    [GeneratedRegex("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")]
    private static partial Regex Certificate();
}
