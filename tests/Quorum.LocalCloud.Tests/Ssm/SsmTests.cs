using Amazon.SecurityToken;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Infra.Config;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.Ssm;

public sealed class SsmTests : IAsyncLifetime
{
    private TestCloud _cloud = null!;
    private AmazonSimpleSystemsManagementClient _ssm = null!;

    public async ValueTask InitializeAsync()
    {
        _cloud = await TestCloud.StartAsync();
        _ssm = new(_cloud.Key, _cloud.Config<AmazonSimpleSystemsManagementConfig>());
    }

    public async ValueTask DisposeAsync()
    {
        _ssm.Dispose();
        await _cloud.DisposeAsync();
    }

    [Fact]
    public async Task SecureString_IsNeverPlainOnDiskAndSurvivesARestart()
    {
        const string secret = "correct horse battery staple";
        await _ssm.PutParameterAsync(new() { Name = "/quorum/c/password", Value = secret, Type = ParameterType.SecureString });
        foreach (var file in Directory.GetFiles(_cloud.Folder, "*", SearchOption.AllDirectories).Where(f => Path.GetFileName(f) != "lock"))
            Assert.DoesNotContain(secret, _cloud.Read(file));
        if (!System.OperatingSystem.IsWindows())
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(_cloud.Folder, "state", "ssm.key")));
        await _cloud.RestartAsync();
        using var again = new AmazonSimpleSystemsManagementClient(_cloud.Key, _cloud.Config<AmazonSimpleSystemsManagementConfig>());
        async Task<string> GetAsync(bool plain) =>
            (await again.GetParameterAsync(new() { Name = "/quorum/c/password", WithDecryption = plain })).Parameter.Value;
        Assert.Equal(secret, await GetAsync(plain: true));
        Assert.NotEqual(secret, await GetAsync(plain: false));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task PublicParameter_OfTheRecommendedImage_HasTheArnThatOurPoliciesName(bool arm)
    {
        var answer = await _ssm.GetParameterAsync(new() { Name = EcsAmi.Parameter(arm) });

        Assert.True(EcsAmi.IsId(answer.Parameter.Value), answer.Parameter.Value);
        Assert.Equal(EcsAmi.ParameterArn(_ssm.Config.AuthenticationRegion, arm), answer.Parameter.ARN);
    }

    [Fact]
    public async Task PublicParameter_ThatIsNotModelled_IsRefusedByNameAndNotCalledMissing()
    {
        const string path = "/aws/service/ami-amazon-linux-latest";
        Func<Task>[] calls =
        [
            () => _ssm.GetParameterAsync(new() { Name = $"{path}/al2023-ami-kernel-default-x86_64" }),
            () => _ssm.GetParametersByPathAsync(new() { Path = path }),
        ];

        foreach (var call in calls)
            Assert.Contains("not modelled", (await Assert.ThrowsAnyAsync<AmazonSimpleSystemsManagementException>(call)).Message);
    }

    [Fact]
    public async Task Put_Existing_NeedsOverwriteAndCountsVersions()
    {
        Assert.Equal(1, (await PutAsync("/a/b")).Version);
        await Assert.ThrowsAsync<ParameterAlreadyExistsException>(() => PutAsync("/a/b"));
        Assert.Equal(2, (await _ssm.PutParameterAsync(new() { Name = "/a/b", Value = "2", Overwrite = true })).Version);
        Assert.Equal(
            "2", (await _ssm.GetParameterAsync(new() { Name = "arn:aws:ssm:eu-west-1:000000000000:parameter/a/b" })).Parameter.Value);
    }

    [Fact]
    public async Task ByPath_IsPagedAndRecursesOnlyWhenAsked()
    {
        for (var i = 0; i < 12; i++) await PutAsync($"/q/p{i:00}");
        foreach (var name in new[] { "/q/deep/er", "/qq/other" }) await PutAsync(name);
        Assert.Equal((12, 13), (await CountAsync(recursive: false), await CountAsync(recursive: true)));

        async Task<int> CountAsync(bool recursive)
        {
            var count = 0;
            var pages = _ssm.Paginators.GetParametersByPath(new() { Path = "/q", Recursive = recursive }).Responses;
            await foreach (var page in pages) count += page.Parameters.Count;
            return count;
        }
    }

    [Fact]
    public async Task Missing_IsReportedAsOnAws()
    {
        await Assert.ThrowsAsync<ParameterNotFoundException>(() => _ssm.GetParameterAsync(new() { Name = "/none" }));
        await Assert.ThrowsAsync<ParameterNotFoundException>(() => _ssm.DeleteParameterAsync(new() { Name = "/none" }));
        Assert.Equal(["/none"], (await _ssm.GetParametersAsync(new() { Names = ["/none"] })).InvalidParameters);
        var refused = await Assert.ThrowsAsync<AmazonSimpleSystemsManagementException>(() => _ssm.ListDocumentsAsync(new()));
        Assert.Contains("ListDocuments", refused.Message);
    }

    [Theory]
    [InlineData("/aws/x")]
    [InlineData("/a//b")]
    [InlineData("/a b")]
    [InlineData("a/b")]
    [InlineData("/a/")]
    [InlineData("/big", 5000)]
    public async Task Put_NameOrSizeThatAwsDoesNotTake_IsRefused(string name, int length = 1)
    {
        var refused = await Assert.ThrowsAsync<AmazonSimpleSystemsManagementException>(() => PutAsync(name, new string('x', length)));
        Assert.Equal("ValidationException", refused.ErrorCode);
        if (length > 1)
            Assert.Equal(ParameterTier.Advanced, (await PutAsync(name, new string('x', length), ParameterTier.IntelligentTiering)).Tier);
    }

    [Theory]
    [InlineData("")]
    [InlineData("PUT /{{index}}/_doc/1")]
    public async Task Put_ValueThatAwsDoesNotTake_IsRefused(string value)
    {
        var refused = await Assert.ThrowsAsync<AmazonSimpleSystemsManagementException>(() => PutAsync("/a", value));
        Assert.Equal("ValidationException", refused.ErrorCode);
    }

    [Fact]
    public async Task Put_AdvancedParameter_NeverBecomesStandardAgain()
    {
        await PutAsync("/a", tier: ParameterTier.Advanced);

        Assert.Equal(ParameterTier.Advanced, (await OverwriteAsync(ParameterTier.IntelligentTiering)).Tier);
        await Assert.ThrowsAsync<AmazonSimpleSystemsManagementException>(() => OverwriteAsync(ParameterTier.Standard));

        Task<PutParameterResponse> OverwriteAsync(ParameterTier tier) =>
            _ssm.PutParameterAsync(new() { Name = "/a", Value = "x", Overwrite = true, Tier = tier });
    }

    [Fact]
    public async Task History_OfAParameter_HasItsLastHundredVersions()
    {
        await PutAsync("/a");
        for (var version = 2; version <= 101; version++)
            await _ssm.PutParameterAsync(new() { Name = "/a", Value = $"{version}", Overwrite = true });

        Assert.Equal("2", (await _ssm.GetParameterAsync(new() { Name = "/a:2" })).Parameter.Value);
        await Assert.ThrowsAsync<ParameterVersionNotFoundException>(() => _ssm.GetParameterAsync(new() { Name = "/a:1" }));
    }

    [Fact]
    public async Task Sts_KnowsTheCaller()
    {
        using var sts = new AmazonSecurityTokenServiceClient(_cloud.Key, _cloud.Config<AmazonSecurityTokenServiceConfig>());
        var me = await sts.GetCallerIdentityAsync(new());
        Assert.Equal(("000000000000", "arn:aws:iam::000000000000:user/local"), (me.Account, me.Arn));
    }

    private Task<PutParameterResponse> PutAsync(string name, string value = "x", ParameterTier? tier = null) =>
        _ssm.PutParameterAsync(new() { Name = name, Value = value, Type = ParameterType.String, Tier = tier });
}
