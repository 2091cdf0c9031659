namespace Quorum.Testing;

/// <summary>Thrown when a test finds that one of Quorum's guarantees was violated.</summary>
internal sealed class GuaranteeViolatedException(string message) : Exception(message)
{
    public static void Require(bool condition, string failureMessage)
    {
        if (!condition) throw new GuaranteeViolatedException(failureMessage);
    }
}
