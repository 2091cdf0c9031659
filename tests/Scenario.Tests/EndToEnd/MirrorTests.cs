using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Quorum.Base.Clients.Local;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>
/// Runs the compiled build against a real Docker engine and a real registry that requires a login. The registry's two base images are stubs
/// with one file each.
/// </summary>
public sealed class MirrorTests(ITestOutputHelper output) : IAsyncDisposable
{
    private const string Account = "111111111111", Version = "8.19.26", Password = "word:of the mirror";
    private const string PasswordHash = "$2b$04$4/jkbYNwTaja166uQuJLJOEGQ7kqptvUJA.lUJ6bYfMI.TNA0V6mu";

    private readonly RepositoryCopy _copy = new();
    private readonly int _port = TestPorts.FindFree();
    private readonly Dictionary<string, string?> _variables = new() { ["DOCKER_HOST"] = Environment.GetEnvironmentVariable("DOCKER_HOST") };
    private Process? _registry;

    private string Host => $"127.0.0.1:{_port}";

    private string BaseRepository => $"{Host}/elastic/elasticsearch/elasticsearch";

    private string[] Images => [$"{BaseRepository}:{Version}", $"{Host}/elastic/kibana/kibana:{Version}"];

    [Fact]
    [Trait("Trial", "mirror")]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task BothImages_InAMirrorWithALogin_ArePinnedPulledAndBuiltOn()
    {
        await StartRegistryAsync();
        await FillRegistryAsync();
        _copy.Configure(("ElasticsearchVersion", Version), ("BaseImage", Images[0]), ("Kibana", "true"), ("LocalPort", $"{_copy.Port}"));

        await DockerAsync("logout", Host);
        Assert.Contains($"docker login {Host}", await BuildAsync(succeeds: false, "PinBaseImage"));

        await LogInAsync();
        await BuildAsync(succeeds: true, "PinBaseImage");
        Assert.All(Images, image => Assert.Contains(image, File.ReadAllText(_copy.At("images/elasticsearch/base.lock.json"))));

        UseCredentialHelper();
        await BuildAsync(succeeds: true, "LocalUp", "--local-runtime", "auto");
        await DockerAsync(["rmi", .. Images]);

        // A CI job has no stored Docker login, and the image build itself pulls the base image.
        _copy.Write("docker/config.json", "{}");
        await using var aws = await StartEmptyAccountAsync();
        string[] build = ["BuildImage", "--profile", "staging", "--deploy-account", Account, "--repository-name", $"mirror-{_port}"];
        _variables["DOCKER_AUTH_CONFIG"] = DockerAuthConfig("a former word");
        Assert.Contains("the secret DOCKER_AUTH_CONFIG", await BuildAsync(succeeds: false, build));

        _variables["DOCKER_AUTH_CONFIG"] = DockerAuthConfig(Password);
        await BuildAsync(succeeds: true, build);
        foreach (var image in Images)
        {
            var built = await DockerAsync("images", "--quiet", "--filter", $"label=org.opencontainers.image.base.name={image}");
            await DockerAsync("rmi", Assert.Single(built.Split('\n', StringSplitOptions.RemoveEmptyEntries)));
        }
    }

    /// <summary>The classic image store binds a digest to one image, so two builds must not both name the index's digest.</summary>
    [Fact]
    [Trait("Trial", "two-architectures")]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Image_OnOneEngine_IsBuiltForOneArchitectureAndThenTheOther()
    {
        await StartRegistryAsync();
        var indexDigest = await PushIndexAsync();
        _copy.Configure(("ElasticsearchVersion", Version), ("BaseImage", Images[0]));
        await BuildAsync(succeeds: true, "PinBaseImage");
        await using var aws = await StartEmptyAccountAsync();
        var repository = $"mirror-{_port}";
        string[] build = ["BuildImage", "--profile", "staging", "--deploy-account", Account, "--repository-name", repository];

        await BuildAsync(succeeds: true, [.. build, "--image-platform", "linux/amd64", "--slot-instance-type", "m7i.large"]);
        await BuildAsync(succeeds: true, [.. build, "--image-platform", "linux/arm64", "--slot-instance-type", "m7g.large"]);

        var built = (await DockerAsync("images", "--quiet", repository)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var architectures = await DockerAsync(["inspect", "--format", "{{.Architecture}}", .. built]);
        var baseDigests = await DockerAsync("images", "--digests", "--format", "{{.Digest}}", BaseRepository);
        await DockerAsync(["rmi", .. built]);
        Assert.Equal(["amd64", "arm64"], architectures.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order());

        // The containerd image store builds both images from the index's digest too, so there only the pulled digests show the fault.
        Assert.Contains("sha256:", baseDigests);
        Assert.DoesNotContain(indexDigest, baseDigests);
    }

    public async ValueTask DisposeAsync()
    {
        _registry?.Kill();
        _registry?.Dispose();
        await _copy.DisposeAsync();
    }

    /// <summary>Moves the login into a credential helper, which is where Docker Desktop stores logins.</summary>
    private void UseCredentialHelper()
    {
        _copy.Write("docker/config.json", """{ "credsStore": "desk" }""");
        _copy.Write("bin/docker-credential-desk", $$"""
            #!/bin/sh
            [ "$1 $(cat)" = "get {{Host}}" ] && echo '{ "Username": "team", "Secret": "{{Password}}" }'
            """);
        ProcessRun.Must("chmod", "-R", "+x", _copy.At("bin"));
        _variables["PATH"] = $"{_copy.At("bin")}:{Environment.GetEnvironmentVariable("PATH")}";
    }

    /// <summary>
    /// Starts a stub of an empty AWS account. The build pulls no images when the AWS endpoint is a loopback address, so the stub acts as
    /// the HTTP proxy for a fictitious host name.
    /// </summary>
    private async Task<WebApplication> StartEmptyAccountAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var aws = builder.Build();
        aws.Run(RespondAsync);
        await aws.StartAsync();

        _variables["HTTP_PROXY"] = aws.Urls.Single();
        _variables["AWS_ENDPOINT_URL"] = "http://aws.test";
        _variables["AWS_ACCESS_KEY_ID"] = _variables["AWS_SECRET_ACCESS_KEY"] = "of-a-job";
        _variables["AWS_EC2_METADATA_DISABLED"] = "true";
        return aws;
    }

    private static Task RespondAsync(HttpContext call)
    {
        const string caller = $"""
            <GetCallerIdentityResponse><GetCallerIdentityResult>
            <Account>{Account}</Account><Arn>arn:aws:iam::{Account}:user/job</Arn>
            </GetCallerIdentityResult></GetCallerIdentityResponse>
            """;
        var action = $"{call.Request.Headers["X-Amz-Target"]}".Split('.')[^1];
        if (action == "") return call.Response.WriteAsync(caller);

        // Unlike GetParameter, this call succeeds for names that do not exist.
        if (action == "GetParameters") return call.Response.WriteAsync("""{ "Parameters": [] }""");

        var errorType = action switch
        {
            "GetParameter" => "ParameterNotFound",
            "DescribeImages" or "DescribeRepositories" => "RepositoryNotFoundException",
            _ => "ClusterNotFoundException",
        };
        call.Response.StatusCode = StatusCodes.Status400BadRequest;
        return call.Response.WriteAsync($$"""{ "__type": "{{errorType}}" }""");
    }

    private string DockerAuthConfig(string password)
    {
        var login = Convert.ToBase64String(Encoding.UTF8.GetBytes($"team:{password}"));
        return $$"""{ "auths": { "{{Host}}": { "auth": "{{login}}" } } }""";
    }

    private async Task StartRegistryAsync()
    {
        _copy.Write("users", $"team:{PasswordHash}\n");
        _copy.Write("registry.yml", $$"""
            version: 0.1
            storage: { inmemory: {} }
            http: { addr: "{{Host}}" }
            auth: { htpasswd: { realm: mirror, path: users } }
            """);
        _registry = Process.Start(ProcessRun.Start("docker-registry", _copy.Root, ["serve", "registry.yml"], null))!;
        _registry.BeginOutputReadLine();
        _registry.BeginErrorReadLine();
        while (LocalPorts.IsFree(_port)) Assert.False(_registry.WaitForExit(100), "the registry did not start");

        _variables["DOCKER_CONFIG"] = _copy.At("docker");
        await LogInAsync();
        LinkDockerPlugins();
    }

    /// <summary>Docker finds a user's plugins in its configuration folder, and the containerd image store needs buildx for ARM.</summary>
    private void LinkDockerPlugins()
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var configuration = Environment.GetEnvironmentVariable("DOCKER_CONFIG") ?? Path.Combine(home, ".docker");
        var plugins = Path.Combine(configuration, "cli-plugins");
        if (Directory.Exists(plugins)) Directory.CreateSymbolicLink(_copy.At("docker/cli-plugins"), plugins);
    }

    private async Task FillRegistryAsync()
    {
        foreach (var image in Images)
        {
            _copy.Write("name", image);
            ProcessRun.Must("tar", "-cf", _copy.At("layer.tar"), "-C", _copy.Root, "name");
            await DockerAsync("import", "layer.tar", image);
            await DockerAsync("push", image);
            await DockerAsync("rmi", image);
        }
    }

    /// <summary>Makes Elasticsearch's tag an index of two stub images, one for each architecture.</summary>
    /// <returns>The digest of the index.</returns>
    private async Task<string> PushIndexAsync()
    {
        string[] parts = [$"{Images[0]}-amd64", $"{Images[0]}-arm64"];
        foreach (var part in parts)
        {
            await LoadImageAsync(part, architecture: part.Split('-')[^1]);
            await DockerAsync("push", part);
            await DockerAsync("rmi", part);
        }

        await DockerAsync(["manifest", "create", "--insecure", Images[0], .. parts]);
        var pushed = await DockerAsync("manifest", "push", "--insecure", Images[0]);
        return pushed.Split('\n', StringSplitOptions.RemoveEmptyEntries)[^1];
    }

    /// <summary>Writes the image by hand, because <c>docker import</c> of older engines ignores the architecture.</summary>
    private Task<string> LoadImageAsync(string image, string architecture)
    {
        _copy.Write("name", image);
        ProcessRun.Must("tar", "-cf", _copy.At("layer.tar"), "-C", _copy.Root, "name");
        var layer = Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(_copy.At("layer.tar"))));
        _copy.Write("image.json", $$"""
            { "os": "linux", "architecture": "{{architecture}}", "config": {},
              "rootfs": { "type": "layers", "diff_ids": ["sha256:{{layer}}"] } }
            """);
        _copy.Write("manifest.json", $$"""[{ "Config": "image.json", "RepoTags": ["{{image}}"], "Layers": ["layer.tar"] }]""");
        ProcessRun.Must("tar", "-cf", _copy.At("image.tar"), "-C", _copy.Root, "manifest.json", "image.json", "layer.tar");
        return DockerAsync("load", "--input", "image.tar");
    }

    private Task<string> LogInAsync() => DockerAsync("login", "--username", "team", "--password", Password, Host);

    private async Task<string> DockerAsync(params string[] arguments)
    {
        var run = await ProcessRun.RunAsync(ProcessRun.Start("docker", _copy.Root, arguments, _variables));
        Assert.True(run.ExitCode == 0, run.All);
        return run.Output;
    }

    private async Task<string> BuildAsync(bool succeeds, params string[] arguments)
    {
        var run = await _copy.RunWithAsync(_variables, arguments);
        output.WriteLine(run.All);
        Assert.Equal(succeeds, run.ExitCode == 0);
        Assert.DoesNotContain(Password, run.All);
        return run.All;
    }
}
