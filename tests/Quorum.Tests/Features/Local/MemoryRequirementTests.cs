using Quorum.Features.Local;
using Quorum.Tests.Base.Clients.Docker;

namespace Quorum.Tests.Features.Local;

public sealed class MemoryRequirementTests
{
    [Theory]
    [InlineData(3, false, "3 real nodes need 3.0 GiB")]
    [InlineData(6, false, "6 real nodes need 6.0 GiB")]
    [InlineData(6, true, "6 real nodes and Kibana need 7.0 GiB")]
    public void Need_OfACluster_FollowsItsNodes(int nodes, bool hasKibana, string expectedText) =>
        Assert.Equal(
            $"the Docker engine has 1.9 GiB of memory, and {expectedText}", new MemoryRequirement(nodes, hasKibana).DescribeShortage(2047));

    [Fact]
    public void SmallerCluster_ForAnyEngineAndShape_IsTheLargestThatFits()
    {
        var cases = from slots in Enumerable.Range(1, 4)
                    from dedicatedMasters in (string[])["false", "true"]
                    from hasKibana in (bool[])[false, true]
                    from step in Enumerable.Range(1, 64)
                    select (Slots: slots, Masters: dedicatedMasters, HasKibana: hasKibana, EngineMiB: step * 256);

        foreach (var each in cases)
        {
            var settings = EngineFinderTests.Settings().WithInfraOptions($"dedicatedMasters={each.Masters}");

            var found = SmallerCluster.Find(settings with { SlotsPerZone = each.Slots }, each.HasKibana, each.EngineMiB);

            Assert.Equal(Fits(1, kibana: false), found is not null);
            if (found is null) continue;
            var keepsKibana = each.HasKibana && !found.DropsKibana;
            Assert.True(Fits(found.SlotsPerZone, keepsKibana), $"{each}: {found} does not fit");
            Assert.True(found.SlotsPerZone == each.Slots || !Fits(found.SlotsPerZone + 1, keepsKibana), $"{each}: {found} is too small");
            Assert.Equal(each.HasKibana && !Fits(1, kibana: true), found.DropsKibana);

            bool Fits(int slots, bool kibana) =>
                new MemoryRequirement((settings with { SlotsPerZone = slots }).Infra.Slots.Count, kibana).MiB <= each.EngineMiB;
        }
    }
}
