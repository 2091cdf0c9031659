#nullable enable

using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Amazon.Runtime;

namespace Amazon.StandIn.AwsJson;

/// <summary>AWS JSON 1.1: camel case, nothing that is not set, times in seconds.</summary>
internal static class AwsJsonFormat
{
    public static JsonSerializerOptions Options { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters = { new SecondsConverter(), new ConstantConverterFactory() },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { LeaveOutMembersOfTheCore } },
    };

    private static void LeaveOutMembersOfTheCore(JsonTypeInfo type)
    {
        foreach (var property in type.Properties.ToArray())
        {
            if (property.DeclaringType.Assembly == typeof(AmazonWebServiceRequest).Assembly) type.Properties.Remove(property);
        }
    }

    private sealed class SecondsConverter : JsonConverter<DateTime>
    {
        private const DateTimeStyles Utc = DateTimeStyles.AdjustToUniversal | DateTimeStyles.AssumeUniversal;

        public override DateTime Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.Number
                ? DateTime.UnixEpoch.AddMilliseconds(Math.Truncate(reader.GetDouble() * 1000))
                : DateTime.Parse(reader.GetString()!, CultureInfo.InvariantCulture, Utc);

        public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(Math.Round((value.ToUniversalTime() - DateTime.UnixEpoch).TotalSeconds, 3));
    }

    private sealed class ConstantConverterFactory : JsonConverterFactory
    {
        public override bool CanConvert(Type type) => type.IsSubclassOf(typeof(ConstantClass));

        public override JsonConverter CreateConverter(Type type, JsonSerializerOptions options) =>
            (JsonConverter)Activator.CreateInstance(typeof(ConstantConverter<>).MakeGenericType(type))!;
    }

    private sealed class ConstantConverter<T> : JsonConverter<T> where T : ConstantClass
    {
        // Every ConstantClass has it, and it keeps one instance for each value.
        private readonly Func<string, T> _find = typeof(T).GetMethod("FindValue", [typeof(string)])!.CreateDelegate<Func<string, T>>();

        public override T Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) => _find(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteStringValue(value.Value);
    }
}

/// <summary>For a time that is written as a whole number of milliseconds, as CloudWatch Logs has it.</summary>
internal sealed class MillisecondsConverter : JsonConverter<DateTime>
{
    public override DateTime Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
        DateTime.UnixEpoch.AddMilliseconds(reader.GetInt64());

    public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(new DateTimeOffset(value.ToUniversalTime()).ToUnixTimeMilliseconds());
}
