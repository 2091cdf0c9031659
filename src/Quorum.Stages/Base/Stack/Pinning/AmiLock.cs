using System.Text.Json.Serialization;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Pinning;

/// <summary>
/// The lock file that pins the AMI of each profile's slots. A profile without an entry keeps the AMI that AWS recommended when the launch
/// templates were created.
/// </summary>
internal static class AmiLock
{
    public const string FileName = "infra/ami.lock.json";

    /// <returns>The pinned AMI's id, or null if none is pinned for the profile's current region and architecture.</returns>
    /// <exception cref="Foundation.StageException">infra/ami.lock.json is unreadable or invalid.</exception>
    public static string? AmiFor(QuorumSettings settings) => PinFor(settings)?.Ami;

    /// <summary>
    /// Returns the infrastructure options with the AMIs from infra/ami.lock.json, unless the amiId option is set. Do not cache the result,
    /// because the PinAmi target may update that file during the run.
    /// </summary>
    public static InfraConfig Pinned(QuorumSettings settings)
    {
        var infra = settings.Infra;
        if (infra.AmiId != "") return WithBastionOnTheSameAmi(infra);
        if (PinFor(settings) is not { } pin) return infra;

        var pinsBastion = infra.BastionAmiId == "" && BastionNeedsItsOwn(infra);
        return infra with { AmiId = pin.Ami, BastionAmiId = pinsBastion ? pin.BastionAmi ?? "" : infra.BastionAmiId };
    }

    /// <summary>
    /// Gives the default bastion an instance type that can run the slots' custom AMI, because the account may allow no other AMI.
    /// </summary>
    private static InfraConfig WithBastionOnTheSameAmi(InfraConfig infra)
    {
        var isDefaultBastion = infra.BastionAmiId == "" && infra.BastionInstanceType == InfraConfig.Defaults.BastionInstanceType;
        return isDefaultBastion && BastionNeedsItsOwn(infra) ? infra with { BastionInstanceType = "t4g.micro" } : infra;
    }

    internal static PinnedAmi? PinFor(QuorumSettings settings)
    {
        var pin = Read(settings.Root).GetValueOrDefault(settings.Profile);
        return pin?.Region == settings.Region && pin.Architecture == ArchitectureOf(settings.Infra.AmiInstanceType) ? pin : null;
    }

    /// <summary>Returns true if the bastion needs its own AMI because its architecture differs from that of the slots.</summary>
    internal static bool BastionNeedsItsOwn(InfraConfig infra) =>
        infra.Bastion && ArchitectureOf(infra.BastionInstanceType) != ArchitectureOf(infra.AmiInstanceType);

    /// <summary>Returns the reason why the profile's pinned AMI is not used, or null if it is used or nothing is pinned.</summary>
    public static string? WhyUnused(QuorumSettings settings) =>
        Read(settings.Root).GetValueOrDefault(settings.Profile) is { } pin && AmiFor(settings) is null
            ? $"{FileName} is not used, because the AMI pinned for profile {settings.Profile} is for {pin.Region} and {pin.Architecture}, "
                + $"not for {settings.Region} and {ArchitectureOf(settings.Infra.AmiInstanceType)}; "
                + $"to pin a matching AMI, run {Advice.To(AmiPinner.Stage)}"
            : null;

    /// <summary>Saves one profile's AMI in infra/ami.lock.json. The entries of other profiles are kept.</summary>
    /// <exception cref="Foundation.StageException">The file is invalid, or cannot be read or written. It is left unchanged.</exception>
    public static void Write(string root, string profile, PinnedAmi pin) =>
        LockFile.Write(root, FileName, new SortedDictionary<string, PinnedAmi>(Read(root), StringComparer.Ordinal) { [profile] = pin });

    /// <returns><c>arm64</c> or <c>x86_64</c>, or null for an unknown instance type.</returns>
    public static string? ArchitectureOf(string instanceType) =>
        InstanceTypes.Find(instanceType) is { } type ? type.Arm ? "arm64" : "x86_64" : null;

    private static Dictionary<string, PinnedAmi> Read(string root) =>
        LockFile.Read<Dictionary<string, PinnedAmi>>(
            root,
            FileName,
            pins => pins
                .Select(pin => MissingFieldOf(pin.Value) is { } missingField ? $"{pin.Key} has no {missingField}" : null)
                .OfType<string>()
                .FirstOrDefault(),
            AmiPinner.Stage) ?? [];

    private static string? MissingFieldOf(PinnedAmi? pin) =>
        pin is null || !EcsAmi.IsId(pin.Ami ?? "") ? "AMI id"
        : pin.BastionAmi is not null && !EcsAmi.IsId(pin.BastionAmi) ? "AMI id in \"bastionAmi\""
        : string.IsNullOrWhiteSpace(pin.Region) ? "\"region\""
        : pin.Architecture is not ("x86_64" or "arm64") ? "\"architecture\" (x86_64 or arm64)"
        : null;
}

/// <param name="Region">The region in which the AMI id is valid.</param>
/// <param name="Architecture"><c>x86_64</c> or <c>arm64</c>.</param>
/// <param name="Pinned">Day of the lookup, yyyy-MM-dd.</param>
internal sealed record PinnedAmi(string Region, string Architecture, string Ami, string Pinned)
{
    /// <summary>The bastion's AMI, or null if the bastion has the same architecture as the slots.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? BastionAmi { get; init; }
}
