using CsCheck;
using Quorum.Base.Input.Settings;
using Quorum.Build.Engine;
using Quorum.Foundation;

namespace Build.Tests.BadInput;

public sealed class SecretParametersTests
{
    private static readonly BuildShape Shape =
        new([], [new("ChatUrl", ParameterKind.Text) { IsOfTheTeam = true }, new("Confirm", ParameterKind.Text)]);

    [Theory]
    [InlineData("CHAT_URL=https://chat.invalid/a?b=c")]
    [InlineData("# the hook\r\n\r\nchat-url = \"https://chat.invalid/a?b=c\" \r\n")]
    public void Line_OfAnOwnParameter_SetsItAndIsMasked(string secret)
    {
        var (variables, warnings) = Expand(secret);

        Assert.Equal([KeyValuePair.Create("ChatUrl", "https://chat.invalid/a?b=c")], variables);
        Assert.Equal(Redaction.Mark, Redaction.Shared.Apply(variables["ChatUrl"]));
        Assert.Empty(warnings);
    }

    [Fact]
    public void Line_OfAnythingElse_IsIgnoredWithAWarningThatDoesNotQuoteIt()
    {
        var (variables, warnings) = Expand("CONFIRM=search-of-a-test\nLD_PRELOAD=/x.so\nhunter2-hunter2");

        Assert.Empty(variables);
        Assert.Equal(3, warnings.Count);
        Assert.All(warnings, warning => Assert.Matches(@"^Warning: line \d of SECRET_PARAMETERS is ignored, [a-z ]+\.$", warning));
    }

    [Fact]
    public void Secret_OfAnyText_SetsOnlyOwnParameters() => Gen.OneOf("=", "\n", "\"", "'", "#", " ").Array[0, 5].Seeded().Sample(
        pieces => Expand($"Confirm{string.Concat(pieces)}\nChatUrl{string.Concat(pieces)}").Variables.Keys.All(name => name == "ChatUrl"),
        iter: 300,
        threads: 1);

    private static (Dictionary<string, string> Variables, List<string> Warnings) Expand(string secret)
    {
        var warnings = new List<string>();
        var variables = new Dictionary<string, string> { [SecretParameters.Variable] = secret };
        return (SecretParameters.Expand(Shape, variables, warnings.Add), warnings);
    }
}
