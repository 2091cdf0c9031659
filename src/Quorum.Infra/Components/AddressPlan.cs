using System.ComponentModel;
using System.Net;

namespace Quorum.Infra.Components;

/// <summary>
/// Divides the VPC's CIDR block into subnets. Each of the three private subnets gets a quarter, and each public subnet a sixteenth. The
/// last sixteenth is reserved for a fourth zone, so that a new zone can be added before an old zone is removed.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AddressPlan(string vpcCidr)
{
    internal const int Places = 4;

    private const int PrivateBits = 2, PublicBits = 4, FirstPublic = 12;
    private const int Spare = 3, SpareBits = 5, SparePrivate = 30, SparePublic = 31;
    private const int AddressBits = 32;

    private readonly IPNetwork vpc = IPNetwork.Parse(vpcCidr);

    public string Private(int zone) => zone == Spare ? Cut(SpareBits, SparePrivate) : Cut(PrivateBits, zone);

    public string Public(int zone) => zone == Spare ? Cut(SpareBits, SparePublic) : Cut(PublicBits, FirstPublic + zone);

    private string Cut(int bits, int index)
    {
        var prefix = vpc.PrefixLength + bits;
        var offset = (uint)index << (AddressBits - prefix);
        var start = ToAddress(ToNumber(vpc.BaseAddress) + offset);
        return $"{start}/{prefix}";
    }

    private static uint ToNumber(IPAddress address) => BitConverter.ToUInt32([.. address.GetAddressBytes().Reverse()]);

    private static IPAddress ToAddress(uint number) => new([.. BitConverter.GetBytes(number).Reverse()]);
}
