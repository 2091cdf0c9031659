using System.Security.Cryptography;
using System.Text;
using Quorum.Clients.Git;

namespace Quorum.Commands.Deploy.Consent;

/// <summary>The commit that was last deployed, as the parameter <c>roll/deployed-commit</c> keeps it.</summary>
/// <param name="EditedIn">Names the checkout whose uncommitted edits went with it. It is null without edits.</param>
internal sealed record DeployedCommit(string Id, string? EditedIn = null)
{
    private const string Edited = "edited-in";
    private const int ShortestId = 40, PlaceBytes = 8;

    /// <returns>Null for a checkout without git, and for one without a commit.</returns>
    public static DeployedCommit? Of(string root, bool ignoresEdits)
    {
        var checkout = new Checkout(root);
        var head = checkout.Head();
        if (head is null) return null;

        var isEdited = !ignoresEdits && checkout.IsDirty();
        return new(head, isEdited ? PlaceOf(root) : null);
    }

    /// <returns>Null for a text that names no commit. Words that a later release adds are ignored.</returns>
    public static DeployedCommit? Parse(string? text)
    {
        var words = (text ?? "").Split(' ');
        var id = words[0];
        if (id.Length < ShortestId || !id.All(char.IsAsciiHexDigit)) return null;

        return new(id, words is [_, Edited, var place, ..] ? place : null);
    }

    /// <summary>Says why this checkout may lack something that was deployed.</summary>
    /// <returns>Null when it has all of it, so that whatever it lacks was taken out on purpose.</returns>
    public string? WhyUnknownIn(string root)
    {
        var checkout = new Checkout(root);
        var deployed = $"{Checkout.Short(Id)}, the commit that was last deployed";
        if (checkout.Head() is null) return $"without git, nothing shows that this folder has {deployed}";

        if (!checkout.Contains(Id))
        {
            return checkout.IsShallow()
                ? $"this shallow clone does not reach {deployed}"
                : $"this checkout does not contain {deployed}";
        }

        var hasEdits = EditedIn is null || EditedIn == PlaceOf(root);
        return hasEdits ? null : $"{Checkout.Short(Id)} was last deployed with uncommitted edits of another checkout";
    }

    public override string ToString() => EditedIn is null ? Id : $"{Id} {Edited} {EditedIn}";

    /// <summary>A hash, because roles that only read may see the parameter, and a path can name a person.</summary>
    private static string PlaceOf(string root)
    {
        var place = Encoding.UTF8.GetBytes($"{Environment.MachineName} {Path.GetFullPath(root)}");
        return Convert.ToHexStringLower(SHA256.HashData(place).AsSpan(0, PlaceBytes));
    }
}
