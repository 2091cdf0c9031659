using System.Net;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Internet;

namespace Build.Tests.Aws;

public sealed class CaBundleTests
{
    private const string Host = "behind-the-proxy.test";

    private readonly TeamCa _ca = new();

    /// <summary>The AWS profile assumes a role, because the SDK uses a separate HTTP client for that call.</summary>
    [Theory]
    [Trait(Tier.Name, Tier.Ci)]
    [InlineData("ProvisionInfra", "222222222222")]
    [InlineData("PinBaseImage", "current digest")]
    public async Task Command_BehindAProxyWithItsOwnCa_NamesTheVariableAndConnectsOnceItIsSet(string target, string expectedText)
    {
        using var proxy = new InspectingProxy(_ca.Issue([Host]), StsResponse);
        await using var copy = new RepositoryCopy();
        copy.Configure(("ElasticsearchVersion", "8.19.26"), ("BaseImage", $"{Host}/es:8.19.26"));
        copy.Write("ca.pem", new TeamCa().Root + _ca.Root);
        copy.Write("home/.aws/credentials", """
            [default]
            aws_access_key_id = AKIAOFAPERSON
            aws_secret_access_key = secret-of-a-person
            [role]
            source_profile = default
            role_arn = arn:aws:iam::222222222222:role/admin
            """);
        var environment = new Dictionary<string, string?>
        {
            ["HOME"] = copy.At("home"),
            ["HTTPS_PROXY"] = proxy.Url,
            ["AWS_ENDPOINT_URL"] = $"https://{Host}",
            ["AWS_REGION"] = "eu-west-1",
            ["AWS_PROFILE"] = "role",
            ["AWS_MAX_ATTEMPTS"] = "1",
        };
        string[] command = [target, "--profile", "staging", "--deploy-account", "111111111111"];

        var untrustedRun = await copy.RunWithAsync(environment, command);

        Assert.Contains("signed by CN=issuer", untrustedRun.All);
        Assert.Contains("set AWS_CA_BUNDLE to a PEM file", untrustedRun.All);
        Assert.DoesNotMatch("inner exception|credentials", untrustedRun.All);
        Assert.Empty(proxy.DecryptedBodies);

        environment["AWS_CA_BUNDLE"] = copy.At("ca.pem");
        var trustedRun = await copy.RunWithAsync(environment, command);

        Assert.True(trustedRun.All.Contains(expectedText) && !trustedRun.All.Contains("TLS"), trustedRun.All);
    }

    [Theory]
    [InlineData("other.pem", Host, 90, "does not contain that issuer's root certificate")]
    [InlineData("missing.pem", Host, 90, "cannot be read")]
    [InlineData("text.pem", Host, 90, "has no certificate")]
    [InlineData("ca.pem", "another.test", 90, "for another host")]
    [InlineData("ca.pem", Host, -1, "has expired")]
    public async Task Certificate_ThatTheBundleDoesNotVouchFor_IsRefusedWithTheReason(string file, string host, int days, string reason)
    {
        using var folder = new TemporaryFolder();
        folder.Write("ca.pem", _ca.Root);
        folder.Write("other.pem", new TeamCa().Root);
        folder.Write("text.pem", "<html>");
        using var proxy = new InspectingProxy(_ca.Issue([host], days), _ => "");
        using var http = new HttpClient(new CaBundle(new() { Proxy = new WebProxy(proxy.Url) }, folder.At(file)));

        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(new Uri($"https://{Host}/")));

        Assert.Matches($"{Host}.*{reason}", refusal.Message);
        Assert.Empty(proxy.DecryptedBodies);
    }

    [Fact]
    public void Client_ThatMayGoThroughAProxy_TrustsTheBundle()
    {
        var files = Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, "src"), "*.cs", SearchOption.AllDirectories);

        var withOwnHandler = files.Where(file => Regex
            .Matches(File.ReadAllText(file), @"new (SocketsHttpHandler|HttpClientHandler|HttpClient(\(\)| \{))[^;]*")
            .Any(created => !created.Value.Contains("UseProxy = false")));

        Assert.Equal([$"{nameof(SdkHttp)}.cs"], withOwnHandler.Select(Path.GetFileName));
    }

    private static string StsResponse(string request)
    {
        var action = Regex.Match(request, @"(?<=Action=)\w+").Value;
        return $"""
            <{action}Response><{action}Result>
            <Account>222222222222</Account><Arn>arn:aws:sts::222222222222:assumed-role/admin/me</Arn>
            <Credentials><AccessKeyId>ASIAOFAROLE</AccessKeyId><SecretAccessKey>secret-of-a-role</SecretAccessKey>
            <SessionToken>token</SessionToken><Expiration>{DateTime.UtcNow.AddHours(1):O}</Expiration></Credentials>
            </{action}Result></{action}Response>
            """;
    }
}
