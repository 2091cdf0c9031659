using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Base.Running;

/// <summary>Reads the result file that <c>--since</c> specifies, if any. A missing or invalid file is reported as bad input.</summary>
internal static class ResultFile
{
    public const string Parameter = "Since";

    public static T? Read<T>(string root, string? path, JsonTypeInfo<T> type, string target, Func<T, bool> isComplete)
        where T : class
    {
        if (path is null) return null;
        try
        {
            var result = JsonSerializer.Deserialize(TextFile.ReadAll(Path.Combine(root, path)), type);
            if (result is null || !isComplete(result)) throw new JsonException();

            return result;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            var why = error switch
            {
                JsonException => $"this file is not a result of {target}",
                FileNotFoundException or DirectoryNotFoundException => "there is no such file",
                _ => error.Message.TrimEnd('.'),
            };
            var expectedFile = $"artifacts/{target.ToLowerInvariant()}.json";
            throw new InputException([new(Parameter, path, $"{why}; {target} writes {expectedFile}")]);
        }
    }
}
