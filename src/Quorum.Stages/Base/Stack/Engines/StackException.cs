using System.Text.RegularExpressions;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Engines;

/// <summary>A stack command failed. Some of its changes may already have been applied.</summary>
internal partial class StackException(string message, Remedy remedy, Exception? inner = null) : StageException(message, remedy, inner)
{
    private const string AskForActions = "ask the account's administrator to allow";

    /// <summary>IAM's and EC2's errors for a resource that another one still uses.</summary>
    private static readonly string[] InUseErrors = ["DeleteConflict", "DependencyViolation"];

    /// <summary>The resources whose creation failed. AWS may have created them anyway.</summary>
    public IReadOnlyList<GraphResource> FailedCreates { get; set; } = [];

    /// <summary>The URNs of the resources whose deletion failed. AWS may have deleted them anyway.</summary>
    public IReadOnlyList<string> FailedDeletes { get; set; } = [];

    /// <summary>The URNs of the resources for which Pulumi reported an error.</summary>
    public IReadOnlyList<string> FailedUrns { get; set; } = [];

    /// <summary>True if AWS denied a call. Pulumi passes on AWS's response only as text.</summary>
    public bool IsAccessDenied => IsDenial(Message);

    public static Remedy MissingPassphraseRemedy => Remedy.Join(
    [
        $"set \"secretsProvider\": \"awskms://…\" in InfraOptions to encrypt the stack with a KMS key, "
        + $"because the GitHub workflows pass no passphrase to Pulumi: {Advice.Docs("workflows")}",
        "or, on your own machine, set PULUMI_CONFIG_PASSPHRASE (it may be empty)",
    ]);

    /// <summary>Matches the action in AWS's usual message for a denied call.</summary>
    [GeneratedRegex(@"(?<=not authorized to perform: )[\w-]+:\w+")]
    private static partial Regex DeniedActionPattern { get; }

    /// <summary>Matches a denial to set a public access block. If S3 does not name the action, Pulumi still names the call.</summary>
    [GeneratedRegex("perform: s3:PutBucketPublicAccessBlock|PutPublicAccessBlock.*AccessDenied")]
    private static partial Regex DeniedBlockPattern { get; }

    /// <param name="summary">The failure, as a sentence without a full stop.</param>
    /// <param name="outputHint">A line that points to the complete output.</param>
    public static StackException Of(string summary, IReadOnlyList<string> causes, string outputHint, Exception? inner = null) => new(
        $"{summary}: {string.Join($"{Environment.NewLine}  ", causes)}",
        $"{RemedyFor(causes)}\n{outputHint}",
        inner);

    public static string Cause(string urn, string reason) => $"{urn.Split("::")[^1]}: {reason}";

    /// <summary>Returns true if one of the causes is an error of this resource.</summary>
    public virtual bool IsAbout(GraphResource resource) => FailedUrns.Contains(resource.Urn);

    /// <summary>Returns the resources whose deletion AWS denied, or refused because another resource still uses them.</summary>
    public List<GraphResource> DeniedDeletionsIn(ResourceGraph stack) =>
        [.. stack.Resources.IntersectBy(FailedDeletes, resource => resource.Urn).Where(WasRefusedFor)];

    /// <summary>Returns the URNs of the failed deletions that may have taken effect. A denied one has not.</summary>
    public List<string> PossiblyDeletedIn(ResourceGraph stack) =>
        [.. FailedDeletes.Except(DeniedDeletionsIn(stack).Select(resource => resource.Urn))];

    /// <summary>
    /// Adds the failure of the repair that followed. The user must ask an administrator only once, so both denials are joined.
    /// </summary>
    public StackException FollowedBy(StageException later)
    {
        var both = $"{Message}{Environment.NewLine}{later.Message}";
        var otherSteps = later.Remedy.Without(step => step.Text.StartsWith(AskForActions, StringComparison.Ordinal));
        return new(both, (DenialRemedy(both) ?? Remedy.None).Then(otherSteps), this);
    }

    /// <summary>Adds the advice for a refresh that AWS has denied.</summary>
    public StackException OfDeniedRefresh() =>
        new(Message, Remedy.Then("if AWS will keep denying this read, set \"refresh\": false in InfraOptions"), this);

    protected static Remedy RemedyFor(IReadOnlyList<string> causes)
    {
        if (Mentions("does not support creating load balancers"))
            return $"ask AWS Support to allow load balancers in this account and region, then run {Advice.Rerun}";
        if (Mentions("failed to download plugin"))
            return $"let Pulumi download its provider through HTTPS_PROXY, or install it from a file: {Advice.Docs("image")}";
        if (Mentions("passphrase must be set")) return MissingPassphraseRemedy;

        return DenialRemedy(string.Join('\n', causes)) ?? (Remedy)$"fix the cause, then resume with {Advice.Rerun}";

        bool Mentions(string text) => causes.Any(cause => cause.Contains(text, StringComparison.Ordinal));
    }

    private bool WasRefusedFor(GraphResource resource) => Message.Split('\n')
        .Where(cause => cause.Contains($" {resource.Name}: ", StringComparison.Ordinal))
        .Any(cause => IsDenial(cause) || InUseErrors.Any(cause.Contains));

    private static bool IsDenial(string error) => error.Contains("not authorized", StringComparison.Ordinal);

    private static Remedy? DenialRemedy(string errors)
    {
        var denied = DeniedActionPattern.Matches(errors).Select(action => action.Value).Distinct().ToList();
        Remedy? ask = denied.Count == 0 ? null : (Remedy)$"{AskForActions} {Words.List(denied)}, then resume with {Advice.Rerun}";
        if (!DeniedBlockPattern.IsMatch(errors)) return ask;

        Remedy omit = $"S3 blocks public access to new buckets by itself. If your company lets nobody change that, "
            + $"set \"{UnmanagedBlock.Option}\": false in InfraOptions, then resume with {Advice.Rerun}";
        return omit.Then(ask ?? Remedy.None);
    }
}

/// <param name="engineMessage">The engine's own message, which counts the locks and names their holders.</param>
/// <param name="unlockCommand">The command that a user can run to remove all locks.</param>
internal sealed class StackLockedException(string stack, string engineMessage, string unlockCommand) : StackException(
    $"The stack {stack} is locked by {(StackLock.FindAll(engineMessage) is [_, ..] all ? string.Join(" and ", all) : "another update")}.",
    $"Wait for that update to finish. If no update is running any more, remove all locks: {unlockCommand}")
{
    /// <summary>True if the lock stopped the first Pulumi command that could have changed the stack since it was opened.</summary>
    public bool StoppedFirstCommand { get; set; }

    /// <summary>Returns true if every lock meets the condition. Returns false if the holder of any lock cannot be parsed.</summary>
    public bool AllLocksMatch(Func<StackLock, bool> predicate) =>
        engineMessage.Contains($"locked by {StackLock.FindAll(engineMessage).Count(predicate)} lock(s)", StringComparison.Ordinal);
}
