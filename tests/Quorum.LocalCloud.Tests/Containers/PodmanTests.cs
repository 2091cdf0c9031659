using Docker.DotNet.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Quorum.LocalCloud.Containers;

namespace Quorum.LocalCloud.Tests.Containers;

public sealed class PodmanTests
{
    private static async Task<List<string>> RequestsAsync(Func<Podman, Task> act)
    {
        var requests = new List<string>();
        var socket = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.ListenUnixSocket(socket));
        await using var app = builder.Build();
        app.Run(context =>
        {
            requests.Add($"{context.Request.Method} {context.Request.Path}{context.Request.QueryString}");
            return Task.CompletedTask;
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
