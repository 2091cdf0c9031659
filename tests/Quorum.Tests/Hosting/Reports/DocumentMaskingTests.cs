using Quorum.Foundation;

namespace Quorum.Tests.Hosting.Reports;

public sealed class DocumentMaskingTests
{
    [Theory]
    [InlineData("Basic 12-month plan", "Basic 12-month plan")]
    [InlineData("Basic 2027edition", "Basic 2027edition")]
    [InlineData("Authorization: Basic understanding", "Authorization: Basic understanding")]
    [InlineData("Basic bm8gY29sb24gaGVyZQ==", "Basic bm8gY29sb24gaGVyZQ==")]
    [InlineData("Basic YWRhOmh1bnRlcjIwMDA= plan", "Basic [redacted] plan")]
    [InlineData("basic YWRhOmh1bnRlcjIwMDA plan", "basic [redacted] plan")]
    [InlineData("It is Basic YWRhOmh1bnRlcjIwMDA=.", "It is Basic [redacted]")]
    [InlineData("Bearer 12-month plan", "Bearer [redacted] plan")]
    [InlineData("ApiKey 12-month plan", "ApiKey [redacted] plan")]
    public void Document_WithAnAuthorizationScheme_LosesOnlyWhatMayBeALogin(string document, string expected)
    {
        var redaction = new Redaction();

        Assert.Equal(expected, redaction.ApplyToData(document));
        Assert.Contains(Redaction.Mark, redaction.Apply(document));
    }
}
