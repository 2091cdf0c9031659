using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Infra.Tests.Guards;

public sealed class ZoneExchangeTests
{
    [Theory]
    [InlineData("abd", false)]
    [InlineData("ade", true)]
    public void Zones_ExchangedForTheDeclaredOnes_MustLeaveOneAtATime(string existingLetters, bool isRefused)
    {
        var plan = new AddressPlan(Configs.Small.VpcCidr);
        var zones = existingLetters.Select((letter, position) => new StackZone($"{letter}", plan.Private(position), HasNat: false));

        Assert.Equal(isRefused, Record.Exception(new ZoneExchange(Configs.Small, [.. zones]).RequireFreeAddressRange) is StageException);
    }
}
