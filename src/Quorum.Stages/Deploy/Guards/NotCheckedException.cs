namespace Quorum.Deploy.Guards;

/// <summary>A preview cannot know a guard's facts. It reports the guard as "not checked", with this reason.</summary>
internal sealed class NotCheckedException(string reason) : Exception(reason);
