using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws.Consistency;

namespace Quorum.Tests.Base.Clients.Aws.Consistency;

public sealed class StaleReadGuardTests
{
    private static readonly DateTimeOffset Now = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(5, 1, false)]
    [InlineData(5, 2, true)]
    [InlineData(4, 0, false)]
    [InlineData(6, -60, true)]
    public void OtherValue_AfterAnOverwrite_MustBeNewer(long version, int offsetSeconds, bool isAccepted) =>
        Assert.Equal(isAccepted, KnownParameter.Unknown.AfterPut(5, "own", Now).IsFresh(ParameterAt(version, offsetSeconds), true, Now));

    [Theory]
    [InlineData(5, 0, true, true)]
    [InlineData(5, -60, true, false)]
    [InlineData(5, -60, false, true)]
    [InlineData(4, 0, false, false)]
    [InlineData(6, 0, true, false)]
    public void Ciphertext_IsRecognisedByItsVersionAndTime(long version, int offsetSeconds, bool wasReadBefore, bool isAccepted)
    {
        var found = ParameterAt(version, offsetSeconds);
        var known = wasReadBefore ? KnownParameter.Unknown.AfterRead(found, Now) : KnownParameter.Unknown;

        Assert.Equal(isAccepted, known.AfterPut(5, "own", Now).IsFresh(found, isDecrypted: false, Now));
    }

    [Fact]
    public void HigherVersion_AfterACreate_MayBeOfADeletedParameter()
    {
        var created = KnownParameter.Unknown.AfterPut(1, "own", Now);
        var recreated = KnownParameter.Unknown.AfterPut(2, "other", Now).AfterDelete(Now).AfterPut(1, "own", Now);

        Assert.True(created.IsFresh(ParameterAt(2, 0), true, Now));
        Assert.False(created.IsFresh(ParameterAt(2, -60), true, Now));
        Assert.True(created.AfterRead(ParameterAt(1, -60), Now).IsFresh(ParameterAt(2, -60), true, Now));
        Assert.False(recreated.IsFresh(ParameterAt(2, 0), true, Now));
    }

    private static Parameter ParameterAt(long version, int offsetSeconds) =>
        new() { Version = version, Value = "other", Type = "SecureString", LastModifiedDate = Now.AddSeconds(offsetSeconds).UtcDateTime };
}
