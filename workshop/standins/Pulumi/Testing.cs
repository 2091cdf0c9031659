using System.Collections.Immutable;

namespace Pulumi.Testing
{
    public interface IMocks
    {
        Task<(string? id, object state)> NewResourceAsync(MockResourceArgs args);

        Task<object> CallAsync(MockCallArgs args);
    }

    public sealed class MockResourceArgs
    {
        public string? Type { get; set; }

        public string? Name { get; set; }

        public ImmutableDictionary<string, object> Inputs { get; set; } = [];
    }

    public sealed class MockCallArgs
    {
        public string? Token { get; set; }

        public ImmutableDictionary<string, object> Args { get; set; } = [];
    }

    public class TestOptions
    {
        public string? ProjectName { get; set; }

        public string? StackName { get; set; }

        public bool? IsPreview { get; set; } = true;
    }
}

namespace Pulumi.Utilities
{
    public static class OutputUtilities
    {
        public static async Task<T> GetValueAsync<T>(Output<T> output) => (await output.Data).Value;

        public static async Task<ImmutableHashSet<Resource>> GetDependenciesAsync<T>(Output<T> output) => (await output.Data).Resources;
    }
}
