using System.Buffers.Text;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorum.Foundation;

/// <summary>
/// Recognises the secrets that nobody has registered with <see cref="Redaction"/>. <c>docs/reference/masking.md</c> lists their forms.
/// </summary>
/// <remarks>
/// The patterns read text from anywhere, so they must take linear time. Every repetition has a limit, ends the match, or stops at a
/// character that the next match would need.
/// </remarks>
internal static partial class SecretPatterns
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture;

    private const string HeaderName = @"(\bx-[a-z-]{0,40}(key|token|secret|auth) | api-key | private-token | authorization)";

    /// <summary>The end of a secret's name. <c>filler_token</c> is a setting of the shingle filter.</summary>
    private const string SecretNameSuffix = $"""
        (passw(or)?d | passphrase | [_-](pass|pwd) | secret | token(?<!filler_token) | salt | credentials?
        | (api|access|secret|private|encryption|signing|licen[cs]e|account|subscription)[_-]?key | {HeaderName})
        """;

    /// <summary>The start of a value that is no secret: a mask, a placeholder, a secret's address, a switch or a lifetime.</summary>
    private const string NonSecret = """
        (\\?\[redacted | \((secret|none)\) | \$[{(] | %\{ | \{\{ | (ctx|params)[.?\[] | arn:aws | ssm: | /quorum/
        | (Basic|Bearer|ApiKey)[ ]["'\\${]
        | (\$(env:)?[a-z_]{1,64} | true | false | null | \d{1,4}[dh]) (?![^\s"'`\\&;,)}\]]))
        """;

    private const string BareValue = $"""(?!{NonSecret}|=) (?<secret>[^\s"'`\\&;<>]+)""";

    private const string QuotedValue = $$"""
        ( " (?!{{NonSecret}}|\s) (?<secret>(?>([^"\\\n]|\\.)+)) (?=")
        | ' (?!{{NonSecret}}|\s) (?<secret>[^'\n]+) (?=')
        | \\{1,7}" (?!{{NonSecret}}|\s) (?<secret>[^"\\\n]+) (?=\\))
        """;

    /// <summary>Tells a value from the next word of a sentence.</summary>
    private const string HasDigit = @"(?=\S{0,64}\d)";

    /// <summary>Masks the forms that are secret wherever they appear.</summary>
    public static string MaskDefiniteSecrets(string text) => Mask(text, PrivateKey(), Authorization(), UrlLogin());

    /// <summary>Works like <see cref="MaskDefiniteSecrets"/>, but keeps prose such as "Basic 12-month plan".</summary>
    public static string MaskInDocument(string text)
    {
        text = Authorization().Replace(Mask(text, PrivateKey()), match => IsProse(match) ? match.Value : WithoutSecret(match));
        return Mask(text, UrlLogin());
    }

    /// <summary>Masks the values whose name or position suggests a secret.</summary>
    public static string MaskLikely(string text) => Mask(text, OtherLogin(), UrlSecret(), Header(), Assignment(), Option(), ServiceToken());

    public static bool IsSecretField(string name, string value) =>
        KeyFragment().IsMatch(value) || (SecretFieldName().IsMatch(name) && !IsHarmless(value));

    public static bool IsHarmless(string value) => IsPunctuation(value) || HarmlessValue().IsMatch(value);

    private static bool IsPunctuation(string value) => value.Length < Redaction.MinLength && !value.Any(char.IsLetterOrDigit);

    private static bool IsProse(Match authorization) =>
        authorization.Groups["scheme"].Value.Equals("Basic", StringComparison.OrdinalIgnoreCase)
        && !EncodesLogin(authorization.Groups["secret"].Value);

    private static bool EncodesLogin(string token)
    {
        // Padding and a sentence's full stop are ignored. So is the last, incomplete group of four, which is part of the password.
        var letters = token.Split('=', '.', '~')[0].Replace('+', '-').Replace('/', '_');
        var decoded = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(letters.AsSpan(0, letters.Length - (letters.Length % 4))));
        return decoded.IndexOf(':') is > 0 and var colon && !decoded[..colon].Any(ch => char.IsControl(ch) || ch == '\uFFFD');
    }

    private static string Mask(string text, params ReadOnlySpan<Regex> patterns)
    {
        foreach (var pattern in patterns) text = pattern.Replace(text, WithoutSecret);
        return text;
    }

    /// <summary>Every pattern ends with its group <c>secret</c>.</summary>
    private static string WithoutSecret(Match match)
    {
        var secret = match.Groups["secret"].Value;
        return IsPunctuation(secret) ? match.Value : match.Value[..^secret.Length] + Redaction.Mark;
    }

    [GeneratedRegex(@"(?<secret>-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(-----END [A-Z ]*PRIVATE KEY-----|\z))", RegexOptions.Singleline)]
    private static partial Regex PrivateKey();

    // After the header's name any token counts; without the name, only one that is not a plain word.
    [GeneratedRegex("""
        (\bAuthorization["']?\s*[:=]\s*["']?(?<scheme>Basic|Bearer|ApiKey)\s+ | \b(?<scheme>Basic|Bearer|ApiKey)\s+(?=[a-z]*[0-9+/=]))
        (?<secret>[a-z0-9+/=._~-]{8,})
        """, Options)]
    private static partial Regex Authorization();

    // The step summary writes an @ as an entity.
    [GeneratedRegex("""://(?<secret>[^\s/"@:]*:[^\s/"]+)(?=@|&\#64;)""", Options)]
    private static partial Regex UrlLogin();

    [GeneratedRegex("""
        ://(?<secret>[\w.%+@-]{1,64}:(?!\d{1,5}[/?,])[^\s"'@]{1,256})(?=@)                    # an unescaped / or @ in a login
        | ://(?!git@)(?<secret>[\w.%+~=-]+)(?=@)                                              # a token in place of a login
        | (?<![^\s"'=(])(?<secret>[\w.-]{1,64}:[^\s"'/:]{1,256})(?=@(?!sha\d)[\w.-]{1,253}(/|:\d))  # a login without a scheme
        """, Options)]
    private static partial Regex OtherLogin();

    [GeneratedRegex($$"""
        [?&](key|sig|(x-[a-z]{1,8}-)?signature|auth|pass|pwd|jwt)= {{BareValue}}
        | (hooks\.slack\.com/[a-z]{1,16} | discord(app)?\.com/api/webhooks | webhook\.office\.com)/ (?<secret>[\w/@-]+)
        """, Options)]
    private static partial Regex UrlSecret();

    [GeneratedRegex($$"""
        {{HeaderName}}:[ ]{0,8} (?>((Basic|Bearer|ApiKey|Token|Splunk)[ ])?) (?=[\w+/=~-]{8}|{{HasDigit}}) {{BareValue}}
        """, Options)]
    private static partial Regex Header();

    [GeneratedRegex($$"""
        {{SecretNameSuffix}}
        ( [\\"'\]]{0,8} [ ]{0,8} [:=] [ ]{0,8} {{QuotedValue}}
        | = {{BareValue}}
        | :[ ] (?!{{NonSecret}}) {{HasDigit}} (?<secret>[\w+=!@%^*~-]{6,}) (?=["'\r\n]|\z))    # YAML
        """, Options)]
    private static partial Regex Assignment();

    [GeneratedRegex($$"""
        --[a-z-]{0,40}{{SecretNameSuffix}}[ ] ({{QuotedValue}} | (?!-){{HasDigit}}{{BareValue}})
        | (?<!\S)(-u|--(proxy-)?user)[ =]["']?[a-z][\w.@-]{0,64}: {{BareValue}}
        """, Options)]
    private static partial Regex Option();

    [GeneratedRegex(@"\b(?<secret>(gh[pousr]_|github_pat_|glpat-|xox[abprs]-)[\w-]{20,}|eyJ[\w-]{8,256}\.eyJ[\w.-]+)")]
    private static partial Regex ServiceToken();

    [GeneratedRegex(@"\bBearer [\w.=-]{16}|\bAKIA[0-9A-Z]{16}|PRIVATE KEY-----")]
    private static partial Regex KeyFragment();

    [GeneratedRegex($@"({SecretNameSuffix} | headers\.cookie)\z", Options)]
    private static partial Regex SecretFieldName();

    [GeneratedRegex($@"\A{NonSecret}", Options)]
    private static partial Regex HarmlessValue();
}
