using Amazon.ECS.Model;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Secrets;

namespace Quorum.Tests.Features.Certificates;

public sealed class LostTlsStateTests
{
    /// <param name="slotTlsStates">Each slot's certificate generation and trust label, written as generation:label.</param>
    /// <param name="storedGenerations">The certificate generations that are stored in SSM.</param>
    [Theory]
    [InlineData("1:1 1:1", "1", false, """{"trust":1,"certificates":1}""")]
    [InlineData("1:1 1:1", "1", true, """{"trust":2,"certificates":1,"step":"trust"}""")]
    [InlineData("1:2 1:1", "1", true, """{"trust":2,"certificates":1,"step":"trust"}""")]
    [InlineData("1:2 1:2", "1 2", true, """{"trust":2,"certificates":1,"step":"trust"}""")]
    [InlineData("2:2 1:2", "1 2", true, """{"trust":2,"certificates":2,"step":"certificates"}""")]
    [InlineData("2:3-without-former-ca 2:3", "2", false, """{"trust":3,"certificates":2}""")]
    public void State_LostAtAnyStepOfARotation_KeepsTheNodesTrustingEachOther(
        string slotTlsStates, string storedGenerations, bool hasNextCa, string expected)
    {
        var containers = slotTlsStates.Split(' ').Select(slot => slot.Split(':')).Select(slot => Container(slot[0], slot[1]));
        var existing = storedGenerations.Split(' ').Select(generation => $"{Sample.Names.Tls}/{generation}/es-a1/key");
        var lost = new LostParameters(Sample.Names, "us-east-1", [Sample.Names.TlsState], [], [.. containers], existing.ToHashSet());

        Assert.Equal(expected, LostTlsState.From(lost, hasNextCa).ToText());
    }

    private static ContainerDefinition Container(string generation, string trust) => new()
    {
        Environment = [new() { Name = "QUORUM_TLS_TRUST", Value = trust }],
        Secrets =
        [
            new()
            {
                Name = TaskSecrets.CertificateVariable,
                ValueFrom = $"arn:aws:ssm:eu-west-1:0:parameter{Sample.Names.Tls}/{generation}/es-a1/certificate",
            },
        ],
    };
}
