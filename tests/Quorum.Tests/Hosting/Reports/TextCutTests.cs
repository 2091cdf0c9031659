using Quorum.Foundation;

namespace Quorum.Tests.Hosting.Reports;

public sealed class TextCutTests
{
    [Theory]
    [InlineData("abcd", "abcd")]
    [InlineData("abcde", "abcd…")]
    [InlineData("ab😀c", "ab😀…")]
    [InlineData("abc😀", "abc…")]
    [InlineData("abce\u0301", "abc…")]
    [InlineData("ab🇩🇪", "ab…")]
    public void Cut_AtFourCodeUnits_KeepsOnlyWholeCharacters(string text, string expected) => Assert.Equal(expected, Words.Cut(text, 4));
}
