using System.Net;
using Quorum.Base.Clients.Aws.Pacing;

namespace Quorum.Tests.Base.Clients.Access;

public sealed class RateLimitingHandlerTests
{
    private const string Throttled = "400 <Code>Throttling</Code>", Lost = "lost";

    [Theory]
    [InlineData(200, 2, Throttled, "200")]
    [InlineData(200, 3, Lost, "503", "200")]
    [InlineData(503, 4, "503", "503", "503", "503", "200")]
    [InlineData(403, 1, "403 <Code>AccessDenied</Code>", "200")]
    public async Task Call_ThatFails_IsRepeatedOnlyWhereThatMayHelp(int status, int attempts, params string[] answers)
    {
        var remaining = new Queue<string>(answers);
        var aws = new StubHandler(_ => Respond(remaining.Dequeue()));
        using var client = new HttpClient(new RateLimitingHandler(new(new ManualClock()), "sts") { InnerHandler = aws });

        using var response = await client.GetAsync(new Uri("http://127.0.0.1:1/"), TestContext.Current.CancellationToken);

        Assert.Equal((status, attempts), ((int)response.StatusCode, aws.Requests.Count));
    }

    private static HttpResponseMessage Respond(string answer)
    {
        if (answer == Lost) throw new HttpRequestException(HttpRequestError.ResponseEnded);

        var status = Enum.Parse<HttpStatusCode>(answer[..3]);
        return StubHandler.Response(answer[3..], status);
    }
}
