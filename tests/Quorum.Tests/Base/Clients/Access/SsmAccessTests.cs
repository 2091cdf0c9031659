using System.Security.Cryptography;
using System.Text;
using Amazon.Runtime;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout.Driving;
using Quorum.Tests.Base.Clients.Elasticsearch;

namespace Quorum.Tests.Base.Clients.Access;

public sealed class SsmAccessTests : IDisposable
{
    private const string Password = "p'a\"s\\s w$rd";
    private static readonly SsmAccessOptions Options = new("elastic", "/quorum/x/elastic-password", null)
    {
        CurlTimeout = TimeSpan.FromSeconds(10),
    };
    private readonly string _folder = Directory.CreateTempSubdirectory("quorum-bastion-").FullName;
    private readonly List<string> _silent = [];
    private readonly Amazon.SimpleSystemsManagement.IAmazonSimpleSystemsManagement _ssm;
    private readonly Bastion _bastion;
    private readonly HttpMessageInvoker _http;

    public SsmAccessTests()
    {
        var (ssm, bastion) = Bastion.Create(_folder, new Dictionary<string, string> { ["/quorum/x/elastic-password"] = Password });
        (_ssm, _bastion) = (ssm, bastion);
        _http = new HttpMessageInvoker(new SsmAccess(ssm, _ => Task.FromResult("i-bastion"), Options, new ManualClock(), _silent.Add));
    }

    [Fact]
    public async Task Request_WithABody_ArrivesAsItWasWithTheBastionsOwnCredentials()
    {
        using var node = new ScriptedNode(201, """{"_id":"1","result":"created"}""");
        var source = """{"text":"it's \"quoted\" $HOME `id` \\ ü"}""";
        await Client(node).CreateDocumentAsync("i", "a'b c", source, default);
        var request = node.Requests.Single();
        Assert.Equal(("PUT", "/i/_create/a%27b%20c", source), (request.Method, request.Path, request.Body));
        Assert.Contains($"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"elastic:{Password}"))}", request.Headers);
        Assert.Contains("Content-Type: application/json", request.Headers);
    }

    [Fact]
    public async Task Request_Password_IsInNoCommandThatSsmKeeps()
    {
        using var node = new ScriptedNode(200, Answers.Root);
        await Client(node).RootAsync(default);
        Assert.All(_bastion.Commands, command => Assert.DoesNotContain(Password, command.Parameters["commands"][0]));
        Assert.All(_bastion.Commands, command => Assert.InRange(command.Comment.Length, 1, 100));
        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            _http.SendAsync(
                new HttpRequestMessage(HttpMethod.Get, node.Address) { Headers = { Authorization = new("Basic", "x") } }, default));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Answer_PastTheOutputLimit_ComesBackWholeInPieces()
    {
        // Random text does not compress, so it needs several pieces.
        var text = Convert.ToHexString(RandomNumberGenerator.GetBytes(60_000));
        using var node = new ScriptedNode(200, $$"""[{"index":"{{text}}","shard":"0","prirep":"p","state":"STARTED"}]""");
        var shard = Assert.Single(await Client(node).ShardsAsync(default));
        Assert.Equal(text, shard.Index);
        Assert.Single(node.Requests);
        Assert.True(_bastion.Commands.Count > 3, $"{_bastion.Commands.Count}");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Output_CutBelowOurPieces_IsNoticedAndTheRestIsFetched()
    {
        // SSM keeps less than one of our pieces. Its notice is not data, and the answer must still be complete.
        _bastion.OutputLimit = 9_000;
        var text = Convert.ToHexString(RandomNumberGenerator.GetBytes(30_000));
        using var node = new ScriptedNode(200, $$"""[{"index":"{{text}}","shard":"0","prirep":"p","state":"STARTED"}]""");
        Assert.Equal(text, Assert.Single(await Client(node).ShardsAsync(default)).Index);
        Assert.Single(node.Requests);
    }

    [Fact]
    public async Task OwnState_ThroughTheBastion_IsAskedForInTheApiOfVersion8()
    {
        using var node = new ScriptedNode(200, "{}");

        await Client(node).LocalViewAsync(default);

        Assert.Contains("compatible-with=8", Assert.Single(node.Requests).Headers);
    }

    [Fact]
    public async Task Output_CutToNothing_IsAnErrorAndNotHalfAnAnswer()
    {
        _bastion.OutputLimit = 20;
        using var node = new ScriptedNode(200, Answers.Root);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).RootAsync(default));
        Assert.Contains("the output was truncated", e.InnerException!.Message);
    }

    [Fact]
    public async Task Answer_AnErrorOfElasticsearch_IsTheSameAsDirectly()
    {
        using var node = new ScriptedNode(503, Answers.NoMaster);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).RootAsync(default));
        Assert.Equal("master_not_discovered_exception", e.Type);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Node_ThatIsGone_IsUnreachableSoThatAWriteMayGoToTheNext()
    {
        using var node = new ScriptedNode(201, """{"_id":"1","result":"created"}""");
        var client = new ElasticsearchClient(_http, [ScriptedNode.Nobody(), node.Address], Slow, new ManualClock());
        await client.CreateDocumentAsync("i", "1", "{}", default);
        Assert.Single(node.Requests, request => request.Method == "PUT");
    }

    [Fact]
    public async Task Write_AnswerOfSendCommandLost_IsNeverRepeated()
    {
        using var node = new ScriptedNode(201, """{"_id":"1","result":"created"}""");
        _bastion.AfterSend = _ => throw new AmazonServiceException("connection reset");
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).CreateDocumentAsync("i", "1", "{}", default));
        Assert.Equal((ElasticsearchException.TypeNoAnswer, false), (e.Type, e.HadNoEffect));
        Assert.Single(node.Requests);
    }

    [Fact]
    public async Task Write_WhoseSendCommandTimesOut_IsNotTakenForAConnectTimeout()
    {
        using var node = new ScriptedNode(201, "{}");
        _bastion.AfterSend = _ => throw new TaskCanceledException("timed out", new TimeoutException());
        var nodes = new NodeFailover(_http, [node.Address, node.Address]);

        await Assert.ThrowsAsync<HttpRequestException>(() => nodes.SendAsync(new(HttpMethod.Post, $"{node.Address}i/_doc"), default));

        Assert.Single(node.Requests);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Read_AnswerOfSendCommandLost_IsAskedAgain()
    {
        using var node = new ScriptedNode(200, Answers.Root);
        _bastion.AfterSend = number =>
        {
            if (number == 1) throw new AmazonServiceException("connection reset");
        };
        Assert.Equal("es-a1", (await Client(node).RootAsync(default)).Name);
        Assert.Equal(2, node.Requests.Count);
    }

    [Fact]
    public async Task Bastion_Gone_IsUnreachableAndSaysSo()
    {
        _bastion.BeforeSend = _ => throw new InvalidInstanceIdException("not connected");
        using var node = new ScriptedNode(200, Answers.Root);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).CreateDocumentAsync("i", "1", "{}", default));
        Assert.Equal((ElasticsearchException.TypeUnreachable, true), (e.Type, e.HadNoEffect));
        Assert.Contains("the bastion i-bastion is not connected", e.InnerException!.Message);
    }

    /// <summary>An agent that gets a command late does not run it, so it may be sent to somebody else.</summary>
    [Fact]
    public async Task Command_NeverDelivered_HadNoEffectAndNamesTheSilentInstance()
    {
        _bastion.StatusInstead = "Pending";
        using var node = new ScriptedNode(200, Answers.Root);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).CreateDocumentAsync("i", "1", "{}", default));
        Assert.Equal((ElasticsearchException.TypeUnreachable, true), (e.Type, e.HadNoEffect));
        Assert.All(_bastion.Commands, command => Assert.Equal(30, command.TimeoutSeconds));
        Assert.Contains("i-bastion", _silent);
    }

    [Theory]
    [InlineData("DeliveryTimedOut", ElasticsearchException.TypeUnreachable)]
    [InlineData("Undeliverable", ElasticsearchException.TypeUnreachable)]
    [InlineData("ExecutionTimedOut", ElasticsearchException.TypeNoAnswer)]
    [InlineData("Cancelled", ElasticsearchException.TypeNoAnswer)]
    [InlineData("InProgress", ElasticsearchException.TypeNoAnswer)]
    public async Task Command_ThatDoesNotSucceed_IsToldApartByWhetherItMayHaveRun(string status, string type)
    {
        _bastion.StatusInstead = status;
        using var node = new ScriptedNode(200, Answers.Root);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).CreateDocumentAsync("i", "1", "{}", default));
        Assert.Equal(type, e.Type);
    }

    [Fact]
    public async Task Parameter_Missing_IsNoAnswerAndNothingIsSent()
    {
        File.Delete(Path.Combine(_folder, "_quorum_x_elastic-password"));
        using var node = new ScriptedNode(200, Answers.Root);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).CreateDocumentAsync("i", "1", "{}", default));
        Assert.Contains("the bastion's role cannot read an SSM parameter", e.Reason);
        Assert.Empty(node.Requests);
    }

    [Fact]
    public async Task Request_BodyTooLargeForSsm_IsRefusedByName()
    {
        using var node = new ScriptedNode(200, "{}");
        var source = $$"""{"x":"{{Convert.ToHexString(RandomNumberGenerator.GetBytes(60_000))}}"}""";
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).CreateDocumentAsync("i", "1", source, default));
        Assert.Contains("send fewer documents", e.Reason);
        Assert.Empty(_bastion.Commands);
    }

    [Fact]
    public async Task Requests_ThatWaitTogether_ShareOneCommandAndOneReadOfThePassword()
    {
        using var node = new ScriptedNode(request => new(200, request.Path));
        var gate = new TaskCompletionSource();
        var clock = new ManualClock { OnDelay = (_, _) => gate.Task };
        using var http = new HttpMessageInvoker(new SsmAccess(_ssm, _ => Task.FromResult("i-bastion"), Options, clock));
        var gone = http.SendAsync(new(HttpMethod.Get, ScriptedNode.Nobody()), default);
        var asked = Enumerable.Range(0, 9).Select(n => http.SendAsync(new(HttpMethod.Put, $"{node.Address}{n}"), default)).ToList();
        gate.SetResult();

        for (var n = 0; n < asked.Count; n++) Assert.Equal($"/{n}", await (await asked[n]).Content.ReadAsStringAsync());
        Assert.Equal(HttpRequestError.ConnectionError, (await Assert.ThrowsAsync<HttpRequestException>(() => gone)).HttpRequestError);
        Assert.Single(_bastion.Commands);
        Assert.Single(File.ReadAllLines(Path.Combine(_folder, "reads")));
    }

    [Fact]
    public async Task Document_OfAnEarlierRelease_GetsOneRequestAtATime()
    {
        var options = Options with { Document = "q-smoke" };
        using var http = new HttpClient(new SsmAccess(_ssm, _ => Task.FromResult("i-bastion"), options, new ManualClock()));
        var answers = await Task.WhenAll(Enumerable.Range(1, 3).Select(n => http.GetStringAsync($"https://es-a{n}.q.internal:9200/")));
        Assert.Equal(["{}", "{}", "{}"], answers);
        var asked = _bastion.Commands.Where(command => command.Parameters["do"] is ["ask"]);
        Assert.Equal(["es-a1", "es-a2", "es-a3"], asked.Select(command => command.Parameters["node"][0]).Order());
    }

    [Fact]
    public async Task Command_RefusedBySsm_SaysSoWithTheNextStep()
    {
        _bastion.BeforeSend = _ => throw Refusal("AccessDeniedException");
        using var node = new ScriptedNode(200, Answers.Root);
        var e = await Assert.ThrowsAsync<StageException>(() => Client(node).RootAsync(default));
        Assert.Contains("AWS refused the SSM command (AWS-RunShellScript): AccessDeniedException: no", e.Message);
        Assert.Contains("ProvisionInfra", e.Remedy.ToString());
    }

    [Fact]
    public async Task Command_Throttled_IsSentAgainAndThenToldAsSuch()
    {
        _bastion.BeforeSend = number => _ = number == 3 ? 0 : throw Refusal("ThrottlingException");
        using var node = new ScriptedNode(201, "{}");
        await Client(node).CreateDocumentAsync("i", "1", "{}", default);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).CreateDocumentAsync("i", "2", "{}", default));
        Assert.Contains("throttled: Systems Manager throttles the command", e.Message);
        Assert.True(e is { HadNoEffect: true, IsTemporary: true });
        Assert.Single(node.Requests);
    }

    [Fact]
    public async Task BastionLookup_RefusedByEc2_DoesNotBlameSystemsManager()
    {
        var refusal = new RefusedPortException("no", Refusal("UnauthorizedOperation"));
        using var http = new HttpMessageInvoker(new SsmAccess(_ssm, _ => throw refusal, Options, new ManualClock(), _silent.Add));
        using var node = new ScriptedNode(200, Answers.Root);
        var client = new ElasticsearchClient(http, [node.Address], Slow, new ManualClock());

        var failure = await Assert.ThrowsAsync<StageException>(() => client.RootAsync(default));

        Assert.StartsWith("AWS refused the lookup", failure.Message);
    }

    [Fact]
    public async Task Error_ThatQuotesADocument_ComesWithoutItsReason()
    {
        using var node = new ScriptedNode(400, """{"error":{"type":"x","reason":"Preview of field's value: 'Ada \"L\"'"}}""");
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).RootAsync(default));
        Assert.StartsWith("left out", e.Reason);
        var digest = await Assert.ThrowsAsync<ElasticsearchException>(async () =>
        {
            var client = Client(node);
            await Assert.ThrowsAsync<ElasticsearchException>(() => client.RootAsync(default));
            await client.DigestAsync("i");
        });
        Assert.StartsWith("from POST /i/_refresh", digest.Reason);
    }

    /// <summary>Snapshots of earlier releases hold the checksum that the direct way makes.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Digest_OnTheBastion_IsThatOfTheDirectWay()
    {
        const string page = """
            {"_scroll_id":"s","hits":{"hits":[{"_id":"\uff5e","_source" : { "a" : 1.50e3, "_source":"}],\" ü" } },
            {"_source":{"n":[ 12345678901234567890123 ]},"_id":"😀"},{"_id":"no source"}]}}
            """;
        using var node = new ScriptedNode(
            request => new(200, request.Path.Contains("/i/_search") ? page : """{"count":3,"hits":{"hits":[]}}"""));
        using var direct = new HttpMessageInvoker(DirectAccess.Create(null, null, new()));
        var digest = await new ElasticsearchClient(direct, [node.Address], Slow).DigestAsync("i");
        Assert.Equal((3, digest), (digest.Count, await Client(node).DigestAsync("i")));
        Assert.Equal(2, _bastion.Commands.Count);
    }

    private static AmazonServiceException Refusal(string code) =>
        new("no", new IOException("names only a type"), ErrorType.Sender, code, "", System.Net.HttpStatusCode.BadRequest);

    [Theory]
    [InlineData("")]
    [InlineData("quorum other 0 10 200 application/json\nabcd")]
    [InlineData("sh: curl: not found\n")]
    [InlineData("quorum id 0 ten 200 x\nabcd")]
    public void Output_OfSomethingElse_IsRefused(string output) =>
        Assert.Throws<HttpRequestException>(() => CurlOutput.Parse(output, "id"));

    [Fact]
    public void Output_CutBySsm_EndsBeforeTheNotice()
    {
        var parsed = CurlOutput.Parse("quorum id 0 50000 200 application/json\nabcd+/\n---Output truncated---", "id");
        Assert.Equal(("abcd+/", 50000, "application/json"), (parsed.Piece, parsed.TotalCharacters, parsed.ContentType));
    }

    public void Dispose()
    {
        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static readonly ElasticsearchClientOptions Slow = new() { AttemptTimeout = TimeSpan.FromSeconds(60), Rounds = 1 };

    private ElasticsearchClient Client(ScriptedNode node) => new(_http, [node.Address], Slow, new ManualClock());
}
