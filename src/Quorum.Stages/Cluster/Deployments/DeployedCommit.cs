using System.Globalization;
using Quorum.Clients.Git;
using Quorum.Foundation;

namespace Quorum.Cluster.Deployments;

/// <summary>
/// The commit that something was deployed from, as the records keep it:
/// <c>ID [edited-in PLACE] [made TIME] [after ID TIME] [base ID] [files HASH] [edits HASH]</c>.
/// </summary>
/// <param name="EditedIn">Names the checkout whose uncommitted edits or typed options went with it. It is null without any.</param>
internal sealed record DeployedCommit(DatedCommit Commit, string? EditedIn = null)
{
    private const string Edited = "edited-in", Made = "made", After = "after", OfMain = "base", OfFiles = "files", OfEdits = "edits";
    private const int ShortestId = 40;

    /// <summary>These only say how a run checks the cluster, so the commit still has all that was deployed.</summary>
    private static readonly string[] OptionsOfChecks = ["--write-probe", "--write-proof"];

    public string Id => Commit.Id;

    /// <summary>
    /// The newer commit from which a deployment has gone back to this one. The commits between the two are still older
    /// than what the cluster has had.
    /// </summary>
    public DatedCommit? WentBackFrom { get; init; }

    public DatedCommit Newest => WentBackFrom ?? Commit;

    /// <summary>The commit at which it has left the main branch. It outlives a squash. Null when the main branch had it.</summary>
    public string? Base { get; init; }

    /// <summary>As <see cref="Checkout.FilesOf"/>. Earlier releases did not note it.</summary>
    public string? Files { get; init; }

    /// <summary>As <see cref="Checkout.Edits"/>. It is null without edits, and with typed options, which no commit can match.</summary>
    public string? Edits { get; init; }

    /// <summary>Returns the record for a deployment from this checkout.</summary>
    /// <param name="before">The record that it replaces.</param>
    /// <returns>Null for a checkout without git, and for one without a commit.</returns>
    public static DeployedCommit? Of(string root, MainBranch main, DeployedCommit? before = null)
    {
        var checkout = new Checkout(root);
        var head = checkout.Head();
        if (head is null) return null;

        // A workflow puts files of its own into the checkout, and its options stand in the repository.
        var isTyped = Invocation.Current?.Shaping(Advice.Deploy).Any(option => !OptionsOfChecks.Contains(option.Name)) == true;
        var isEdited = !main.IsCheckedOut && (isTyped || checkout.IsDirty());
        var fork = main.IsCheckedOut ? head : checkout.ForkWithBranch(main.Name);
        return new(new DatedCommit(head, checkout.TimeOf(head)), isEdited ? PlaceOf(root) : null)
        {
            WentBackFrom = before is not null && before.Newest.IsNewerThan(checkout) ? before.Newest : null,
            Base = fork == head ? null : fork,
            Files = checkout.FilesOf(head),
            Edits = isEdited && !isTyped ? checkout.Edits() : null,
        };
    }

    /// <returns>Null for a text that names no commit. Words that a later release adds are ignored.</returns>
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

    /// <summary>Says whether the uncommitted edits that were deployed, if there were any, are this checkout's.</summary>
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

    /// <summary>A hash, because roles that only read may see the parameter, and a path can name a person.</summary>
    private static string PlaceOf(string root) => ShortHash.Of($"{Environment.MachineName} {Path.GetFullPath(root)}");
}
