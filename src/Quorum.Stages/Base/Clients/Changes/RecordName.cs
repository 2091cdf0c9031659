namespace Quorum.Base.Clients.Changes;

/// <summary>
/// The names of the SSM parameters that hold Quorum's state, relative to the cluster's path. docs/reference/records.md has their formats.
/// </summary>
internal static class RecordName
{
    public const string Bootstrapped = "/bootstrapped";
    public const string Deployed = "/roll/deployed";
    public const string DeployedCommit = "/roll/deployed-commit";
    public const string History = "/roll/history";
    public const string Indices = "/roll/indices";
    public const string KeystoreRemovals = "/roll/keystore-removals";
    public const string LastDrain = "/roll/last-drain";
    public const string Lock = "/roll/lock";
    public const string Repair = "/roll/mend";
    public const string Restore = "/roll/restore";
    public const string Roll = "/roll/record";
    public const string Runs = "/roll/runs";
    public const string Stack = "/roll/stack";
    public const string TlsState = "/tls/state";
    public const string UnfinishedWork = "/roll/under-way";

    /// <summary>SSM parameters that only describe Quorum's runs. Writing them does not count as a change to the cluster.</summary>
    private static readonly string[] Bookkeeping = [Deployed, DeployedCommit, Lock, Runs, Stack, UnfinishedWork];

    public static bool IsBookkeeping(string parameter) =>
        parameter.Contains($"{History}/", StringComparison.Ordinal)
        || Bookkeeping.Any(record => parameter.EndsWith(record, StringComparison.Ordinal));
}
