using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Quorum.LocalCloud.Foundation;

/// <summary>JSON as AWS writes it, and Quorum's own interface <c>/_quorum/…</c>.</summary>
internal static class HostJson
{
    /// <summary>
    /// Leaves out what is null, names enums <c>IN_PROGRESS</c>, gives times as seconds, and escapes only what JSON requires: no browser
    /// reads it.
    /// </summary>
    public static readonly JsonSerializerOptions Wire = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseUpper), new Seconds() },
    };

    public static Task WriteAsync(HttpContext context, object answer, int status = StatusCodes.Status200OK)
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsJsonAsync(answer, Wire, context.RequestAborted);
    }

    /// <summary>Adds a call to Quorum's own interface. What it refuses is answered with the reason as <c>message</c>.</summary>
    public static void MapOwn(
        this IEndpointRouteBuilder app, string method, string path, Func<HttpContext, Task<object>> answer) =>
        app.MapMethods("/_quorum/" + path, [method], async context =>
        {
            try
            {
                await WriteAsync(context, await answer(context));
            }
            catch (Exception e) when (e is JsonException or FormatException or RefusedException)
            {
                await WriteAsync(context, new { message = e.Message }, (e as RefusedException)?.Status ?? StatusCodes.Status400BadRequest);
            }
        });

    /// <summary>AWS JSON 1.1 timestamps: seconds since 1970 with milliseconds.</summary>
    private sealed class Seconds : JsonConverter<DateTimeOffset>
    {
        public override DateTimeOffset Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, DateTimeOffset time, JsonSerializerOptions options) =>
            writer.WriteNumberValue(time.ToUnixTimeMilliseconds() / 1000.0);
    }
}

/// <summary>Something cannot be done, in the present state or on this machine; the message says what and why.</summary>
internal sealed class RefusedException(string message, int status = StatusCodes.Status409Conflict) : Exception(message)
{
    public int Status { get; } = status;
}
