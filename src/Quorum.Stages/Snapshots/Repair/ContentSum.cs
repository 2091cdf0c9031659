using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Quorum.Elasticsearch;

namespace Quorum.Snapshots.Repair;

/// <summary>
/// A checksum of documents, each with its id, routing, version and source. It does not depend on their order, and keeps
/// none of them.
/// </summary>
/// <param name="allowsRounding">
/// From 9.2 on, Elasticsearch computes a vector back from its index, and the last digit may change with each copy.
/// Lists of numbers are then compared by a weighted sum.
/// </param>
internal sealed class ContentSum(bool allowsRounding = false)
{
    /// <summary>A few steps of a 32-bit number.</summary>
    private const double Rounding = 1e-6;

    private UInt128 _hashes;
    private double _numbers;
    private double _magnitude;

    public long Count { get; private set; }

    public void Add(FoundDocument document)
    {
        var numbers = new List<double>();
        var text = new StringBuilder(JsonSerializer.Serialize(new[] { document.Id, document.Routing }));
        text.Append(document.Version).Append(' ');
        if (allowsRounding && document.Source is { } source) Split(source, text, numbers);
        else text.Append(document.OneLine);

        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString()));
        _hashes = unchecked(_hashes + BinaryPrimitives.ReadUInt128LittleEndian(hash));
        Count++;

        // The weights come from the document and the place, so that exchanged numbers give another sum.
        foreach (var (place, number) in numbers.Index())
        {
            var weighted = number * (1 + hash[place % hash.Length]);
            _numbers += weighted;
            _magnitude += Math.Abs(weighted);
        }
    }

    public void Add(ContentSum other)
    {
        _hashes = unchecked(_hashes + other._hashes);
        _numbers += other._numbers;
        _magnitude += other._magnitude;
        Count += other.Count;
    }

    public bool Matches(ContentSum other) =>
        Count == other.Count && _hashes == other._hashes
        && Math.Abs(_numbers - other._numbers) <= Rounding * _magnitude;

    /// <summary>Writes a value to the text, except for its lists of numbers.</summary>
    private static void Split(JsonElement value, StringBuilder text, List<double> numbers)
    {
        if (value.ValueKind == JsonValueKind.Object)
        {
            text.Append('{');
            foreach (var property in value.EnumerateObject())
                Split(property.Value, text.Append(JsonSerializer.Serialize(property.Name)), numbers);
            text.Append('}');
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            text.Append('[');
            foreach (var item in value.EnumerateArray())
            {
                if (IsSingle(item)) numbers.Add(item.GetDouble());
                else Split(item, text, numbers);
                text.Append(',');
            }

            text.Append(']');
        }
        else
        {
            text.Append(value.GetRawText());
        }
    }

    private static bool IsSingle(JsonElement value) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetSingle(out var number) && float.IsFinite(number);
}
