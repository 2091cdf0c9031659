using System.IO.Compression;
using Quorum.Scenarios.Operations.Moving;

namespace Quorum.Scenarios.EndToEnd.Moving;

/// <summary>Builds a module that lets a real node accept <see cref="SourceCluster.AmazonOnlySetting"/>. Requires <c>javac</c>.</summary>
internal static class AmazonSettingModule
{
    private const string Source = $$"""
        import java.util.List;
        import org.elasticsearch.common.settings.Setting;

        public class Amazon extends org.elasticsearch.plugins.Plugin {
            public List<Setting<?>> getSettings() {
                return List.of(
                    Setting.simpleString("{{SourceCluster.AmazonOnlySetting}}", Setting.Property.IndexScope, Setting.Property.Dynamic));
            }
        }
        """;

    /// <param name="container">A container that has not started yet.</param>
    /// <param name="folder">The folder for temporary files.</param>
    public static async Task AddAsync(string container, string version, string folder)
    {
        var home = $"{container}:/usr/share/elasticsearch";
        var classes = Path.Combine(folder, "classes");
        var module = Directory.CreateDirectory(Path.Combine(folder, "amazon")).FullName;
        File.WriteAllText($"{folder}/Amazon.java", Source);
        await CopyAsync($"{home}/lib", folder);
        ProcessRun.Must("javac", "--release", "17", "-proc:none", "-cp", $"{folder}/lib/*", "-d", classes, $"{folder}/Amazon.java");

        ZipFile.CreateFromDirectory(classes, Path.Combine(module, "amazon.jar"));
        File.WriteAllLines(
            Path.Combine(module, "plugin-descriptor.properties"),
            ["name=amazon", "description=test", "version=1", "classname=Amazon", "java.version=17", $"elasticsearch.version={version}"]);
        await CopyAsync(module, $"{home}/modules");
    }

    private static async Task CopyAsync(string from, string to)
    {
        var variables = new Dictionary<string, string?> { ["DOCKER_HOST"] = Environment.GetEnvironmentVariable("DOCKER_HOST") };
        var copied = await ProcessRun.RunAsync(ProcessRun.Start("docker", Path.GetTempPath(), ["cp", from, to], variables));
        Assert.True(copied.ExitCode == 0, copied.All);
    }
}
