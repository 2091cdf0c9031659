using System.Text.Json;
using Quorum.Infra;
using Quorum.Input.Settings;
using Quorum.Provisioning.Pinning;
using Quorum.Settings;

namespace Quorum.Stack;

/// <summary>Reads what a run's parameter files say, whatever its options and variables override.</summary>
internal static class ProfileFiles
{
    /// <summary>Returns the configuration of the Pulumi program, with the keys that follow from the checkout's files.</summary>
    public static InfraConfig StackConfig(this QuorumSettings settings) => AmiLock.Pinned(settings) with
    {
        // An option such as --cluster-access is for one run, and must not open or close a port.
        KibanaForClients = settings.Kibana && ValuesOf(settings, "ClusterAccess").LastOrDefault()?.Trim() == "direct",
    };

    /// <returns>The parameter's value in each file that sets it, as written. The last one takes precedence.</returns>
    public static IEnumerable<string> ValuesOf(QuorumSettings settings, string parameter) =>
        from name in settings.EarlierProfiles.Append(settings.Profile).Select(ParameterFile.NameOf).Prepend(ParameterFile.Common)
        let file = Path.Combine(settings.Root, name)
        where File.Exists(file)
        let root = new JsonText(File.ReadAllText(file)).Root
        where root.ValueKind == JsonValueKind.Object
        from member in root.EnumerateObject()
        where member.Name == parameter
        select $"{member.Value}";
}
