using System.Net;
using System.Text;
using System.Text.Json;
using CsCheck;
using Quorum.Base.Clients.Access;
using Quorum.Base.Running.Display;
using Quorum.Foundation;
using Quorum.Hosting.Reports;

namespace Quorum.Tests.Hosting.Reports;

public sealed class RedactionTests : IDisposable
{
    private const string Password = "k&n\"Ary+7/sW<ord";
    private readonly string _folder = Directory.CreateTempSubdirectory("quorum-redaction-").FullName;
    private readonly Redaction _redaction = new();

    private static string[] Forms =>
    [
        Password,
        Uri.EscapeDataString(Password),
        JsonSerializer.Serialize(Password).Trim('"'),
        WebUtility.HtmlEncode(Password),
        Convert.ToBase64String(Encoding.UTF8.GetBytes(Password)),
        Convert.ToBase64String(Encoding.UTF8.GetBytes($"elastic:{Password}")),
    ];

    public RedactionTests() => _redaction.AddCredentials("elastic", Password);

    [Fact]
    public void Secret_InEachFormItTurnsUpIn_IsGone()
    {
        Assert.All([.. Forms, $"https://elastic:{Uri.EscapeDataString(Password)}@es-a1:9200/"], form =>
        {
            var shown = _redaction.Apply($"before {form} after");
            Assert.Contains(Redaction.Mark, shown);
            Assert.StartsWith("before ", shown);
            Assert.EndsWith(" after", shown);
            Assert.DoesNotContain(form, shown);
        });
    }

    [Theory]
    [InlineData("-----BEGIN RSA PRIVATE KEY-----\nMIIEabc\n-----END RSA PRIVATE KEY-----", "MIIEabc")]
    [InlineData("-----BEGIN PRIVATE KEY-----\nMIIEabc (cut", "MIIEabc")]
    [InlineData("Authorization: Basic ZWxhc3RpYzpzZWNyZXQ=", "ZWxhc3RpYzpzZWNyZXQ=")]
    [InlineData("authorization: bearer abcdefghijkl", "abcdefghijkl")]
    [InlineData("GET https://user:hunter22@host/", "hunter22")]
    [InlineData("GET https://user:hunter22&#64;host/", "hunter22")] // as the step summary writes it
    public void Secret_NobodyRegistered_IsKnownByItsShape(string text, string secret) =>
        Assert.DoesNotContain(secret, _redaction.Apply(text));

    [Theory]
    [InlineData("es-a1 runs sha256:0123 on http://127.64.1.11:9200/_cat/health?v=true")]
    [InlineData("-----BEGIN CERTIFICATE-----\nMIIC\n-----END CERTIFICATE-----")]
    [InlineData("Basic settings are fine")]
    public void Text_Innocent_IsLeftAlone(string text) => Assert.Equal(text, _redaction.Apply(text));

    [Fact]
    public void Secret_TooShortOrEmpty_IsNotRegistered()
    {
        Assert.False(_redaction.Add("abc"));
        Assert.False(_redaction.Add(null));
        Assert.False(_redaction.Add("      "));
        Assert.Equal("abc", _redaction.Apply("abc"));
    }

    [Fact]
    public void Secret_OfSeveralLines_IsGoneLineByLineWhileOrdinaryLinesStay()
    {
        _redaction.Add("-----BEGIN CERTIFICATE-----\nMIIEvQIBADANBgkqhkiG\ncluster\n-----END CERTIFICATE-----");

        var shown = _redaction.Apply("cluster: -----BEGIN CERTIFICATE----- MIIEvQIBADANBgkqhkiG");

        Assert.Equal($"cluster: -----BEGIN CERTIFICATE----- {Redaction.Mark}", shown);
    }

    [Fact]
    public void Secret_ThatIsTooShortOnOneLine_TakesNoOrdinaryWords()
    {
        _redaction.Add("it\r\nis");

        Assert.Equal("it is green", _redaction.Apply("it is green"));
    }

    [Theory]
    [InlineData("GITHUB_TOKEN", "open/sesame", true)]
    [InlineData("HTTPS_PROXY", "http://robot:open%2Fsesame@proxy:3128", true)]
    [InlineData("AWS_WEB_IDENTITY_TOKEN_FILE", "open/sesame", false)]
    [InlineData("PWD", "open/sesame", false)]
    public void Variable_OfTheEnvironment_IsSecretByItsNameOrAsAPasswordInAUrl(string name, string value, bool isSecret)
    {
        SecretVariables.Register(_redaction, new Dictionary<string, string> { [name] = value });

        Assert.Equal(isSecret ? Redaction.Mark : "open/sesame", _redaction.Apply("open/sesame"));
    }

    [Fact]
    public void Writer_GivenASecret_WritesTheTextAroundIt()
    {
        using var console = new StringWriter { NewLine = "\n" };
        using var writer = new RedactingWriter(console, _redaction);

        writer.Write($"as {Password}");
        writer.WriteLine($" or {Password}");

        Assert.Equal($"as {Redaction.Mark} or {Redaction.Mark}\n", console.ToString());
    }

    [Fact]
    public void Secrets_OneInsideAnother_LeaveNoRest()
    {
        var redaction = new Redaction();
        redaction.Add("secret-one");
        redaction.Add("secret-one-and-more");
        Assert.Equal(Redaction.Mark, redaction.Apply("secret-one-and-more"));
    }

    [Fact]
    public void Secret_AnyText_IsGoneFromAnyTextAroundIt() =>
        Gen.Select(Gen.String[Gen.Char.AlphaNumeric, 8, 24], Gen.String[Gen.Char[' ', '/'], 0, 20], Gen.String[Gen.Char[' ', '/'], 0, 20])
            .Seeded().Sample(
                (secret, before, after) =>
        {
            var redaction = new Redaction();
            redaction.Add(secret);
            return !redaction.Apply(before + secret + after + secret).Contains(secret, StringComparison.Ordinal);
        });

    [Fact]
    public void Secret_InEveryPlaceOfARun_IsInNoFileAndNoLine()
    {
        var report = SampleReport.Of(failed: true) with
        {
            Failure = $"could not log in with {Password}",
            Stages =
            [
                StageOutcome.Changed("RollService", Password, ("password", Password)) with { Next = $"curl -u elastic:{Password}" },
            ],
        };
        var store = new ArtifactStore(Path.Combine(_folder, "artifacts"), _redaction);
        store.WriteText(HtmlReport.FileName, HtmlReport.Render(report));
        store.WriteText("run.json", JsonSerializer.Serialize(report));
        store.Save(report.Stages[0]);
        var (summary, output, console) = (Path.Combine(_folder, "summary"), Path.Combine(_folder, "output"), new StringWriter());
        var github = GitHubActionsTests.Active(summary, output, console, _redaction);
        github.AppendSummary(StepSummary.Render(report));
        github.SetOutput("password", Password);
        github.Annotate(AnnotationLevel.Error, Password, Password);
        using (var writer = new RedactingWriter(console, _redaction))
        {
            var terminal = Terminal.Create(writer, redirected: true, _ => null);
            foreach (var stage in report.Stages) RunSummary.WriteStage(terminal, stage, _redaction);
            RunSummary.WriteEnd(terminal, new RunSubject(), report.Stages, hasReport: true, _redaction);
            writer.WriteLine(new StageException(Password, Password).ToString());
            writer.Write(new ClusterCredentials("elastic", Password));
        }
        var written = Directory.GetFiles(_folder, "*", SearchOption.AllDirectories)
            .Select(File.ReadAllText)
            .Append(console.ToString())
            .ToList();
        Assert.Equal(6, written.Count);
        foreach (var form in Forms.Append(Markdown.Inline(Password)))
            Assert.Equal(0, written.Count(text => text.Contains(form, StringComparison.Ordinal)));
        Assert.All(written, text => Assert.Contains(Redaction.Mark, text.Replace("\\[redacted\\]", Redaction.Mark)));
    }

    [Fact]
    public async Task Credentials_OfDirectAccess_AreRegisteredAndSentInTheHeaderOnly()
    {
        using var node = new Quorum.Tests.Base.Clients.Elasticsearch.ScriptedNode(200, "{}");
        var redaction = new Redaction();
        using var http = new HttpClient(DirectAccess.Create(null, new("elastic", Password), redaction));
        await http.GetStringAsync(node.Address);
        var request = node.Requests.Single();
        Assert.Contains($"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"elastic:{Password}"))}", request.Headers);
        Assert.DoesNotContain(Password, request.Path);
        Assert.DoesNotContain(Password, redaction.Apply(Password));
    }

    [Theory]
    [InlineData("sixsix", "sixsix")]
    [InlineData("first\n0123456789abcdef", "0123456789abcdef")]
    [InlineData("first\n-0123456789abcdef", "-0123456789abcdef")]
    public void Secret_OrItsLineThatIsJustLongEnough_IsRedacted(string secret, string printed)
    {
        _redaction.Add(secret);

        Assert.Equal(Redaction.Mark, _redaction.Apply(printed));
    }

    [Fact]
    public void Secret_ThatSharesALineWithAKnownOne_IsStillRegistered()
    {
        _redaction.Add("a line of both secrets\nonly in the first secret");
        _redaction.Add("a line of both secrets\nonly in the second secret");

        Assert.Equal(Redaction.Mark, _redaction.Apply("only in the second secret"));
    }

    [Fact]
    public void Variable_WithAHarmlessSuffixInTheMiddle_IsSecret() =>
        Assert.True(SecretVariables.IsSecret("ACTIONS_ID_TOKEN_REQUEST_TOKEN"));

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
