using Amazon.Runtime;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using Amazon.SimpleSystemsManagement;
using Quorum.LocalCloud.Iam;

namespace Quorum.LocalCloud.Tests.Ssm;

public sealed class RoleTests
{
    private const string Role = $"arn:aws:iam::000000000000:role/{BastionFixture.RoleName}",
        Anything = """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""";

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task AssumedRole_MayDoWhatItsPolicyAllowsAndNothingElse()
    {
        await using var bastion = await BastionFixture.StartAsync();
        await bastion.PutAsync($"{BastionFixture.Path}/a", "1", ParameterType.SecureString);
        using var sts = Sts(bastion, bastion.Cloud.Key);
        var role = await sts.AssumeRoleAsync(new() { RoleArn = Role, RoleSessionName = "verify" });
        using var assumed = Sts(bastion, role.Credentials);
        Assert.Equal(
            $"arn:aws:sts::000000000000:assumed-role/{BastionFixture.RoleName}/verify", (await assumed.GetCallerIdentityAsync(new())).Arn);
        using var ssm = new AmazonSimpleSystemsManagementClient(
            role.Credentials, bastion.Cloud.Config<AmazonSimpleSystemsManagementConfig>());
        var found = await ssm.GetParametersAsync(new() { Names = [$"{BastionFixture.Path}/a"], WithDecryption = true });
        Assert.Equal("1", found.Parameters.Single().Value);

        var another = await RefusedAsync(() => ssm.GetParametersAsync(new() { Names = ["/quorum/another/a"] }));
        Assert.Contains("ssm:GetParameters on resource: arn:aws:ssm:eu-west-1:000000000000:parameter/quorum/another/a", another);
        await RefusedAsync(() => ssm.PutParameterAsync(new() { Name = "/x/y", Value = "1", Type = ParameterType.String }));

        static async Task<string> RefusedAsync(Func<Task> call)
        {
            var refused = await Assert.ThrowsAnyAsync<AmazonSimpleSystemsManagementException>(call);
            Assert.Equal("AccessDeniedException", refused.ErrorCode);
            return refused.Message;
        }
    }

    [Theory]
    [InlineData(Role, "somebody")]
    [InlineData("arn:aws:iam::000000000000:role/none", "verify")]
    [InlineData("arn:aws:iam::000000000000:role/execution", "verify")]
    public async Task AssumeRole_WithoutTrust_IsDenied(string role, string session)
    {
        await using var bastion = await BastionFixture.StartAsync();
        using var sts = Sts(bastion, bastion.Cloud.Key);
        var refused = await Assert.ThrowsAsync<AmazonSecurityTokenServiceException>(() =>
            sts.AssumeRoleAsync(new AssumeRoleRequest { RoleArn = role, RoleSessionName = session }));
        Assert.Equal("AccessDenied", refused.ErrorCode);
    }

    /// <summary>Policy | action | resource | ruling.</summary>
    public static IEnumerable<ITheoryDataRow> Policies => new TheoryData<string, string, string, Ruling>
    {
        { Allow("s3:Get*", "arn:aws:s3:::b/*"), "s3:GetObject", "arn:aws:s3:::b/x", Ruling.Allowed },
        { Allow("s3:Get*", "arn:aws:s3:::b/*"), "s3:PutObject", "arn:aws:s3:::b/x", Ruling.NotAllowed },
        { Allow("s3:getobject", "*"), "s3:GetObject", "arn:aws:s3:::b/x", Ruling.Allowed },
        { Allow("s3:GetObject", "arn:aws:s3:::B/*"), "s3:GetObject", "arn:aws:s3:::b/x", Ruling.NotAllowed },
        { Deny("""{"Effect":"Deny","Action":"s3:*","Resource":"*"}"""), "s3:GetObject", "x", Ruling.ExplicitlyDenied },
        { Anything.Replace("\"Action\":\"*\"", "\"NotAction\":\"iam:*\""), "iam:PassRole", "x", Ruling.NotAllowed },
        { "not json", "a:b", "x", Ruling.NotAllowed },
        { When("StringEquals", "aws:PrincipalArn", "me"), "a:b", "x", Ruling.Allowed },
        { When("StringEquals", "aws:PrincipalArn", "you"), "a:b", "x", Ruling.NotAllowed },
        { When("ArnEquals", "aws:PrincipalArn", "m*"), "a:b", "x", Ruling.Allowed },
        { When("StringNotEquals", "aws:PrincipalArn", "me"), "a:b", "x", Ruling.NotAllowed },
        // The call has no such key.
        { When("StringEquals", "aws:ResourceTag/a", "b"), "a:b", "x", Ruling.NotAllowed },
        { When("StringLike", "aws:ResourceTag/a", "*"), "a:b", "x", Ruling.NotAllowed },
        { When("StringEqualsIfExists", "aws:ResourceTag/a", "b"), "a:b", "x", Ruling.Allowed },
        { When("StringNotEquals", "aws:ResourceTag/a", "b"), "a:b", "x", Ruling.Allowed },
        { When("ForAllValues:StringEquals", "aws:ResourceTag/a", "b"), "a:b", "x", Ruling.Allowed },
        { When("ForAnyValue:StringNotEquals", "aws:ResourceTag/a", "b"), "a:b", "x", Ruling.NotAllowed },
        // No such operator is known here: an allow with it does not hold, a deny with it does.
        { When("NumericLessThan", "aws:PrincipalArn", "9"), "a:b", "x", Ruling.NotAllowed },
        { When("ForSomeValues:StringEquals", "aws:PrincipalArn", "me"), "a:b", "x", Ruling.NotAllowed },
        {
            Deny("""{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"NumericLessThan":{"aws:PrincipalArn":"9"}}}"""), "a:b", "x",
            Ruling.ExplicitlyDenied
        },
    };

    [Theory]
    [MemberData(nameof(Policies))]
    internal void Policy_IsEvaluatedAsIamDoes(string policy, string action, string resource, Ruling expected) => Assert.Equal(
        expected,
        PolicyEvaluator.Evaluate([policy], action, resource, new Dictionary<string, string> { ["aws:PrincipalArn"] = "me" }));

    private static string Allow(string action, string resource) =>
        $$"""{"Statement":[{"Effect":"Allow","Action":["{{action}}"],"Resource":["{{resource}}"]}]}""";

    private static string Deny(string statement) =>
        $$"""{"Statement":[{"Effect":"Allow","Action":"*","Resource":"*"},{{statement}}]}""";

    private static string When(string operation, string key, string value) =>
        Anything.Replace("\"Resource\"", $$$"""
            "Condition":{"{{{operation}}}":{"{{{key}}}":["{{{value}}}"]}},"Resource"
            """);

    private static AmazonSecurityTokenServiceClient Sts(BastionFixture bastion, AWSCredentials credentials) =>
        new(credentials, bastion.Cloud.Config<AmazonSecurityTokenServiceConfig>());
}
