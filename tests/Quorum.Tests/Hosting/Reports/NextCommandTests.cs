using Quorum.Base.Running.Display;

namespace Quorum.Tests.Hosting.Reports;

public sealed class NextCommandTests
{
    /// <summary>Only what can be typed looks like a command in the reports.</summary>
    [Theory]
    [InlineData("correct images/elasticsearch, then ./build.sh Deploy", "./build.sh Deploy")]
    [InlineData("./build.sh Status says which slots run", "./build.sh Status")]
    [InlineData("if you mean it: ./build.sh Deploy --allow es-a2+es-a2-data", "./build.sh Deploy --allow es-a2+es-a2-data")]
    [InlineData("./build.sh Curl /_cat/nodes", "./build.sh Curl /_cat/nodes")]
    [InlineData("./build.sh Rollback, or ./build.sh Logs --logs-of es-a1; more", "./build.sh Rollback|./build.sh Logs --logs-of es-a1")]
    [InlineData("Delete or move indices", "")]
    public void Parts_OfAWayOut_AreItsCommandsAndTheWordsAround(string text, string commands)
    {
        var parts = MessageParts.Of(text).ToList();
        Assert.Equal(text, string.Concat(parts.Select(part => part.Text)));
        Assert.Equal(commands, string.Join('|', parts.Where(part => part.IsCommand).Select(part => part.Text)));
    }
}
