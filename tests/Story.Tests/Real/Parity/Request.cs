using System.Text;

namespace Quorum.Stories.Real.Parity;

/// <param name="Target">The path with its query.</param>
internal sealed record Request(string Method, string Target, string? Body = null)
{
    /// <summary>Stands in a body for the id of the scroll that was opened last. Each node makes its own ids.</summary>
    public const string LastScroll = "LAST-SCROLL";

    /// <summary>The user whose rights the sender asks for.</summary>
    public string? RunAs { get; init; }

    /// <summary>What tells this request from others with the same target. The body is never shown: it may hold a password.</summary>
    public string? Note { get; init; }

    /// <summary>A real node runs several actions for it at once. Where more than one fails, chance picks the error.</summary>
    public bool FailsInAnyOrder { get; init; }

    /// <summary>Both nodes must give the same JSON, or the same type of error.</summary>
    public bool ComparesContent { get; init; }

    public override string ToString()
    {
        const int longest = 90;
        var target = Target.Length > longest ? $"{Target[..longest]}…" : Target;
        var runAs = RunAs is null ? "" : $" run as '{RunAs}'";
        var note = Note is null ? "" : $" ({Note})";
        return $"{Method} {target}{runAs}{note}";
    }
}

/// <summary>Who sends a request. Its secret may differ between the two clusters.</summary>
/// <param name="OnReal">The header <c>Authorization</c>; null for none.</param>
internal sealed record Login(string Name, string? OnReal, string? OnSimulated)
{
    public static Login Of(string user, string password) => new(user, Basic(user, password), Basic(user, password));

    public static string Basic(string user, string password) =>
        $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))}";

    public override string ToString() => Name;
}
