using CsCheck;
using Quorum.Infra;

namespace Infra.Tests.Config;

public sealed class NodeGroupTests
{
    [Fact]
    public void Slots_OfGroups_HaveTheirNamesRolesAndMachines() => Assert.Equal(
        [
            "es-a0 master m7g.large 20",
            "es-front-a1 coordinating_only m6i.large 100",
            "es-hot-a1 data_content,data_hot,ingest r7g.xlarge 500",
            "es-hot-a2 data_content,data_hot,ingest r7g.xlarge 500",
            "es-ingest-with-longname-a1 ingest m6i.large 100",
            "es-warm-a1 data_warm m6i.large 100",
        ],
        from slot in InfraConfig.FromKeys(Configs.Tiered.ToKeys().ToDictionary().GetValueOrDefault).Slots
        where slot.ZoneIndex == 0
        select $"{slot.Name} {string.Join(',', slot.Roles)} {slot.InstanceType} {slot.VolumeSize}");

    [Theory]
    [InlineData(false, """{ "data": {} }""")]
    [InlineData(true, """{ "data": {}, "master": {} }""")]
    [InlineData(true, """{ "master": { "Roles": "master" }, "data": { "Roles": "transform, ingest data+remote_cluster_client" } }""")]
    public void Slots_OfTheShortFormWrittenOut_AreTheSame(bool dedicated, string groups)
    {
        var config = Configs.Small with { SlotsPerZone = 11 };
        Assert.Equal(Texts(config with { DedicatedMasters = dedicated }), Texts(config with { NodeGroups = groups }));

        static IEnumerable<string> Texts(InfraConfig config) =>
            config.Slots.Select(slot => $"{slot with { Roles = [] }} {string.Join(',', slot.Roles)}");
    }

    [Theory]
    [InlineData("hot", "hot: expected a JSON object")]
    [InlineData("{'data':{},'data':{}}", "data: this key is given twice")]
    [InlineData("{'data':{},'hot':3}", "hot=3: expected an object")]
    [InlineData("{'data':{},'hot':{}}", "hot.Roles: must be set")]
    [InlineData("{'data':{},'a-name-of-21-letters1':{'Roles':'ml'}}", "up to 20")]
    [InlineData("{'data':{},'x':{'Roles':'search'}}", "x.Roles=search: expected a role that")]
    [InlineData("{'data':{},'x':{'Roles':'voting_only'}}", "needs the role master")]
    [InlineData("{'data':{'Size':1}}", "data.Size: expected one of the keys Roles, PerZone")]
    [InlineData("{'data':{'PerZone':1.5}}", "data.PerZone=1.5: expected a whole number from 1 to 40")]
    [InlineData("{'data':{'PerZone':1,'Count':3}}", "not both")]
    [InlineData("{'data':{'InstanceType':'t3.small'}}", "4096 MiB")]
    [InlineData("{'data':{'VolumeSize':10,'VolumeIops':5001}}", "at most 5000, which is 500 for each GiB of VolumeSize")]
    [InlineData("{'data':{'VolumeThroughput':751}}", "at most 750, which is a quarter of VolumeIops")]
    [InlineData("{'data':{'Heap':4}}", "a size like 4g")]
    [InlineData("{'data':{'Heap':'5g'}}", "256m to 4096m")]
    [InlineData("{'data':{'Attributes':{'zone':'x'}}}", "another name")]
    [InlineData("{'data':{'Attributes':{'Rack':'x'}}}", "lower-case")]
    [InlineData("{'data':{'Attributes':{'rack':'${HOME}'}}}", "letters, digits")]
    [InlineData("{'data':{'LoadBalancer':false}}", "too few slots behind the load balancer")]
    [InlineData("{'data':{},'master':{'Count':2}}", "no master in eu-west-1c")]
    [InlineData("{'data':{},'master':{'Count':4}}", "2 of 4 masters in eu-west-1a")]
    [InlineData("{'data':{},'master':{'PerZone':8}}", "24 masters): expected at most 21")]
    [InlineData("{'data':{},'master':{'Roles':'master voting_only'}}", "too many voting_only")]
    [InlineData("{'hot':{'Roles':'master data_hot'}}", "no node in the tier data_content")]
    [InlineData("{'hot':{'Roles':'master data_hot data_content'},'warm':{'Roles':'data_warm','Count':1}}", "data_warm in one zone")]
    [InlineData("{'data':{'Count':118},'master':{}}", "121 slots): expected at most 120")]
    public void Validate_OneMistake_IsOneLine(string groups, string expectedText) =>
        Assert.Contains(expectedText, $"{Assert.Single((Configs.Small with { NodeGroups = groups.Replace('\'', '"') }).Validate())}");

    [Fact]
    public void Validate_DedicatedMastersWithoutTheirGroup_IsRefused() =>
        Assert.Equal("(no group named master)", Assert.Single((Configs.Full with { NodeGroups = """{"data":{}}""" }).Validate()).Value);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Validate_DamagedText_RefusesItOrGivesAWorkingCluster()
    {
        var text = Configs.Tiered.NodeGroups;
        string[] pieces = ["", "\"", "{}", "[", "null", "0", "9", "99999999999", "-", ",", "\\ud800", "\ud800", "\n", "a"];
        var (random, damage) = (new PCG(1, 31), Gen.Select(Gen.Int[0, text.Length - 9], Gen.Int[0, 8], Gen.Int[0, pieces.Length - 1]));
        var accepted = 0;
        for (var round = 0; round < 2000; round++)
        {
            var (position, removedLength, piece) = damage.Generate(random, null, out _);
            var config = Configs.Small with { NodeGroups = text.Remove(position, removedLength).Insert(position, pieces[piece]) };
            var problems = config.Validate();
            Assert.All(problems, problem => Assert.DoesNotContain('\n', $"{problem}"));
            if (problems.Count > 0) continue;
            accepted++;
            Assert.Distinct(config.Slots.Select(slot => slot.Name));
            Assert.Equal(config.Zones, config.Slots.Where(slot => slot.MasterEligible).Select(slot => slot.Zone).Distinct());
        }

        Assert.InRange(accepted, 20, 1000);
    }
}
