using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;

namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// A checksum over the id, routing, version and source of documents. It is independent of their order and keeps no document in memory.
/// </summary>
/// <param name="allowsRounding">True to compare arrays of numbers approximately, by a weighted sum. Elasticsearch 9.2 and later rebuild
/// vectors from the index, so the last digit may change with each copy.</param>
internal sealed class ContentChecksum(bool allowsRounding = false)
{
    /// <summary>The relative tolerance: a few times the precision of a 32-bit float.</summary>
    private const double RoundingTolerance = 1e-6;

    private UInt128 _hashSum;
    private double _weightedSum;
    private double _absoluteSum;

    public long Count { get; private set; }

    public void Add(FoundDocument document)
    {
        var numbers = new List<double>();
        var text = new StringBuilder(JsonSerializer.Serialize(new[] { document.Id, document.Routing }));
        text.Append(document.Version).Append(' ');
        if (allowsRounding && document.Source is { } source) ExtractArrayNumbers(source, text, numbers);
        else text.Append(document.OneLine);

        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(text.ToString()));
        _hashSum = unchecked(_hashSum + BinaryPrimitives.ReadUInt128LittleEndian(hash));
        Count++;

        // Add the document's vector elements to the checksum. Multiply each by a factor that depends on its position, so that [1, 2] and
        // [2, 1] give different sums.
        foreach (var (position, number) in numbers.Index())
        {
            var weighted = number * (1 + hash[position % hash.Length]);
            _weightedSum += weighted;
            _absoluteSum += Math.Abs(weighted);
        }
    }

    public void Add(ContentChecksum other)
    {
        _hashSum = unchecked(_hashSum + other._hashSum);
        _weightedSum += other._weightedSum;
        _absoluteSum += other._absoluteSum;
        Count += other.Count;
    }

    public bool Matches(ContentChecksum other) =>
        Count == other.Count && _hashSum == other._hashSum
        && Math.Abs(_weightedSum - other._weightedSum) <= RoundingTolerance * _absoluteSum;

    /// <summary>
    /// Separates the numbers in a document's arrays from the rest of its JSON. Those numbers may be vectors, which Elasticsearch can round,
    /// so they are compared approximately. The rest is compared exactly.
    /// </summary>
    private static void ExtractArrayNumbers(JsonElement value, StringBuilder text, List<double> numbers)
    {
        if (value.ValueKind == JsonValueKind.Object)
        {
            text.Append('{');
            foreach (var property in value.EnumerateObject())
                ExtractArrayNumbers(property.Value, text.Append(JsonSerializer.Serialize(property.Name)), numbers);
            text.Append('}');
        }
        else if (value.ValueKind == JsonValueKind.Array)
        {
            text.Append('[');
            foreach (var item in value.EnumerateArray())
            {
                if (IsFiniteFloat(item)) numbers.Add(item.GetDouble());
                else ExtractArrayNumbers(item, text, numbers);
                text.Append(',');
            }

            text.Append(']');
        }
        else
        {
            text.Append(value.GetRawText());
        }
    }

    private static bool IsFiniteFloat(JsonElement value) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetSingle(out var number) && float.IsFinite(number);
}
