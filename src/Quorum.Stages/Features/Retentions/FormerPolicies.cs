using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Quorum.Features.Retentions;

/// <summary>The terms of the lifecycle policies before a restore, in a text that is short enough for the restore's record.</summary>
/// <param name="text">
/// One entry for each policy: a hash of its name, its delete age, and <c>;FIELD=VALUE</c> for each other field. In
/// <see cref="WithoutValues"/>, the name's hash is followed only by <c>#</c> and a hash of the terms.
/// </param>
internal sealed class FormerPolicies(string text)
{
    private const int HashLength = 6;
    private const char HashMark = '#';

    private readonly ILookup<string, string> _entries =
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToLookup(entry => entry[..HashLength], entry => entry[HashLength..]);

    /// <summary>A shorter text, which shows only whether a policy has changed.</summary>
    public string WithoutValues => string.Join(' ', _entries.Select(entry => entry.Key + HashOfEntry(entry.First())));

    public static string EntryOf(string policy, RetentionTerms terms)
    {
        var others = terms.Fields.Where(field => field.Key != RetentionTerms.DeleteAge);
        var fields = others.Select(field => $";{Uri.EscapeDataString(field.Key)}={Uri.EscapeDataString(field.Value)}");
        return HashOfName(policy) + terms.Fields.GetValueOrDefault(RetentionTerms.DeleteAge) + string.Concat(fields);
    }

    /// <summary>Returns a policy's former terms. If their values are unknown, any difference counts as a change from keeping all.</summary>
    public RetentionTerms TermsOf(string policy, RetentionTerms present) => _entries[HashOfName(policy)].FirstOrDefault() switch
    {
        null => RetentionTerms.None,
        [HashMark, ..] and var hash => hash == HashOf(present) ? present : RetentionTerms.None,
        var entry => Parse(entry),
    };

    private static RetentionTerms Parse(string entry) => new(
        from field in $"{RetentionTerms.DeleteAge}={entry}".Split(';')
        let parts = field.Split('=')
        where parts is [_, not ""]
        select KeyValuePair.Create(Uri.UnescapeDataString(parts[0]), Uri.UnescapeDataString(parts[1])));

    private static string HashOfEntry(string entry) => entry.StartsWith(HashMark) ? entry : HashOf(Parse(entry));

    private static string HashOf(RetentionTerms terms) => HashMark + terms.Hash[..HashLength];

    private static string HashOfName(string policy) =>
        Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(policy)))[..HashLength];
}
