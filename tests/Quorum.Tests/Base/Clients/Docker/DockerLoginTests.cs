using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Docker;
using Quorum.Features.Images;
using Quorum.Features.Images.Content;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Base.Clients.Docker;

public sealed class DockerLoginTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private string? _authConfig;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("r.test", """{"auths":{"https://r.test/v2/":{"auth":"dTpw"}}}""", "p")]
    [InlineData("r.test", """{"auths":{"r.test":{"username":"u","password":"p"}}}""", "p")]
    [InlineData("registry-1.docker.io", """{"auths":{"https://index.docker.io/v1/":{"auth":"dTpw"}}}""", "p")]
    [InlineData("r.test", """{"auths":{"r.test:5000":{"auth":"dTpw"},"r.test.other.test":{"auth":"dTpw"}}}""", null)]
    [InlineData("r.test", """{"credsStore":"that-is-not-installed"}""", null)]
    [InlineData("r.test", "[not JSON", null)]
    public async Task Login_InDockersFile_IsFoundForItsOwnRegistryAlone(string host, string file, string? password)
    {
        _folder.Write("config.json", file);

        var login = await new DockerLogins(Variable).FindAsync(host, default);

        Assert.Equal(password, login?.ForEngine.Password);
    }

    [Fact]
    public async Task Secret_WithAnyPartMissing_IsReadOrRefusedWithoutBeingShown()
    {
        const string validConfig = """{"auths":{"r.test":{"auth":"dTpwcHBw"},"s":null}}""";
        var damagedConfigs = from start in Enumerable.Range(0, validConfig.Length)
                             from count in Enumerable.Range(0, validConfig.Length - start)
                             select validConfig.Remove(start, count);
        var errors = new HashSet<string?>();

        foreach (var damagedConfig in damagedConfigs)
        {
            _authConfig = damagedConfig;
            var error = await Record.ExceptionAsync(() => new DockerLogins(Variable).FindAsync("r.test", default));
            errors.Add(error?.GetBaseException().Message);
        }

        Assert.Equal([null, "DOCKER_AUTH_CONFIG is not a valid Docker configuration."], errors.Order());
    }

    [Fact]
    public async Task Build_SendsTheLoginsOfTheRegistriesThatItNames()
    {
        string[] usedRegistries = ["base.test:5000", "copy.test", "stage.test"];
        var auths = usedRegistries.Append("other.test").ToDictionary(host => host, _ => new { auth = "dTpw" });
        _authConfig = JsonSerializer.Serialize(new { auths });
        _folder.Write("Dockerfile", "FROM --platform=linux/amd64 stage.test/a AS a\nFROM ${BASE_IMAGE}\nCOPY --from=copy.test/b:1 /b /b\n");
        using var fake = new FakeEngine(request => request.EndsWith("/build", StringComparison.Ordinal)
            ? FakeEngine.Build("""{"aux":{"ID":"sha256:abc"}}""")
            : new(200, """{"Architecture":"amd64","Arch":"amd64"}"""));
        using var engine = fake.Open();
        var builder = new ImageBuilder(engine, BuildContext.Read(_folder.Path)) { Variable = Variable };
        var arguments = new Dictionary<string, string> { ["BASE_IMAGE"] = "base.test:5000/es:1@sha256:abc" };
        var noProgress = new SynchronousProgress<StageProgress>(_ => { });

        await builder.BuildAsync(new("linux/amd64", "q/es", "t"), arguments, arguments, noProgress, default);

        var header = Regex.Match(string.Concat(fake.Heads), @"(?<=X-Registry-Config: )\S+").Value;
        Assert.Equal(usedRegistries, JsonNode.Parse(Base64Url.DecodeFromChars(header))!.AsObject().Select(login => login.Key).Order());
    }

    private string? Variable(string name) => name switch
    {
        "DOCKER_CONFIG" => _folder.Path,
        DockerLogins.AuthConfigVariable => _authConfig,
        _ => null,
    };
}
