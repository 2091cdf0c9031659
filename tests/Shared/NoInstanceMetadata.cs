using System.Runtime.CompilerServices;

namespace Quorum.Testing;

/// <summary>Keeps the AWS SDK away from the instance metadata. On EC2, a test without credentials would get the instance's role.</summary>
internal static class NoInstanceMetadata
{
    [ModuleInitializer]
    internal static void DisableLookup() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
}
