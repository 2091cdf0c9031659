using Quorum.Foundation;
using Quorum.Provisioning;

namespace Quorum.Stack.Engines;

/// <summary>An engine broke a command off. A part of the work may be done.</summary>
internal class StackException(string message, Remedy remedy, Exception? inner = null) : StageException(message, remedy, inner)
{
    /// <summary>The creates that have failed. AWS may have carried each one out all the same.</summary>
    public IReadOnlyList<GraphResource> FailedCreates { get; set; } = [];

    /// <summary>The URNs whose deletion has failed. AWS may have carried these out too.</summary>
    public IReadOnlyList<string> FailedDeletes { get; set; } = [];

    public static Remedy WithoutPassphrase => Remedy.Join(
    [
        $"the workflows pass no passphrase, so encrypt the stack with secretsProvider=awskms://…: {Advice.Docs("workflows")}",
        "or, on your own machine, set PULUMI_CONFIG_PASSPHRASE (it may be empty)",
    ]);

    /// <param name="what">What could not be done, as a sentence without its end.</param>
    /// <param name="more">Says where the rest can be read.</param>
    public static StackException Of(string what, IReadOnlyList<string> causes, string more, Exception? inner = null) => new(
        $"{what}: {string.Join($"{Environment.NewLine}  ", causes)}",
        $"{RemedyFor(causes)}\n{more}",
        inner);

    public static string Cause(string urn, string reason) => $"{urn.Split("::")[^1]}: {reason}";

    protected static Remedy RemedyFor(IReadOnlyList<string> causes)
    {
        if (Says("does not support creating load balancers"))
            return $"open a case with AWS Support, and ask them to allow load balancers in this account and region; then {Advice.Again}";
        if (Says("failed to download plugin"))
            return $"let Pulumi download its provider through HTTPS_PROXY, or install it from a file: {Advice.Docs("image")}";
        if (Says("passphrase must be set")) return WithoutPassphrase;

        return $"remove the cause, then {Advice.Again} goes on from there";

        bool Says(string text) => causes.Any(cause => cause.Contains(text, StringComparison.Ordinal));
    }
}

/// <param name="said">The engine's own message, which counts the locks and names their holders.</param>
/// <param name="unlock">The command with which a person removes all locks.</param>
internal sealed class StackLockedException(string stack, string said, string unlock) : StackException(
    $"The stack {stack} is locked by {(StackLock.FindAll(said) is [_, ..] all ? string.Join(" and ", all) : "another update")}.",
    $"Wait for it to end. If no update runs any more, remove all locks: {unlock}")
{
    /// <summary>Returns false also when the engine counts a lock whose holder cannot be read.</summary>
    public bool AreAll(Func<StackLock, bool> applies) =>
        said.Contains($"locked by {StackLock.FindAll(said).Count(applies)} lock(s)", StringComparison.Ordinal);
}
