using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Quorum.LocalCloud.Ecs;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Oci;

/// <summary>
/// The OCI distribution protocol under <c>/v2/</c>: what docker, skopeo and the pipeline need to push and pull. The rest is refused by its
/// name.
/// </summary>
internal sealed class RegistryArea(World world, RegistryStore store, RegistryTokens tokens)
{
    public static void Map(WebApplication app, World world)
    {
        var blobs = new BlobStore(Path.Combine(world.Folder, "blobs"));
        var store = new RegistryStore(world, blobs);
        var tokens = new RegistryTokens(Path.Combine(world.Folder, "state", "registry.key"), () => world.UtcNow);
        world.Set(blobs);
        world.Set(store);
        world.Set(tokens);
        world.Set(new RegistryImages(world, store));
        world.Set<IImageLookup>(world.Get<RegistryImages>());
        app.Map("/v2/{**path}", new RegistryArea(world, store, tokens).HandleAsync);
        var removed = blobs.RemoveOrphans(store.Referenced());
        if (removed > 0) world.Log.Write($"the registry removed {removed} unreferenced blobs");
    }

    /// <summary>The blob's bytes with the headers of the protocol, whole or a range.</summary>
    public static Task SendAsync(HttpContext context, BlobStore blobs, string digest)
    {
        context.Response.Headers["Docker-Content-Digest"] = digest;
        var tag = new EntityTagHeaderValue($"\"{digest}\"");
        return TypedResults.PhysicalFile(blobs.PathOf(digest), "application/octet-stream", entityTag: tag, enableRangeProcessing: true)
            .ExecuteAsync(context);
    }

    private async Task HandleAsync(HttpContext context)
    {
        world.Touch();
        context.Response.Headers["Docker-Distribution-Api-Version"] = "registry/2.0";
        try
        {
            await AnswerAsync(context, tokens.Role(context.Request.Headers.Authorization.ToString()));
        }
        catch (OciException e) when (!context.Response.HasStarted)
        {
            world.Log.Write($"{context.Request.Method} {context.Request.Path} → {e.Status} {e.Code} {e.Message}");
            if (e.Status == StatusCodes.Status401Unauthorized)
                context.Response.Headers.WWWAuthenticate = $"Basic realm=\"http://{context.Request.Host}/\",service=\"ecr.amazonaws.com\"";
            await HostJson.WriteAsync(context, new { errors = new[] { new { code = e.Code, message = e.Message } } }, e.Status);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // the client went away; an upload keeps what arrived
        }
    }

    /// <summary>Repository names hold slashes, so a path is read from its end.</summary>
    private Task AnswerAsync(HttpContext context, string role)
    {
        var path = $"{context.Request.RouteValues["path"]}";
        if (path.Length == 0) return HostJson.WriteAsync(context, new { });
        var (name, kind, reference) = path.Split('/') switch
        {
            [.. var parts, "blobs", "uploads", var id] => (parts, "uploads", id),
            [.. var parts, "blobs", var digest] => (parts, "blobs", digest),
            [.. var parts, "manifests", var tag] => (parts, "manifests", tag),
            [.. var parts, "tags", "list"] => (parts, "tags", ""),
            [.. var parts, "referrers", var digest] => (parts, "referrers", digest),
            _ => throw new OciException(404, "UNSUPPORTED", $"The embedded registry does not support the path /v2/{path}."),
        };
        var repository = string.Join('/', name);
        if (!RegistryLimits.IsRepository(repository))
            throw new OciException(400, "NAME_INVALID", $"'{repository}' is not a repository name.");
        var method = context.Request.Method;
        (string Right, Func<HttpContext, string, string, Task> Answer) call = (kind, method) switch
        {
            ("blobs", "HEAD") => ("BatchCheckLayerAvailability", BlobAsync),
            ("blobs", "GET") => ("GetDownloadUrlForLayer", BlobAsync),
            ("uploads", "POST") => ("InitiateLayerUpload", BeginAsync),
            ("uploads", "PATCH") => ("UploadLayerPart", AppendAsync),
            ("uploads", "PUT") => ("CompleteLayerUpload", FinishAsync),
            ("uploads", "DELETE") => ("UploadLayerPart", CancelAsync),
            ("manifests", "GET" or "HEAD") => ("BatchGetImage", ManifestAsync),
            ("manifests", "PUT") => ("PutImage", PutManifestAsync),
            ("tags", "GET") when !context.Request.QueryString.HasValue => ("BatchGetImage", TagsAsync),
            ("referrers", "GET") when !context.Request.QueryString.HasValue => ("BatchGetImage", ReferrersAsync),
            _ => throw new OciException(
                405, "UNSUPPORTED",
                $"{method} of {kind}{context.Request.QueryString} is not supported by the embedded registry; images are deleted with ECR's "
                    + "BatchDeleteImage."),
        };
        world.Do(() =>
        {
            Require(role, call.Right, repository);
            return store[repository];
        });
        return call.Answer(context, repository, reference);
    }

    /// <summary>A token lets its holder do what the role may that it was asked for with, and no more.</summary>
    private void Require(string role, string action, string repository)
    {
        if (role.Length == 0 || world.Get<RoleStore>().Find(role) is not { } found) return;
        var right = new Right($"ecr:{action}", $"arn:aws:ecr:{world.Region}:{World.Account}:repository/{repository}");
        try
        {
            Sessions.Require(found, found.Arn, world.Region ?? "", [right]);
        }
        catch (AwsException refused)
        {
            throw new OciException(403, "DENIED", refused.Message);
        }
    }

    private Task BlobAsync(HttpContext context, string repository, string digest) =>
        world.Do(() => store.HasBlob(repository, Digest.Require(digest)))
            ? SendAsync(context, store.Blobs, digest)
            : throw OciException.BlobUnknown();

    private async Task BeginAsync(HttpContext context, string repository, string id)
    {
        var (mount, from) = (context.Request.Query["mount"].ToString(), context.Request.Query["from"].ToString());
        var isMounted = Digest.IsOne(mount) && world.Do(() =>
        {
            if (!store.Repositories.ContainsKey(from) || !store.HasBlob(from, mount)) return false;
            store.Link(repository, mount);
            return true;
        });
        if (isMounted) await CreatedAsync(context, $"/v2/{repository}/blobs/{mount}", mount);
        else Accepted(context, store.Blobs.Begin(repository));
    }

    private async Task AppendAsync(HttpContext context, string repository, string id)
    {
        var upload = store.Blobs.Upload(repository, id);
        await TakeAsync(context, upload);
        Accepted(context, upload);
    }

    private async Task FinishAsync(HttpContext context, string repository, string id)
    {
        var upload = store.Blobs.Upload(repository, id);
        var digest = Digest.Require(context.Request.Query["digest"].ToString());
        await TakeAsync(context, upload);
        store.Blobs.Finish(upload, digest);
        world.Do(() => store.Link(repository, digest));
        await CreatedAsync(context, $"/v2/{repository}/blobs/{digest}", digest);
    }

    private Task CancelAsync(HttpContext context, string repository, string id)
    {
        store.Blobs.Cancel(store.Blobs.Upload(repository, id));
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    /// <summary>A client that sends parts says where each begins, <c>Content-Range: start-end</c>.</summary>
    private static async Task TakeAsync(HttpContext context, BlobUpload upload)
    {
        var range = context.Request.Headers.ContentRange.ToString();
        if (range.Length > 0 && range.Split('-')[0] != upload.Offset.ToString(CultureInfo.InvariantCulture))
        {
            Accepted(context, upload);
            throw new OciException(
                416, "BLOB_UPLOAD_INVALID", $"The upload has {upload.Offset} bytes; the next part must start there, not at {range}.");
        }
        await upload.AppendAsync(context.Request.Body, context.RequestAborted);
    }

    private static void Accepted(HttpContext context, BlobUpload upload)
    {
        context.Response.StatusCode = StatusCodes.Status202Accepted;
        var headers = context.Response.Headers;
        headers.Location = $"/v2/{upload.Repository}/blobs/uploads/{upload.Id}";
        headers["Docker-Upload-UUID"] = upload.Id;
        // the protocol cannot say "nothing yet"; every registry answers 0-0
        headers.Range = $"0-{Math.Max(0, upload.Offset - 1)}";
    }

    /// <summary>Answers when it is on disk.</summary>
    private async Task CreatedAsync(HttpContext context, string location, string digest)
    {
        await world.State.SavedAsync();
        context.Response.StatusCode = StatusCodes.Status201Created;
        context.Response.Headers.Location = location;
        context.Response.Headers["Docker-Content-Digest"] = digest;
    }

    private async Task ManifestAsync(HttpContext context, string repository, string reference)
    {
        var image = world.Do(() => store[repository].Resolve(reference)) ?? throw OciException.ManifestUnknown();
        context.Response.Headers["Docker-Content-Digest"] = image.Digest;
        context.Response.ContentType = image.MediaType;
        context.Response.ContentLength = image.ManifestSize;
        if (HttpMethods.IsGet(context.Request.Method))
            await context.Response.Body.WriteAsync(store.Blobs.ReadSmall(image.Digest), context.RequestAborted);
    }

    private async Task PutManifestAsync(HttpContext context, string repository, string reference)
    {
        if (context.Request.ContentLength > RegistryLimits.MaxManifestBytes)
            throw OciException.SizeInvalid($"A manifest may have at most {RegistryLimits.MaxManifestBytes} bytes.");
        using var content = new MemoryStream();
        await context.Request.Body.CopyToAsync(content, context.RequestAborted);
        var mediaType = context.Request.ContentType?.Split(';')[0].Trim();
        var image = world.Do(() => store.Put(repository, content.ToArray(), mediaType, reference));
        if (image.Subject is { } subject) context.Response.Headers["OCI-Subject"] = subject;
        await CreatedAsync(context, $"/v2/{repository}/manifests/{image.Digest}", image.Digest);
    }

    private Task TagsAsync(HttpContext context, string repository, string none) =>
        HostJson.WriteAsync(context, new { name = repository, tags = world.Do(() => store[repository].Tags.Keys.ToList()) });

    /// <summary>Manifests whose subject is this one: signatures, bills of materials.</summary>
    private Task ReferrersAsync(HttpContext context, string repository, string subject)
    {
        var found = world.Do(() => store[repository].Images.Values.Where(image => image.Subject == Digest.Require(subject)).ToList());
        return HostJson.WriteAsync(context, new
        {
            schemaVersion = 2,
            mediaType = Manifest.OciIndex,
            manifests = found.Select(image => new
            {
                mediaType = image.MediaType,
                digest = image.Digest,
                size = image.ManifestSize,
                artifactType = image.ArtifactType,
            }),
        });
    }
}
