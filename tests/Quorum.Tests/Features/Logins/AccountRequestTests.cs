using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Logins;

public sealed class AccountRequestTests
{
    [Theory]
    [InlineData("quorum")]
    [InlineData("shop-eu")]
    [InlineData("sh*")]
    [InlineData("../shop")]
    [InlineData("Shop")]
    [InlineData("shop\n")]
    [InlineData(null)]
    public void Application_NameThatGivesNoIndicesOfItsOwn_IsRefused(string? name) => Assert.Equal(
        "ApplicationName",
        Assert.Throws<InputException>(() => AccountRequest.Read(AccountKind.Application, name, "create")).Problems.Single().Parameter);

    [Theory]
    [InlineData("shop", null, "wide", "ApplicationRights")]
    [InlineData("shop", "rotate", "rollover", "ApplicationRights")]
    [InlineData(null, null, "narrow", "ApplicationName")]
    public void Application_PermissionsThatCannotBeGranted_AreRefused(
        string? name, string? action, string permissions, string invalidParameter)
    {
        var refusal = Assert.Throws<InputException>(() => AccountRequest.Read(AccountKind.Application, name, action, null, permissions));

        Assert.Equal(invalidParameter, refusal.Problems.Single().Parameter);
    }

    [Theory]
    [InlineData(null, "cGFzdGVkOmtleQ==")]
    [InlineData(null, "0d")]
    [InlineData("rotate", "90d")]
    public void Shipper_KeyThatCannotBeGiven_IsRefusedWithoutShowingAPastedOne(string? action, string key)
    {
        var refusal = Assert.Throws<InputException>(() => AccountRequest.Read(AccountKind.Shipper, "beat", action, null, null, key));

        Assert.Equal("LoginKey", refusal.Problems.Single().Parameter);
        Assert.DoesNotContain("cGFzdGVk", refusal.Message);
    }

    [Fact]
    public void Reader_SeveralWrongValues_AreReportedAtOnce() => Assert.Equal(
        ["Ann", "3", "/.*/", "-secret"],
        Assert.Throws<InputException>(() => AccountRequest.Read(AccountKind.Reader, "Ann", "3", "shop-*+/.*/+-secret"))
            .Problems.Select(problem => problem.Value));
}
