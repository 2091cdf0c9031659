using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Containers;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Kernel;

namespace Quorum.LocalCloud.Host;

/// <summary><c>/_quorum/health</c> and <c>/_quorum/shutdown</c>.</summary>
internal static class Admin
{
    public static void Map(WebApplication app, World world, Action<bool> shutdown)
    {
        app.MapOwn("GET", "health", async context =>
        {
            var runtime = world.Find<RuntimeChoice>() ?? new RuntimeChoice("none", "no task runtime is registered");
            var (baseImage, engineError) = await FindBaseImageAsync(runtime, $"{context.Request.Query["baseImages"]}");
            return new
            {
                status = "ok",
                version = typeof(Admin).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion,
                modules = new[] { typeof(Admin).Module, typeof(EventQueue).Module }
                    .Select(module => new { name = module.ScopeName, id = module.ModuleVersionId }),
                pid = Environment.ProcessId,
                folder = world.Folder,
                port = world.Port,
                region = world.Region,
                runtime = runtime.Name,
                runtimeReason = runtime.Reason,
                baseImage,
                engineError,
                platform = runtime.Platform,
                seed = world.Options.Seed,
            };
        });
        app.MapPost("/_quorum/shutdown", async context =>
        {
            var forget = context.Request.Query["forget"] == "true";
            await HostJson.WriteAsync(context, new { status = "stopping", forget });
            await context.Response.CompleteAsync();
            shutdown(forget);
        });
        app.MapFallback(context => HostJson.WriteAsync(
            context,
            new { message = $"{context.Request.Method} {context.Request.Path} is not supported by the embedded AWS" },
            StatusCodes.Status404NotFound));
    }

    /// <summary>Asks the Docker engine again, because an upgrade needs another base image than the one that was found at startup.</summary>
    private static async Task<(string BaseImage, string? EngineError)> FindBaseImageAsync(RuntimeChoice runtime, string wanted)
    {
        if (wanted.Length == 0 || runtime.FirstOfAsync is not { } ask) return (runtime.BaseImage, null);

        try
        {
            return (await ask(wanted.Split(',')) ?? "", null);
        }
        catch (Exception failure) when (ContainerRuntime.IsEngineFailure(failure))
        {
            return (runtime.BaseImage, failure is OperationCanceledException ? "The request timed out." : failure.Message);
        }
    }
}
