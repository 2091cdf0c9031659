using System.Text;
using System.Text.Json;
using CsCheck;
using Quorum.Foundation;

namespace Quorum.Tests.Hosting.Reports;

public sealed class SecretPatternTests
{
    private const string Secret = "Zq7xKw9vTr";

    private static readonly string[] Fragments =
    [
        "token", "password", "X-Api-Key", "Authorization", "Bearer ", "https://", "://", "ann", "host.test", "--", " -u ", "?key", "eyJ",
        "=", ":", ": ", "@", "/", "&", ";", " ", "\n", "\"", "'", "\\", "$", "{{", "1", Secret, Redaction.Mark,
        "-----BEGIN PRIVATE KEY-----",
    ];

    private static readonly Gen<string> Texts =
        Gen.Int[0, Fragments.Length - 1].Array[0, 24].Select(picks => string.Concat(picks.Select(pick => Fragments[pick])));

    private readonly Redaction _redaction = new();

    [Theory]
    [InlineData("https://a.test/b?v=1&access_token=§&w=2")]
    [InlineData("https://a.test/b?sig=§")]
    [InlineData("https://§@a.test/b")]
    [InlineData("https://hooks.slack.com/services/§")]
    [InlineData("curl -H 'X-Api-Key: §' -u ann:§ a.test")]
    [InlineData("Authorization: Token §")]
    [InlineData("agent --api-key § --password '§' --token=§")]
    [InlineData("A_TOKEN=$A,DB_PASS=§; -Dhttps.proxyPassword=§")]
    [InlineData("""{"salt": "§","user":"ann"}""")]
    [InlineData("""bootCommands=["export TOKEN=\"§\"","echo 'license_key: §'"]""")]
    [InlineData("ctx['api_key'] = '§';")]
    [InlineData("""{"password":"§"}""", "two \\\" words")]
    [InlineData("https://§@a.test/b", "ann:a@b")]
    [InlineData("https://§@a.test/b", "ann:a/b")]
    [InlineData("https://§@a.test/b", "ann@corp.test:word")]
    [InlineData("proxy=§@proxy:3128", "ann:word")]
    [InlineData("use § here", $"ghp_{Secret}{Secret}")]
    [InlineData("use § here", $"eyJ{Secret}.eyJ{Secret}.{Secret}")]
    public void Secret_InARecognisedForm_IsMaskedAndNothingElse(string template, string secret = Secret)
    {
        var masked = _redaction.Apply(template.Replace("§", secret));

        Assert.Equal(template.Replace("§", Redaction.Mark), masked);
        Assert.Equal(Markdown.Escape(masked), _redaction.Apply(Markdown.Escape(masked)));
    }

    [Theory]
    [InlineData("analyzer.tokenizer", "standard")]
    [InlineData("filter.shingles.filler_token", "none")]
    [InlineData("tokenizer.max_token_length", "255")]
    [InlineData("mappings.properties.password.type", "keyword")]
    [InlineData("secret_name", "search/prod")]
    [InlineData("secret", "arn:aws:secretsmanager:eu-west-1:111122223333:secret:search-Ab12Cd")]
    [InlineData("api_key", "90d")]
    [InlineData("own_password", "true")]
    [InlineData("token", "{{session.token}}")]
    [InlineData("grok.patterns", "token=%{WORD:token} password=\"%{DATA:password}\"")]
    [InlineData("script.source", "if (ctx.token=='none') ctx.token=params.fallback")]
    [InlineData("script.source", "headers['Authorization'] = 'Basic ' + login")]
    [InlineData("image", "elasticsearch:8.19.21@sha256:0123456789abcdef")]
    [InlineData("url", "https://es.test:9200/_component_template/logs@custom ssh://git@a.test/b")]
    [InlineData("json", """{"url":"http://es.test:9200","mail":"ann@a.test","password":"","a":"b"}""")]
    [InlineData("message", "to give the user a new password: ./build.sh Docs access; use --api-key on the command line")]
    [InlineData("options", "kmsKey=own;secretsProvider=awskms://alias/state?region=eu-west-1")]
    public void Value_ThatIsOrdinary_IsNoSecret(string name, string value) => Assert.False(_redaction.IsSecret(name, value));

    [Theory]
    [InlineData("enrol ")]
    [InlineData("enrol  ")]
    [InlineData("enrol   ")]
    public void Secret_InsideEncodedText_IsMaskedAtEachAlignment(string prefix)
    {
        var encoded = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{prefix}{Secret} now"));
        Assert.Equal(encoded, _redaction.Apply(encoded));

        _redaction.Add(Secret);

        Assert.Equal($"data {Redaction.Mark}", _redaction.Apply($"data {encoded}"));
    }

    [Fact]
    public void Writer_OfData_MasksOnlyWhatIsCertain()
    {
        using var output = new StringWriter();
        using var writer = new RedactingWriter(output, _redaction) { Masked = _redaction.ApplyToData };

        writer.Write("""{"token":"quick","url":"https://ann:word@a.test"}""");

        Assert.Equal("""{"token":"quick","url":"https://[redacted]@a.test"}""", output.ToString());
    }

    [Fact]
    public void Text_OfAnyFragments_IsMaskedOnlyOnce() => Texts.Seeded().Sample(
        text =>
        {
            var masked = _redaction.Apply(text);
            Assert.Equal(masked, _redaction.Apply(masked));
        },
        iter: 3000);

    [Fact]
    public void Json_OfAnyFragments_KeepsItsStructure() => Texts.Array[3].Seeded().Sample(
        texts =>
        {
            var masked = _redaction.ApplyToJson(JsonSerializer.Serialize(texts));
            Assert.Equal(texts.Select(_redaction.Apply), JsonSerializer.Deserialize<string[]>(masked));
        },
        iter: 500);

    /// <summary>A pattern that took quadratic time would not finish these texts within the run's time limit.</summary>
    [Theory]
    [Trait(Tier.Name, Tier.Scheduled)]
    [InlineData("a.")]
    [InlineData("://a:")]
    [InlineData("x-")]
    [InlineData("eyJ-")]
    [InlineData("token=\\\"")]
    [InlineData("token: 1")]
    [InlineData("=a:b@")]
    public void Text_ThatAlmostMatchesEverywhere_IsSearchedToItsEnd(string piece)
    {
        var text = string.Concat(Enumerable.Repeat(piece, 500_000));

        Assert.EndsWith($" salt={Redaction.Mark}", _redaction.Apply($"{text}\n salt={Secret}"));
    }
}
