using System.Net;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;

namespace Quorum.Tests.Base.Clients.Access;

public sealed class SigningHandlerTests
{
    private static readonly DateTimeOffset AwsTime = new(2020, 2, 3, 4, 5, 6, TimeSpan.Zero);

    [Fact]
    public async Task Call_WithASessionsKey_HasAwssOwnHeadersSigned()
    {
        string? authorization = null;
        var aws = new StubHandler(request =>
        {
            authorization = string.Concat(request.Headers.NonValidated["Authorization"]);
            return StubHandler.Response("");
        });
        var key = new SessionAWSCredentials("id", "key", "token");
        using var http = new HttpClient(new SigningHandler(key, "eu-west-1", "pricing") { InnerHandler = aws });
        http.DefaultRequestHeaders.Add("X-Amz-Target", "GetProducts");

        using var response = await http.PostAsync("http://127.0.0.1/", new StringContent("{}"), TestContext.Current.CancellationToken);

        Assert.Matches("/eu-west-1/pricing/.*host;x-amz-content-sha256;x-amz-date;x-amz-security-token;x-amz-target,", authorization);
    }

    [Theory]
    [InlineData("Signature expired: it is earlier than now", HttpStatusCode.OK, 2)]
    [InlineData("Signature not yet current: it is later than now", HttpStatusCode.OK, 2)]
    [InlineData("<Code>RequestExpired</Code>", HttpStatusCode.OK, 2)]
    [InlineData("<Code>AccessDenied</Code>", HttpStatusCode.Forbidden, 1)]
    public async Task Call_ThatAwsRefuses_IsSignedAgainInAwsTimeOnlyIfTheClockIsWrong(string refusal, HttpStatusCode expected, int calls)
    {
        var aws = new StubHandler(Respond);
        var signing = new SigningHandler(new BasicAWSCredentials("id", "key"), "eu-west-1", "sns") { InnerHandler = aws };
        using var http = new HttpClient(signing);

        using var response = await http.PostAsync("http://127.0.0.1/", new StringContent("body"), TestContext.Current.CancellationToken);

        Assert.Equal((expected, calls), (response.StatusCode, aws.Requests.Count));

        HttpResponseMessage Respond(HttpRequestMessage request)
        {
            var isInTime = request.Headers.GetValues("X-Amz-Date").Single() == "20200203T040506Z";
            var answer = isInTime ? StubHandler.Response("") : StubHandler.Response(refusal, HttpStatusCode.Forbidden);
            answer.Headers.Date = AwsTime;
            return answer;
        }
    }
}
