using System.Net;
using Quorum.Clients.Aws.Pacing;

namespace Quorum.Tests.Clients.Access;

public sealed class PacedHandlerTests
{
    private const string Throttled = "400 <Code>Throttling</Code>", Lost = "lost";

    [Theory]
    [InlineData(200, 2, Throttled, "200")]
    [InlineData(200, 3, Lost, "503", "200")]
    [InlineData(503, 4, "503", "503", "503", "503", "200")]
    [InlineData(403, 1, "403 <Code>AccessDenied</Code>", "200")]
    public async Task Call_ThatFails_IsRepeatedOnlyWhereThatMayHelp(int status, int attempts, params string[] answers)
    {
        var aws = new Answers(answers);
        using var client = new HttpClient(new PacedHandler(new(), "sts") { InnerHandler = aws });

        using var response = await client.GetAsync(new Uri("http://127.0.0.1:1/"), TestContext.Current.CancellationToken);

        Assert.Equal((status, attempts), ((int)response.StatusCode, aws.Attempts));
    }

    private sealed class Answers(string[] answers) : HttpMessageHandler
    {
        public int Attempts { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var answer = answers[Attempts++];
            if (answer == Lost) throw new HttpRequestException(HttpRequestError.ResponseEnded);

            var status = Enum.Parse<HttpStatusCode>(answer[..3]);
            return Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(answer[3..]) });
        }
    }
}
