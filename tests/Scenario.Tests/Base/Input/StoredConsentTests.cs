namespace Quorum.Scenarios.Base.Input;

/// <summary><c>Confirm</c> and <c>DeleteData</c> in a parameters file approve nothing.</summary>
public sealed class StoredConsentTests : LabScenario
{
    [Fact]
    public async Task Destroy_WithConsentInAFile_AsksForItAndThenKeepsTheData()
    {
        Lab.Copy.Configure(("Confirm", Lab.ClusterName), ("DeleteData", "es-a1-data+es-b1-data+es-c1-data"));

        var refusal = await Lab.FailureOfAsync("Destroy");
        Assert.StartsWith("Nothing was deleted", refusal.Summary);
        Assert.Equal($"./build.sh Destroy --confirm {Lab.ClusterName}", Assert.Single(refusal.Next));

        await Lab.MustAsync($"Destroy --confirm {Lab.ClusterName}");
        Assert.Equal(3, await VolumeCountAsync());
    }

    [Fact]
    public async Task Destroy_WithConsentInVariables_DeletesTheData()
    {
        const string volumes = "es-a1-data+es-b1-data+es-c1-data";
        Lab.Copy.Configure(("Confirm", Lab.ClusterName), ("DeleteData", volumes));

        await Lab.OutcomeOfAsync(["Destroy"], new() { Variables = { ["CONFIRM"] = Lab.ClusterName, ["DELETE_DATA"] = volumes } });

        Assert.Equal(0, await VolumeCountAsync());
    }

    [Fact]
    public async Task Write_WithConsentInAFile_IsNotSent()
    {
        await Lab.CreateIndexAsync(Lab.Books);
        Lab.Set("Confirm", Lab.ClusterName);

        var refusal = await Lab.FailureOfAsync("Curl /books --curl-method DELETE --curl-as elastic");

        Assert.StartsWith("Nothing was sent", refusal.Summary);
        Assert.Contains(Lab.Books, await Lab.SendAsync("GET", "/_cat/indices?format=json"));
    }

    [Fact]
    public async Task Deploy_FromACheckoutThatIsBehind_IsNotConfirmedByAFile()
    {
        Lab.Set("Confirm", Lab.ClusterName);
        var older = Lab.Commit("Begin");
        Lab.Copy.Write("cluster/ingest/tidy.json", """{"processors":[]}""");
        Lab.Commit("Add a pipeline");
        await Lab.MustAsync("Deploy");
        Lab.SwitchTo(older);

        Assert.Contains("pipeline tidy", (await Lab.FailureOfAsync("Deploy")).Summary);
    }

    private async Task<int> VolumeCountAsync()
    {
        using var aws = new Quorum.Base.Clients.Aws.AwsClients(Lab.Settings, Lab.Clock);
        var response = await aws.Ec2.DescribeVolumesAsync(new(), Lab.Cancellation);
        return response.Volumes?.Count ?? 0;
    }
}
