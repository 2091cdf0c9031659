using Quorum.Foundation;

namespace Quorum.Tests.Hosting.Reports;

public sealed class RedactionLimitsTests
{
    [Fact]
    public void Secret_ThatIsPartOfTheMark_LeavesMaskedTextReadable()
    {
        const string text = $"the login {Redaction.Mark} was refused";
        var redaction = new Redaction();
        redaction.Add("redacted");

        Assert.Equal(text, redaction.Apply(text));
    }

    [Fact]
    public void Base64_ThatResemblesAnAssignment_IsMaskedOnlyIfItIsText()
    {
        var text = Convert.ToBase64String("a token=abc123"u8);
        var binary = Convert.ToBase64String([0xFF, .. " token=abc123"u8]);

        Assert.Equal($"{Redaction.Mark} {binary}", new Redaction().Apply($"{text} {binary}"));
    }

    [Theory]
    [InlineData("description", "AKIAIOSFODNN7EXAMPLE", true)]
    [InlineData("description", "Bearer abcdefghijklmnop", true)]
    [InlineData("description", "abc1", false)]
    [InlineData("password", "abc1", true)]
    [InlineData("password", "!@#%^*", true)]
    [InlineData("password", "*****", false)]
    public void Field_IsSecretIfItHasAKey_OrASecretsNameAndMoreThanShortPunctuation(string name, string value, bool isSecret) =>
        Assert.Equal(isSecret, new Redaction().IsSecret(name, value));
}
