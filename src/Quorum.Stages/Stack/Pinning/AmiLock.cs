using System.Text.Json.Serialization;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Input.Settings;
using Quorum.Settings;

namespace Quorum.Provisioning.Pinning;

/// <summary>
/// The AMI that the slots of each profile start from. A profile that is not in it keeps the one that was recommended when its launch
/// templates were made.
/// </summary>
public static class AmiLock
{
    public const string FileName = "infra/ami.lock.json";

    /// <returns>Null when nothing is pinned for the profile in its present region and architecture.</returns>
    /// <exception cref="Foundation.StageException">The file cannot be used.</exception>
    public static string? AmiFor(QuorumSettings settings) => PinFor(settings)?.Ami;

    /// <summary>The infrastructure with the pinned AMIs, unless it names its own. Read late: PinAmi may be part of the same run.</summary>
    public static InfraConfig Pinned(QuorumSettings settings)
    {
        var infra = settings.Infra;
        if (infra.AmiId != "") return WithBastionOnTheSameAmi(infra);
        if (PinFor(settings) is not { } pin) return infra;

        var pinsBastion = infra.BastionAmiId == "" && BastionNeedsItsOwn(infra);
        return infra with { AmiId = pin.Ami, BastionAmiId = pinsBastion ? pin.BastionAmi ?? "" : infra.BastionAmiId };
    }

    /// <summary>An account may allow only its own AMI, so the usual bastion takes the processor that this AMI is for.</summary>
    private static InfraConfig WithBastionOnTheSameAmi(InfraConfig infra)
    {
        var isTheUsual = infra.BastionAmiId == "" && infra.BastionInstanceType == InfraConfig.Defaults.BastionInstanceType;
        return isTheUsual && BastionNeedsItsOwn(infra) ? infra with { BastionInstanceType = "t4g.micro" } : infra;
    }

    internal static PinnedAmi? PinFor(QuorumSettings settings)
    {
        var pin = Read(settings.Root).GetValueOrDefault(settings.Profile);
        return pin?.Region == settings.Region && pin.Architecture == ArchitectureOf(settings.Infra.AmiInstanceType) ? pin : null;
    }

    /// <summary>True when the bastion has another architecture than the slots, so that it cannot start their AMI.</summary>
    internal static bool BastionNeedsItsOwn(InfraConfig infra) =>
        infra.Bastion && ArchitectureOf(infra.BastionInstanceType) != ArchitectureOf(infra.AmiInstanceType);

    /// <summary>Says why the profile's pin is not used; null when it is, or when there is none.</summary>
    public static string? WhyUnused(QuorumSettings settings) =>
        Read(settings.Root).GetValueOrDefault(settings.Profile) is { } pin && AmiFor(settings) is null
            ? $"{FileName} is not used: it pins {settings.Profile} for {pin.Region} and {pin.Architecture}, not for {settings.Region} and "
                + $"{ArchitectureOf(settings.Infra.AmiInstanceType)}; {Advice.To(AmiPinner.Stage)} pins it again"
            : null;

    /// <summary>Replaces the profile's entry and leaves the others as they are.</summary>
    /// <exception cref="Foundation.StageException">The file cannot be used or written; it is unchanged.</exception>
    public static void Write(string root, string profile, PinnedAmi pin) =>
        LockFile.Write(root, FileName, new SortedDictionary<string, PinnedAmi>(Read(root), StringComparer.Ordinal) { [profile] = pin });

    /// <returns>Null for an unknown type.</returns>
    public static string? ArchitectureOf(string instanceType) =>
        InstanceTypes.Find(instanceType) is { } type ? type.Arm ? "arm64" : "x86_64" : null;

    private static Dictionary<string, PinnedAmi> Read(string root) =>
        LockFile.Read<Dictionary<string, PinnedAmi>>(
            root,
            FileName,
            pins => pins.Select(pin => Lacks(pin.Value) is { } what ? $"{pin.Key} has no {what}" : null).OfType<string>().FirstOrDefault(),
            AmiPinner.Stage) ?? [];

    private static string? Lacks(PinnedAmi? pin) =>
        pin is null || !EcsAmi.IsId(pin.Ami ?? "") ? "AMI id"
        : pin.BastionAmi is not null && !EcsAmi.IsId(pin.BastionAmi) ? "AMI id in \"bastionAmi\""
        : string.IsNullOrWhiteSpace(pin.Region) ? "\"region\""
        : pin.Architecture is not ("x86_64" or "arm64") ? "\"architecture\" (x86_64 or arm64)"
        : null;
}

/// <param name="Region">AMI ids are a region's own.</param>
/// <param name="Architecture"><c>x86_64</c> or <c>arm64</c>.</param>
/// <param name="Pinned">Day of the lookup, yyyy-MM-dd.</param>
public sealed record PinnedAmi(string Region, string Architecture, string Ami, string Pinned)
{
    /// <summary>The AMI of the other architecture. Null when the bastion has that of the slots.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? BastionAmi { get; init; }
}
