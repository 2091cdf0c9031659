using Quorum.Base.Input.Text;
using Quorum.Features.Images.Dockerfiles;

namespace Quorum.Features.Images.Content;

/// <summary>
/// The entry point files that start a node. They are embedded in this assembly, so they are updated together with Quorum.
/// </summary>
internal static class EntryPointFiles
{
    public const string Script = "quorum-entrypoint.sh";

    /// <summary>
    /// The name of each entry point file, and its SHA-256 in Quorum's first release. That release copied the files into each team's
    /// repository, and the hash shows whether a team has edited its copy.
    /// </summary>
    private static readonly (string Name, string OriginalHash)[] Files =
    [
        (Script, "29e14f5ecced61e251505a88578b9ee4d3a144d0f2a27f95d464fafdfdd44c62"),
        ("NodeLock.java", "207d4d8ca1b65d4afa3c9f3ebf50f88b5f12c435bd406af0bea04d253b2c82e4"),
    ];

    public static byte[] Read(string name)
    {
        using var resource = typeof(EntryPointFiles).Assembly.GetManifestResourceStream($"Quorum.{name}")!;
        var bytes = new byte[resource.Length];
        resource.ReadExactly(bytes);
        return bytes;
    }

    /// <summary>
    /// Adds Quorum's entry point files to the build context if the Dockerfile copies them. A team's edited copy takes precedence.
    /// </summary>
    internal static BuildContext AddTo(BuildContext context, Dockerfile dockerfile, Findings findings)
    {
        var entries = context.Entries.ToDictionary(entry => entry.Path);
        foreach (var (name, originalHash) in Files.Where(file => dockerfile.Copies(file.Name)))
        {
            if (entries.TryGetValue(name, out var copy))
            {
                var isEdited = Convert.ToHexStringLower(copy.Sha256) != originalHash;
                if (isEdited)
                {
                    const string problem =
                        "this copy is used instead of Quorum's built-in file, and gets no updates when you update Quorum";
                    findings.Warn(name, null, problem, "delete it unless you need it");
                    continue;
                }

                findings.Warn(name, null, "this copy is no longer used, because the file is now built into Quorum", "delete it");
            }

            entries[name] = new(name, ContextKind.File, executable: name == Script, "", Read(name));
        }

        return context.WithEntries(entries.Values);
    }
}
