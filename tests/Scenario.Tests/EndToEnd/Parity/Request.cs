using System.Text;

namespace Quorum.Scenarios.EndToEnd.Parity;

/// <param name="Target">The path with its query.</param>
internal sealed record Request(string Method, string Target, string? Body = null)
{
    /// <summary>A placeholder in a request body for the latest scroll id, which is different on each node.</summary>
    public const string ScrollIdPlaceholder = "LAST-SCROLL";

    /// <summary>The user to impersonate with Elasticsearch's run-as feature.</summary>
    public string? RunAs { get; init; }

    /// <summary>A label that distinguishes requests to the same path. The body is not shown, because it may contain a password.</summary>
    public string? Note { get; init; }

    /// <summary>True if a real node runs several actions in parallel for this request, and may return the error of any of them.</summary>
    public bool FailsInAnyOrder { get; init; }

    /// <summary>True if both nodes must return the same JSON, or the same type of error.</summary>
    public bool ComparesContent { get; init; }

    public override string ToString()
    {
        const int maxLength = 90;
        var target = Target.Length > maxLength ? $"{Target[..maxLength]}…" : Target;
        var runAs = RunAs is null ? "" : $" run as '{RunAs}'";
        var note = Note is null ? "" : $" ({Note})";
        return $"{Method} {target}{runAs}{note}";
    }
}

/// <summary>The sender of a request. The credentials may differ between the real and the simulated cluster.</summary>
/// <param name="RealAuthHeader">The <c>Authorization</c> header for the real cluster, or null to send none.</param>
internal sealed record Login(string Name, string? RealAuthHeader, string? SimulatedAuthHeader)
{
    public static Login Of(string user, string password) => new(user, Basic(user, password), Basic(user, password));

    public static string Basic(string user, string password) =>
        $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))}";

    public override string ToString() => Name;
}
