using System.Collections.Immutable;
using System.Net;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace Quorum.Foundation;

/// <summary>
/// Knows what is secret. Everything that people can read (console, log, report, JSON, GitHub files, exception text) passes through
/// <see cref="Apply"/>. Secrets are registered where they are read or made.
/// </summary>
internal sealed partial class Redaction
{
    public const string Mark = "[redacted]";

    /// <summary>Redacting shorter text would remove ordinary words. The pipeline makes no secret this short.</summary>
    public const int MinLength = 6;

    private const int MostPasses = 8;

    private ImmutableArray<string> _forms = [];

    /// <summary>The registry of the whole process.</summary>
    public static Redaction Shared { get; } = new();

    /// <summary>Registers a secret in every form in which it may appear.</summary>
    /// <returns>False when it is too short to be redacted.</returns>
    public bool Add(string? secret)
    {
        if (secret is null || secret.Trim().Length < MinLength) return false;
        var forms = Forms(secret.Trim()).Where(form => form.Length >= MinLength && !Mark.Contains(form)).ToList();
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

    /// <summary>Masks the registered secrets, and those with a recognisable form. A second call changes nothing.</summary>
    public string Apply(string text)
    {
        // Masking one secret can make the text around it match another pattern.
        for (var pass = 0; pass < MostPasses; pass++)
        {
            var masked = Base64().Replace(text, encoded => EncodesSecret(encoded.Value) ? Mark : encoded.Value);
            masked = MaskAll(masked);
            if (masked == text) return text;

            text = masked;
        }

        return Mark;
    }

    /// <summary>
    /// Masks only what is certainly secret, for data that the user has asked for. A field named <c>token</c> in a document or in the
    /// response of <c>_analyze</c> must arrive unchanged.
    /// </summary>
    internal string ApplyToData(string text) => SecretPatterns.MaskInDocument(MaskRegistered(text));

    /// <summary>Masks only the exact values of registered secrets, for a user's documents, which may contain any text.</summary>
    internal string MaskRegistered(string text)
    {
        foreach (var form in _forms) text = text.Replace(form, Mark, StringComparison.Ordinal);
        return text;
    }

    /// <summary>Masks what is certainly secret, as the plans that earlier releases saved have it masked.</summary>
    internal string MaskDefinite(string text) => SecretPatterns.MaskDefiniteSecrets(MaskRegistered(text));

    /// <summary>Masks each string of a JSON text separately, so that escapes hide no secret and the text remains JSON.</summary>
    internal string ApplyToJson(string json)
    {
        try
        {
            JsonDocument.Parse(json).Dispose();
            return JsonString().Replace(json, literal => MaskLiteral(literal.Value));
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException or ArgumentException)
        {
            return Apply(json);
        }
    }

    /// <summary>Returns whether the value of a field or setting must be hidden, because of its name or its content.</summary>
    internal bool IsSecret(string name, string value) => SecretPatterns.IsSecretField(name, value) || Apply(value) != value;

    /// <summary>For a process that plays one cluster after the other, and would get slower with each.</summary>
    internal void Forget() => _forms = [];

    private string MaskAll(string text) => SecretPatterns.MaskLikely(MaskDefinite(text));

    private bool EncodesSecret(string base64)
    {
        var bytes = new byte[base64.Length];
        if (!Convert.TryFromBase64String(base64, bytes, out var length) || !Utf8.IsValid(bytes)) return false;

        var text = Encoding.UTF8.GetString(bytes, 0, length);
        return MaskAll(text) != text;
    }

    private string MaskLiteral(string literal)
    {
        var text = JsonElement.Parse(literal).GetString()!;
        var masked = Apply(text);
        return masked == text ? literal : $"\"{JsonEncodedText.Encode(masked)}\"";
    }

    private static IEnumerable<string> Forms(string secret)
    {
        yield return secret;
        yield return Uri.EscapeDataString(secret);
        yield return JavaScriptEncoder.Default.Encode(secret);
        yield return JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(secret);
        yield return HtmlEncoder.Default.Encode(secret);
        yield return WebUtility.HtmlEncode(secret);
        yield return Markdown.Escape(secret);
        yield return Convert.ToBase64String(Encoding.UTF8.GetBytes(secret));
        // Many tools print a secret with several lines, such as a key, line by line.
        foreach (var line in secret.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Length >= LineLength && !line.StartsWith("-----", StringComparison.Ordinal)) yield return line;
        }
    }

    private const int LineLength = 16;

    [GeneratedRegex("[A-Za-z0-9+/]{16,}={0,2}")]
    private static partial Regex Base64();

    [GeneratedRegex(@"""(?>[^""\\]+|\\.)*""")]
    private static partial Regex JsonString();
}

/// <summary>Redacts what is written to standard output and error. Works on whole strings and lines, not on single characters.</summary>
internal sealed class RedactingWriter(TextWriter inner, Redaction redaction) : TextWriter
{
    public override Encoding Encoding => inner.Encoding;

    /// <summary>A writer that carries a command's result masks less. See <see cref="Redaction.ApplyToData"/>.</summary>
    internal Func<string, string> Masked { get; init; } = redaction.Apply;

    public override void Write(char value) => inner.Write(value);

    public override void Write(char[] buffer, int index, int count) => inner.Write(Masked(new string(buffer, index, count)));

    public override void Write(ReadOnlySpan<char> buffer) => inner.Write(Masked(new string(buffer)));

    public override void Write(string? value) => inner.Write(value is null ? null : Masked(value));

    public override void WriteLine(string? value) => inner.WriteLine(value is null ? null : Masked(value));

    public override void Flush() => inner.Flush();
}
