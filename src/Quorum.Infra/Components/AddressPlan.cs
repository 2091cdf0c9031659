using System.Net;

namespace Quorum.Infra.Components;

/// <summary>
/// Divides the VPC's CIDR block into one private and one public subnet per zone. In a /16, each of three zones gets a private /18 and a
/// public /20. A fourth zone, which is needed while you replace a zone, gets two smaller /21 subnets from the remaining addresses.
/// </summary>
internal sealed class AddressPlan(string vpcCidr)
{
    internal const int MaxZones = 4;

    private const int PrivateBits = 2, PublicBits = 4, FirstPublicIndex = 12;
    private const int SpareZone = 3, SpareBits = 5, SparePrivateIndex = 30, SparePublicIndex = 31;
    private const int AddressBits = 32;

    private readonly IPNetwork vpc = IPNetwork.Parse(vpcCidr);

    public string Private(int zone) => zone == SpareZone ? SubnetCidr(SpareBits, SparePrivateIndex) : SubnetCidr(PrivateBits, zone);

    public string Public(int zone) =>
        zone == SpareZone ? SubnetCidr(SpareBits, SparePublicIndex) : SubnetCidr(PublicBits, FirstPublicIndex + zone);

    private string SubnetCidr(int bits, int index)
    {
        var prefix = vpc.PrefixLength + bits;
        var offset = (uint)index << (AddressBits - prefix);
        var start = ToAddress(ToNumber(vpc.BaseAddress) + offset);
        return $"{start}/{prefix}";
    }

    private static uint ToNumber(IPAddress address) => BitConverter.ToUInt32([.. address.GetAddressBytes().Reverse()]);

    private static IPAddress ToAddress(uint number) => new([.. BitConverter.GetBytes(number).Reverse()]);
}
