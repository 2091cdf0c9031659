using System.Collections.Immutable;
using System.Net;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;

namespace Quorum.Foundation;

/// <summary>
/// Knows what is secret. Everything that people can read (console, log, report, JSON, GitHub files, exception text) passes through
/// <see cref="Apply"/>. Secrets are registered where they are read or made.
/// </summary>
public sealed partial class Redaction
{
    public const string Mark = "[redacted]";

    /// <summary>Redacting shorter text would remove ordinary words. The pipeline makes no secret this short.</summary>
    public const int MinLength = 6;

    private ImmutableArray<string> _forms = [];

    /// <summary>The registry of the whole process.</summary>
    public static Redaction Shared { get; } = new();

    /// <summary>Registers a secret in every form in which it may appear.</summary>
    /// <returns>False when it is too short to be redacted.</returns>
    public bool Add(string? secret)
    {
        if (secret is null || secret.Trim().Length < MinLength) return false;
        var forms = Forms(secret.Trim()).Where(form => form.Length >= MinLength).ToList();
        if (forms.TrueForAll(_forms.Contains)) return true;

        // Longest first: a secret may contain another one, and nothing of it may remain.
        ImmutableInterlocked.Update(ref _forms, known =>
            [
                .. known.Concat(forms)
                    .Distinct(StringComparer.Ordinal)
                    .OrderByDescending(form => form.Length)
                    .ThenBy(form => form, StringComparer.Ordinal),
            ]);
        return true;
    }

    /// <summary>Registers a user's password, also in the form of an Authorization header.</summary>
    public bool AddCredentials(string user, string password)
    {
        Add(Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")));
        return Add(password);
    }

    /// <summary>The text without any registered secret, private key, Authorization value or password in a URL.</summary>
    public string Apply(string text)
    {
        foreach (var form in _forms) text = text.Replace(form, Mark, StringComparison.Ordinal);
        text = PrivateKey().Replace(text, Mark);
        text = Authorization().Replace(text, match => match.Groups["before"].Value + Mark);
        return UserInfo().Replace(text, match => $"{match.Groups["before"].Value}{Mark}{match.Groups["at"].Value}");
    }

    /// <summary>For a process that plays one cluster after the other, and would get slower with each.</summary>
    internal void Forget() => _forms = [];

    private static IEnumerable<string> Forms(string secret)
    {
        yield return secret;
        yield return Uri.EscapeDataString(secret);
        yield return JavaScriptEncoder.Default.Encode(secret);
        yield return JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(secret);
        yield return HtmlEncoder.Default.Encode(secret);
        yield return WebUtility.HtmlEncode(secret);
        yield return Markdown.Inline(secret);
        yield return Convert.ToBase64String(Encoding.UTF8.GetBytes(secret));
        // Many tools print a secret with several lines, such as a key, line by line.
        foreach (var line in secret.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Length >= LineLength && !line.StartsWith("-----", StringComparison.Ordinal)) yield return line;
        }
    }

    private const int LineLength = 16;

    [GeneratedRegex("-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(-----END [A-Z ]*PRIVATE KEY-----|\\z)", RegexOptions.Singleline)]
    private static partial Regex PrivateKey();

    // After the header's name any token counts; without the name, only one that is not a plain word.
    [GeneratedRegex(
        @"(?<before>\bAuthorization[""']?\s*[:=]\s*[""']?(Basic|Bearer|ApiKey)\s+"
        + @"|\b(Basic|Bearer|ApiKey)\s+(?=[A-Za-z]*[0-9+/=]))[A-Za-z0-9+/=._~-]{8,}",
        RegexOptions.IgnoreCase)]
    private static partial Regex Authorization();

    // Also in the form that the step summary escapes it to.
    [GeneratedRegex(@"(?<before>\b[a-z][a-z0-9+.-]*://)[^\s/@:]*:[^\s/@]+(?<at>@|&\#64;)", RegexOptions.IgnoreCase)]
    private static partial Regex UserInfo();
}

/// <summary>Redacts what is written to standard output and error. Works on whole strings and lines, not on single characters.</summary>
public sealed class RedactingWriter(TextWriter inner, Redaction redaction) : TextWriter
{
    public override Encoding Encoding => inner.Encoding;

    public override void Write(char value) => inner.Write(value);

    public override void Write(char[] buffer, int index, int count) => inner.Write(redaction.Apply(new string(buffer, index, count)));

    public override void Write(ReadOnlySpan<char> buffer) => inner.Write(redaction.Apply(new string(buffer)));

    public override void Write(string? value) => inner.Write(value is null ? null : redaction.Apply(value));

    public override void WriteLine(string? value) => inner.WriteLine(value is null ? null : redaction.Apply(value));

    public override void Flush() => inner.Flush();
}
