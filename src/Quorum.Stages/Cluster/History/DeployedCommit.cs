using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Quorum.Clients.Aws;
using Quorum.Clients.Git;
using Quorum.Pipeline;

namespace Quorum.Cluster.History;

/// <summary>
/// The commit that was last deployed, as the parameter <c>roll/deployed-commit</c> keeps it:
/// <c>ID [edited-in PLACE] [made TIME] [after ID TIME]</c>.
/// </summary>
/// <param name="EditedIn">Names the checkout whose uncommitted edits went with it. It is null without edits.</param>
internal sealed record DeployedCommit(DatedCommit Commit, string? EditedIn = null)
{
    private const string Edited = "edited-in", Made = "made", After = "after";
    private const int ShortestId = 40, PlaceBytes = 8;

    public string Id => Commit.Id;

    /// <summary>
    /// The newer commit from which a deployment has gone back to this one. The commits between the two are still older
    /// than what the cluster has had.
    /// </summary>
    public DatedCommit? WentBackFrom { get; init; }

    public DatedCommit Newest => WentBackFrom ?? Commit;

    /// <returns>Null when no deployment has noted a commit.</returns>
    public static async Task<DeployedCommit?> ReadAsync(StageContext context, CancellationToken cancellation)
    {
        var parameter = await context.Aws.Ssm.FindAsync(context.Store.CommitName, cancellation);
        return Parse(parameter?.Value);
    }

    /// <summary>Returns the record for a deployment from this checkout.</summary>
    /// <param name="before">The record that it replaces.</param>
    /// <returns>Null for a checkout without git, and for one without a commit.</returns>
    public static DeployedCommit? Of(string root, bool ignoresEdits, DeployedCommit? before = null)
    {
        var checkout = new Checkout(root);
        var head = checkout.Head();
        if (head is null) return null;

        var isEdited = !ignoresEdits && checkout.IsDirty();
        return new(new DatedCommit(head, checkout.TimeOf(head)), isEdited ? PlaceOf(root) : null)
        {
            WentBackFrom = before is not null && before.Newest.IsNewerThan(checkout) ? before.Newest : null,
        };
    }

    /// <returns>Null for a text that names no commit. Words that a later release adds are ignored.</returns>
    public static DeployedCommit? Parse(string? text)
    {
        var words = (text ?? "").Split(' ');
        if (!IsId(words[0])) return null;

        var place = words is [_, Edited, var named, ..] ? named : null;
        var rest = words[(place is null ? 1 : 3)..];
        var time = rest.SkipWhile(word => word != Made).ElementAtOrDefault(1);
        var after = rest.SkipWhile(word => word != After).ToList();
        return new(new DatedCommit(words[0], Seconds(time)), place)
        {
            WentBackFrom = after is [_, var id, ..] && IsId(id) ? new(id, Seconds(after.ElementAtOrDefault(2))) : null,
        };
    }

    /// <summary>Says whether the uncommitted edits that were deployed, if there were any, are this checkout's.</summary>
    public bool HasItsEditsIn(string root) => EditedIn is null || EditedIn == PlaceOf(root);

    public override string ToString()
    {
        var edited = EditedIn is null ? "" : $" {Edited} {EditedIn}";
        var made = Commit.Time is null ? "" : $" {Made} {Commit.Time}";
        var after = WentBackFrom is null ? "" : $" {After} {WentBackFrom.Id} {WentBackFrom.Time}".TrimEnd();
        return Id + edited + made + after;
    }

    private static bool IsId(string word) => word.Length >= ShortestId && word.All(char.IsAsciiHexDigit);

    private static long? Seconds(string? word) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) ? seconds : null;

    /// <summary>A hash, because roles that only read may see the parameter, and a path can name a person.</summary>
    private static string PlaceOf(string root)
    {
        var place = Encoding.UTF8.GetBytes($"{Environment.MachineName} {Path.GetFullPath(root)}");
        return Convert.ToHexStringLower(SHA256.HashData(place).AsSpan(0, PlaceBytes));
    }
}
