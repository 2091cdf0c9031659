namespace Quorum.Foundation;

/// <summary>Something that is wrong, and what to do about it. Internal code has no other type for that.</summary>
internal record Problem(string What, Remedy Remedy)
{
    public override string ToString() => What;
}
