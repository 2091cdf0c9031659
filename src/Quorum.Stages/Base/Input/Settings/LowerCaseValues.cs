namespace Quorum.Base.Input.Settings;

/// <summary>
/// The parameters and options whose valid values are all in lower case, so that another case can mean nothing else. A name that the user
/// chooses for the cluster is not among them, because it would then differ from the name that AWS shows.
/// </summary>
internal static class LowerCaseValues
{
    private static readonly string[] Names =
    [
        "DeployRegion", "NewRegion", "SlotInstanceType", "ImagePlatform", "zoneLetters", "snapshotInterval", "backupInterval",
        "masterInstanceType", "fallbackInstanceTypes", "bastionInstanceType", "amiId", "bastionAmiId", "vpcId", "subnetIds",
        "backupBucket", "kibanaHost",
    ];

    /// <summary>Returns the value in lower case if its case has no meaning.</summary>
    public static string Normalize(string name, string value) => name switch
    {
        // Any other value of these options is an ARN, which keeps its case.
        "kmsKey" or "permissionsBoundary" => TypedText.KnownSpelling(value, ["aws", "own", "off"]),
        _ => Names.Contains(name) ? value.ToLowerInvariant() : value,
    };
}
