using Amazon.EC2;
using Quorum.Base.Stack.Pinning;
using Quorum.Infra;
using Quorum.Infra.Components;

namespace Quorum.Base.Stack.Company;

/// <summary>Checks that the slots' launch templates can start the AMI of <c>amiId</c>.</summary>
internal static class AmiCompatibility
{
    public static async Task<List<AccountProblem>> CheckAsync(
        IAmazonEC2 ec2, KmsKeyCompatibility keyChecks, InfraConfig config, CancellationToken cancellation)
    {
        var id = config.AmiId;
        var response = await ec2.DescribeImagesAsync(new() { Filters = [new("image-id", [id])], IncludeDeprecated = true }, cancellation);
        if (response.Images is not [var image])
            return [new($"this account has no AMI {id} in {config.Region}", $"correct amiId, or share the AMI with {config.AccountId}")];

        var problems = new List<AccountProblem>();
        var requiredArchitecture = AmiLock.ArchitectureOf(config.AmiInstanceType);
        if (image.Architecture?.Value != requiredArchitecture)
        {
            var problem = $"{id} is for {image.Architecture}, but instance type {config.AmiInstanceType} needs {requiredArchitecture}";
            problems.Add(new(problem, $"set \"amiId\" in InfraOptions to an AMI for {requiredArchitecture}"));
        }

        var rootGiB = image.BlockDeviceMappings?.Find(device => device.DeviceName == Part.RootDevice)?.Ebs?.VolumeSize;
        if (rootGiB > Part.RootVolumeGiB)
        {
            var problem = $"{id} needs a root volume of {rootGiB} GiB, but the launch templates specify {Part.RootVolumeGiB} GiB";
            problems.Add(new(problem, "use a smaller AMI, or enlarge the volume with a Pulumi transformation in infra/", "root-volume"));
        }

        var encrypted = (image.BlockDeviceMappings ?? []).Where(device => device.Ebs is { Encrypted: true, SnapshotId: not null });
        foreach (var device in encrypted) problems.AddRange(await keyChecks.CheckSnapshotKeyAsync(ec2, device.Ebs.SnapshotId));

        return [.. problems.Distinct()];
    }
}
