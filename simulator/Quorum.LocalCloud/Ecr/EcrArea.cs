using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Oci;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Ecr;

/// <summary>ECR's API over the same store as the registry itself.</summary>
internal static class EcrArea
{
    private const string Target = "AmazonEC2ContainerRegistry_V20150921", Invalid = "InvalidParameterException";
    private const int UsualPage = 100, MostPage = 1000;
    private static readonly TimeSpan LifecycleInterval = TimeSpan.FromDays(1);

    /// <summary>The same refusal as the registry gives on its own wire, under the name it has in the API.</summary>
    private static readonly Dictionary<string, string> Codes = new()
    {
        ["NAME_UNKNOWN"] = "RepositoryNotFoundException",
        ["MANIFEST_BLOB_UNKNOWN"] = "LayersNotFoundException",
        ["BLOB_UNKNOWN"] = "LayersNotFoundException",
        ["MANIFEST_UNKNOWN"] = "ImageNotFoundException",
    };

    /// <summary>Registers after <see cref="RegistryArea.Map"/>, whose store it uses.</summary>
    public static void Map(WebApplication app, World world, AwsOperations operations)
    {
        var store = world.Get<RegistryStore>();
        var tokens = world.Get<RegistryTokens>();
        var scanning = new RegistryScanning(world);
        world.Set(scanning);
        world.State.Add(scanning);
        operations.AddService(Target, "ecr", Rights);
        Add("PutRegistryScanningConfiguration", scanning.Configure);

        Add("GetAuthorizationToken", r =>
        {
            var (password, expiresAt) = tokens.Issue(world.Get<Sessions>().Find(r.AccessKeyId)?.Role ?? "");
            var authorizationToken = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{RegistryTokens.UserName}:{password}"));
            var proxyEndpoint = $"http://127.0.0.1:{world.Port}";
            return new { authorizationData = new[] { new { authorizationToken, expiresAt, proxyEndpoint } } };
        });
        RepositoryOperations.Register(Add, world, store);
        ImageOperations.Register(Add, store);

        // An address that is good without a login until its token expires.
        Add("GetDownloadUrlForLayer", r =>
        {
            var digest = r.Required("layerDigest", Invalid);
            if (!Digest.IsOne(digest) || !store.HasBlob(RepositoryOf(r), digest))
                throw new AwsException("LayersNotFoundException", $"The layer with digest '{digest}' does not exist in the repository.");
            var token = Uri.EscapeDataString(tokens.Issue().Password);
            return new { downloadUrl = $"http://127.0.0.1:{world.Port}/layers/{digest}?token={token}", layerDigest = digest };
        });
        app.MapGet("/layers/{digest}", async context =>
        {
            try
            {
                tokens.RoleOf($"{context.Request.Query["token"]}");
                await RegistryArea.SendAsync(context, store.Blobs, Digest.Require($"{context.Request.RouteValues["digest"]}"));
            }
            catch (OciException)
            {
                context.Response.StatusCode = StatusCodes.Status403Forbidden;
            }
        });
        world.Do(() => world.Queue.After(LifecycleInterval, Expire));

        void Add(string operation, Func<AwsRequest, object> handler) => operations.Add(Target, operation, request =>
        {
            if (request.Text("registryId") is { } id && id != World.Account)
                throw new AwsException(Invalid, $"The embedded AWS has one registry, {World.Account}, not '{id}'.");
            try
            {
                return handler(request);
            }
            catch (OciException e)
            {
                var isTaken = e.Message.Contains("cannot be overwritten", StringComparison.Ordinal);
                throw new AwsException(isTaken ? "ImageTagAlreadyExistsException" : Codes.GetValueOrDefault(e.Code, Invalid), e.Message);
            }
        });

        // As ECR by itself, once a day.
        void Expire()
        {
            foreach (var repository in store.Repositories.Values.Where(each => each.LifecyclePolicy is not null))
            {
                foreach (var image in LifecycleRules.Parse(repository.LifecyclePolicy!).Expired(repository, world.UtcNow))
                {
                    store.DeleteImage(repository, image.Digest);
                    world.Log.Write($"lifecycle policy expired {repository.Name}@{image.Digest}");
                }
            }
            world.Queue.After(LifecycleInterval, Expire);
        }
    }

    /// <summary>The repository's name, well formed; whether it exists is for the store to say.</summary>
    public static string RepositoryOf(AwsRequest request) =>
        request.Required("repositoryName", Invalid) is var name && RegistryLimits.IsRepository(name)
            ? name
            : throw new AwsException(
                Invalid,
                "Invalid parameter at 'repositoryName' failed to satisfy constraint: 'must satisfy regular expression "
                    + $"'{RegistryLimits.RepositoryPattern}''");

    /// <summary>One page; ECR takes no paging when the call names what it wants.</summary>
    public static (IEnumerable<T> Items, string? Next) Page<T>(AwsRequest request, IReadOnlyList<T> all, bool isNamed = false)
    {
        if (!isNamed) return request.Page(all, PageForm.Usual, MostPage, UsualPage);
        return request.Body.ContainsKey("maxResults") || request.Body.ContainsKey("nextToken")
            ? throw new AwsException(Invalid, "maxResults and nextToken cannot be used when the items are named.")
            : (all, null);
    }

    private static IReadOnlyList<Right>? Rights(AwsRequest request)
    {
        Right On(string? name, string? action = null) =>
            new($"ecr:{action ?? request.Operation}", $"arn:aws:ecr:{request.Region}:{World.Account}:repository/{name}");
        return request.Operation switch
        {
            "GetAuthorizationToken" => [new($"ecr:{request.Operation}", Right.Any)],
            "DescribeImageScanFindings" =>
                [On(request.Text("repositoryName")), .. request.World.Get<RegistryScanning>().RequiredPermissions],
            "DescribeRepositories" => [.. request.Texts("repositoryNames").DefaultIfEmpty("*").Select(name => On(name))],
            "TagResource" => [new("ecr:TagResource", request.Text("resourceArn") ?? "")],
            "CreateRepository" when request.Items("tags").Count > 0 =>
                [On(request.Text("repositoryName")), On(request.Text("repositoryName"), "TagResource")],
            _ => request.Text("repositoryName") is { } name ? [On(name)] : null,
        };
    }
}
