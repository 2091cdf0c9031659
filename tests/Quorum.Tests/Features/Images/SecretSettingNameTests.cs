using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;

namespace Quorum.Tests.Features.Images;

public sealed class SecretSettingNameTests
{
    [Theory]
    [InlineData("azure.client.default.key", true)]
    [InlineData("plugin.password", true)]
    [InlineData("azure.client.default.timeout", false)]
    public void Name_OfASecureSettingOrAPassword_IsASecret(string name, bool isSecret) =>
        Assert.Equal(isSecret, SecretSettings.IsSecret(name));

    [Fact]
    public void Variable_InASettingWithASecureName_IsReportedOnlyForElasticsearch()
    {
        var setting = new Setting(1, "xpack.any.client_secret", ["${SECRET}"], "");

        Assert.True(SecretSettings.ReportIfSecret(ImageKind.Elasticsearch, "elasticsearch.yml", setting, new Findings()));
        Assert.False(SecretSettings.ReportIfSecret(ImageKind.Kibana, "kibana.yml", setting, new Findings()));
    }
}
