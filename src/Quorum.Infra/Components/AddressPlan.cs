using System.Net;

namespace Quorum.Infra.Components;

/// <summary>
/// Divides the VPC's address block. Each private subnet gets one of the first three quarters, and each public subnet
/// gets a fourth of the last quarter. The result depends only on the VPC's block and the zone's position.
/// </summary>
public sealed class AddressPlan(string vpcCidr)
{
    private const int PrivateBits = 2, PublicBits = 4, FirstPublic = 12;
    private const int AddressBits = 32;

    private readonly IPNetwork vpc = IPNetwork.Parse(vpcCidr);

    public string Private(int zone) => Cut(PrivateBits, zone);

    public string Public(int zone) => Cut(PublicBits, FirstPublic + zone);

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
