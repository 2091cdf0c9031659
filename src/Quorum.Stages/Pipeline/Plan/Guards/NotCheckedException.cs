namespace Quorum.Pipeline.Plan.Guards;

/// <summary>
/// Thrown when a preview cannot read the data that a safety check needs. The preview then lists that check as "not checked", with this
/// exception's message as the reason.
/// </summary>
internal sealed class NotCheckedException(string reason) : Exception(reason);
