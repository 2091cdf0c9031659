using Quorum.Base.Clients.Pricing;
using Quorum.Base.Stack.Costs;
using Quorum.Infra;

namespace Infra.Tests.Plan;

public sealed class BillTests
{
    private static readonly InfraConfig Graviton = Configs.Small with { InstanceType = "r7g.large" };

    private static readonly Prices PricesWithoutGraviton =
        Prices.BuiltIn with { PriceOf = product => product == Product.Instance("r7g.large") ? null : Prices.BuiltIn.PriceOf(product) };

    [Fact]
    public async Task Change_ThreeSlotsMoreOrFewer_BeginsWithTheirInstances()
    {
        var larger = Graviton with { SlotsPerZone = 2 };
        var (scaleOutText, scaleInText) = (await RenderChangeAsync(Graviton, larger), await RenderChangeAsync(larger, Graviton));

        Assert.StartsWith("+ 235 USD a month: 3 × r7g.large\n+ 31 USD a month: 390 GiB of gp3 volumes\n", scaleOutText);
        Assert.StartsWith("- 235 USD a month: 3 × r7g.large\n- 31 USD a month: 390 GiB of gp3 volumes\n", scaleInText);
        Assert.EndsWith("The volume of a removed slot is billed until you delete it.\n", scaleInText);
    }

    [Fact]
    public async Task Change_OfTheType_ShowsBothAndTheirSum() => Assert.StartsWith(
        "+ 235 USD a month: 3 × r7g.large\n- 210 USD a month: 3 × m6i.large\nTotal change: + 24 USD a month; from ",
        await RenderChangeAsync(Configs.Small, Graviton));

    [Fact]
    public async Task Change_GrownAndFasterVolumes_CountsWhatIsNotFree() => Assert.StartsWith(
        "+ 360 USD a month: 4,500 GiB of gp3 volumes\n+ 15 USD a month: 3,000 IOPS above the gp3 baseline\n"
            + "+ 3.00 USD a month: 75 MiB/s above the gp3 baseline\nTotal change: + 378 USD a month",
        await RenderChangeAsync(Configs.Small, Configs.Small with { VolumeSize = 1600, VolumeIops = 4000, VolumeThroughput = 150 }));

    [Fact]
    public async Task Change_ThatIsNotBilled_IsEmpty() => Assert.Empty(await RenderChangeAsync(Configs.Small, Configs.Small));

    [Fact]
    public async Task Change_InterfaceEndpoints_AreBilledInEachZone() => Assert.StartsWith(
        "+ 197 USD a month: 27 × interface endpoint in a zone\n",
        await RenderChangeAsync(Configs.Small, Configs.Small with { InterfaceEndpoints = true }));

    [Fact]
    public async Task Change_Kibana_IsOneTaskOnFargate()
    {
        var (before, after) = (await Configs.Small.GraphAsync(), await (Configs.Small with { Kibana = true }).GraphAsync());

        var change = Bill.RenderChange(before, after, Prices.BuiltIn);

        Assert.StartsWith("+ 36 USD a month: 1 × Kibana\n", change);
    }

    /// <summary>If several image platforms are configured, Kibana uses the first.</summary>
    [Theory]
    [InlineData("r7g.large", "linux/arm64", "28.84  1 × Kibana")]
    [InlineData("r7g.large", "linux/amd64+linux/arm64", "36.04  1 × Kibana")]
    [InlineData("m6i.large", "linux/amd64", "36.04  1 × Kibana")]
    public async Task Bill_Kibana_HasThePriceOfItsProcessor(string type, string platform, string line)
    {
        var missingFolder = Path.Combine(Path.GetTempPath(), $"quorum-{Guid.NewGuid():N}");
        var settings = Configs.Local(missingFolder) with { Kibana = true, InstanceType = type, Platform = platform };

        var plan = await InfraPlan.MakeAsync(settings, default);

        Assert.Contains(line, plan.Render());
    }

    [Fact]
    public async Task Bill_WithAnUnknownPrice_PrintsAtLeastAndNamesTheItem()
    {
        var (before, after) = (await Configs.Small.GraphAsync(), await Graviton.GraphAsync());

        Assert.Matches(
            @"^A month costs at least \d+ USD in us-east-1, not including 3 × r7g.large:\n +\?  3 × r7g.large: its price is not known\n",
            Bill.Render(after, PricesWithoutGraviton));
        Assert.Matches(
            @"^\+ an unknown amount: 3 × r7g.large\n- 210 .*\n"
                + @"Total change: - 210 USD a month, not including 3 × r7g.large; from \d+ USD to at least ",
            Bill.RenderChange(before, after, PricesWithoutGraviton));
        Assert.StartsWith("A month costs an unknown amount", Bill.Render(after, Prices.BuiltIn with { PriceOf = _ => null }));
    }

    private static async Task<string> RenderChangeAsync(InfraConfig before, InfraConfig after) =>
        Bill.RenderChange(await before.GraphAsync(), await after.GraphAsync(), Prices.BuiltIn);
}
