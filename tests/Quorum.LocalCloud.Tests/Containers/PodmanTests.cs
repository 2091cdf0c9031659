using Docker.DotNet.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Containers;

namespace Quorum.LocalCloud.Tests.Containers;

public sealed class PodmanTests
{
    private static async Task<List<string>> RequestsAsync(Func<Podman, Task> act, int status = 200, string answer = "")
    {
        var requests = new List<string>();
        var socket = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.ListenUnixSocket(socket));
        await using var app = builder.Build();
        app.Run(context =>
        {
            requests.Add($"{context.Request.Method} {context.Request.Path}{context.Request.QueryString}");
            context.Response.StatusCode = status;
            return context.Response.WriteAsync(answer);
        });
        await app.StartAsync();
        await act(new(socket));
        return requests;
    }

    [Theory]
    [InlineData("Podman Engine", true)]
    [InlineData("Engine", false)]
    public void Of_AnEngine_KnowsPodmanByItsComponent(string name, bool isPodman) =>
        Assert.Equal(isPodman, Podman.Of(new() { Components = [new() { Name = name }] }, new("unix:///engine.sock")) is not null);

    [Theory]
    [InlineData(200, "{\"stream\":\"Copying\"}\n{\"id\":\"1\"}\n", "")]
    [InlineData(200, "{\"stream\":\"Trying\"}\n{\"error\":\"manifest unknown\"}\n", "manifest unknown")]
    [InlineData(404, "Not Found\n", "404 Not Found")]
    public async Task Pull_FromTheEmbeddedRegistry_AllowsPlainHttpAndReturnsTheError(int status, string answer, string error)
    {
        var requests = await RequestsAsync(
            async podman => Assert.Equal(error, await podman.PullAsync("r/es", new(), default)), status, answer);

        Assert.Equal(["POST /v4.0.0/libpod/images/pull?reference=r%2Fes&tlsVerify=false"], requests);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(10, false)]
    [InlineData(13, true)]
    public async Task HealthCheck_EveryTenSeconds_IsRunOnlyWhenOverdue(int? secondsAgo, bool isRun)
    {
        var now = DateTime.UnixEpoch;
        var health = secondsAgo is { } seconds ? new Health { Log = [new() { End = now.AddSeconds(-seconds) }] } : new();

        var requests = await RequestsAsync(podman => podman.CheckIfOverdueAsync("c1", health, TimeSpan.FromSeconds(10), now, default));

        Assert.Equal(isRun, requests.Contains("GET /v4.0.0/libpod/containers/c1/healthcheck"));
    }
}
