using System.Globalization;
using Quorum.Clients.Git;
using Quorum.Foundation;

namespace Quorum.Cluster.Deployments;

/// <summary>
/// The commit that a part of the cluster was deployed from. It is stored in the format
/// <c>ID [edited-in PLACE] [made TIME] [after ID TIME] [base ID] [files HASH] [edits HASH]</c>.
/// </summary>
/// <param name="EditedIn">Identifies the checkout if the deployment included uncommitted edits or command-line options. Otherwise
/// null.</param>
internal sealed record DeployedCommit(DatedCommit Commit, string? EditedIn = null)
{
    private const string Edited = "edited-in", Made = "made", After = "after", OfMain = "base", OfFiles = "files", OfEdits = "edits";
    private const int ShortestId = 40;

    /// <summary>Options that only affect how a run verifies the cluster. They do not count as deviations from the commit.</summary>
    private static readonly string[] OptionsOfChecks = ["--write-probe", "--write-proof"];

    public string Id => Commit.Id;

    /// <summary>
    /// The newer commit that was deployed before someone deployed this older commit. It is kept so that the commits in between are still
    /// recognized as outdated.
    /// </summary>
    public DatedCommit? WentBackFrom { get; init; }

    public DatedCommit Newest => WentBackFrom ?? Commit;

    /// <summary>
    /// The merge base with the main branch, which still exists after a squash merge. Null if the commit was on the main branch.
    /// </summary>
    public string? Base { get; init; }

    /// <summary>The hash of the cluster's files, from <see cref="Checkout.FilesOf"/>. Earlier releases did not record it.</summary>
    public string? Files { get; init; }

    /// <summary>
    /// The hash of the uncommitted edits, from <see cref="Checkout.Edits"/>. Null if there were none. Also null if command-line options
    /// were used, because no commit can match such a deployment.
    /// </summary>
    public string? Edits { get; init; }

    /// <summary>Returns the record for a deployment from this checkout.</summary>
    /// <param name="before">The record of the previous deployment.</param>
    /// <returns>Null if the folder is not a git repository or has no commit.</returns>
    public static DeployedCommit? Of(string root, MainBranch main, DeployedCommit? before = null)
    {
        var checkout = new Checkout(root);
        var head = checkout.Head();
        if (head is null) return null;

        // A workflow on the main branch never counts as edited. It generates its extra files itself, and its options are committed.
        var isTyped = Invocation.Current?.Shaping(Advice.Deploy).Any(option => !OptionsOfChecks.Contains(option.Name)) == true;
        var isEdited = !main.IsCheckedOut && (isTyped || checkout.IsDirty());
        var fork = main.IsCheckedOut ? head : checkout.MergeBaseWithBranch(main.Name);
        return new(new DatedCommit(head, checkout.TimeOf(head)), isEdited ? PlaceOf(root) : null)
        {
            WentBackFrom = before is not null && before.Newest.IsNewerThan(checkout) ? before.Newest : null,
            Base = fork == head ? null : fork,
            Files = checkout.FilesOf(head),
            Edits = isEdited && !isTyped ? checkout.Edits() : null,
        };
    }

    /// <returns>Null if the text does not start with a commit id. Unknown fields from later releases are ignored.</returns>
    public static DeployedCommit? Parse(string? text)
    {
        var words = (text ?? "").Split(' ');
        if (!IsId(words[0])) return null;

        var place = words is [_, Edited, var named, ..] ? named : null;
        var rest = words[(place is null ? 1 : 3)..];
        return new(new DatedCommit(words[0], Seconds(Behind(Made))), place)
        {
            WentBackFrom = Behind(After) is { } id && IsId(id) ? new(id, Seconds(Behind(After, 2))) : null,
            Base = Behind(OfMain) is { } fork && IsId(fork) ? fork : null,
            Files = HashBehind(OfFiles),
            Edits = HashBehind(OfEdits),
        };

        string? HashBehind(string word) => Behind(word) is [_, ..] hash && hash.All(char.IsAsciiHexDigit) ? hash : null;

        string? Behind(string word, int distance = 1) => rest.SkipWhile(each => each != word).ElementAtOrDefault(distance);
    }

    /// <summary>Returns true if no uncommitted edits were deployed, or if they came from this checkout.</summary>
    public bool HasItsEditsIn(string root) => EditedIn is null || EditedIn == PlaceOf(root);

    public override string ToString()
    {
        var edited = EditedIn is null ? "" : $" {Edited} {EditedIn}";
        var made = Commit.Time is null ? "" : $" {Made} {Commit.Time}";
        var after = WentBackFrom is null ? "" : $" {After} {WentBackFrom.Id} {WentBackFrom.Time}".TrimEnd();
        var fork = Base is null ? "" : $" {OfMain} {Base}";
        var files = Files is null ? "" : $" {OfFiles} {Files}";
        var edits = Edits is null ? "" : $" {OfEdits} {Edits}";
        return Id + edited + made + after + fork + files + edits;
    }

    private static bool IsId(string word) => word.Length >= ShortestId && word.All(char.IsAsciiHexDigit);

    private static long? Seconds(string? word) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) ? seconds : null;

    /// <summary>
    /// Identifies a checkout by machine and path. The value is hashed because a path can contain a person's name, and read-only roles can
    /// see the record.
    /// </summary>
    private static string PlaceOf(string root) => ShortHash.Of($"{Environment.MachineName} {Path.GetFullPath(root)}");
}
