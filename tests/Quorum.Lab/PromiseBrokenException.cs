namespace Quorum.Testing;

/// <summary>A promise that did not hold.</summary>
internal sealed class PromiseBrokenException(string message) : Exception(message)
{
    public static void Require(bool holds, string otherwise)
    {
        if (!holds) throw new PromiseBrokenException(otherwise);
    }
}
