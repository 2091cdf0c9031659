using System.Xml.Linq;

namespace Quorum.Workshop.Tests;

public sealed class TestPartTests
{
    private const string Listing = """
        [{"Class":"A","Method":"Plain"},{"Class":"A","Method":"Other","Traits":{"Kind":["Fuzz"]}},
         {"Class":"A","Method":"Long","Traits":{"Kind":["Scenario"]}}]
        """;

    [Fact]
    public void Parts_OfAProgram_AreTogetherAllOfItsTests()
    {
        var (quick, scenarios) = (TestPart.Quick.Split(Listing), TestPart.Scenarios.Split(Listing));

        Assert.Equal(["A.Other", "A.Plain"], quick.Chosen.Order());
        Assert.Equal(["A.Long"], scenarios.Chosen);
        Assert.Equal((1, 2), (quick.Left, scenarios.Left));
        Assert.Equal(quick.Chosen.Concat(scenarios.Chosen).Order(), TestPart.Whole.Split(Listing).Chosen.Order());
    }

    [Fact]
    public void Test_ThatIsChosenAndHasNoResult_IsMissing()
    {
        var results = XElement.Parse("""<assembly><collection><test type="A" method="Plain" /></collection></assembly>""");

        Assert.Equal(["A.Other"], TestPart.Missing(TestPart.Quick.Split(Listing).Chosen, results));
    }
}
