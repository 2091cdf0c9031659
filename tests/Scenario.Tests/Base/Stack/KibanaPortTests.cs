using Quorum.LocalCloud.Apply;
using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>Kibana's port 5601 is plain HTTP, so the security group <c>clients</c> reaches it only where the profile needs that.</summary>
[FromNothing]
public sealed class KibanaPortTests : LabScenario
{
    [Theory]
    [InlineData("direct", null, "", true)]
    [InlineData("direct", null, "--cluster-access ssm", true)]
    [InlineData("ssm", "direct", "--cluster-access ssm", true)]
    [InlineData("direct", "ssm", "", false)]
    [InlineData("ssm", null, "--cluster-access direct", false)]
    public async Task Provision_WithKibana_OpensThePortOnlyIfTheFilesChooseDirectAccess(
        string inCommonFile, string? inProfile, string options, bool isOpen)
    {
        Lab.Set("ClusterAccess", inCommonFile);
        Lab.AddProfile("second", ("Kibana", "true"));
        if (inProfile is not null) Lab.Set("ClusterAccess", inProfile, ".nuke/parameters.second.json");

        await Lab.MustAsync($"ProvisionInfra --profile second {options}");

        var names = Lab.World.Get<ResourceStore>().Graph.Resources.Select(resource => resource.Name).ToList();
        Assert.Contains("bastion-kibana-in", names);
        Assert.Equal(isOpen, names.Contains("clients-kibana-in"));
    }
}
