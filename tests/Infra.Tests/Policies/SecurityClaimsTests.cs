using System.Text.RegularExpressions;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Config;

namespace Infra.Tests.Policies;

/// <summary>Checks what docs/guides/security.md and docs/reference/role-limits.md say about the roles against their policies.</summary>
public sealed class SecurityClaimsTests
{
    private static readonly InfraConfig Config = Configs.Full;

    /// <summary>Actions that a role may use on what is not this cluster's. Whoever gives a role one more has to say why it cannot be
    /// less.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Roles_OnThingsOfOthers_MayDoOnlyWhatTheDocumentSays()
    {
        var policies = await RolePolicies.Full;
        var things = ForeignThings.Beside(Config).ToList();
        var found = from role in RolePolicies.Of.Keys
                    from action in policies.Actions(role)
                    where things.Any(thing => thing.Service == action.Split(':')[0] && !thing.IsMadeBy(action)
                        && policies.Allows(role, action, thing.Arn, thing.Context))
                    select $"{role} {action}";
        var said = from row in Rows("beyond the cluster")
                   from role in row[0].Split(", ")
                   from action in Code(row[1])
                   select $"{role} {action}";
        Assert.Equal(string.Join('\n', said.Order(StringComparer.Ordinal)), string.Join('\n', found.Order(StringComparer.Ordinal)));
        Assert.All(Rows("beyond the cluster"), row => Assert.True(row[2].Length > 20, $"{row[1]} has no reason"));
    }

    public static IEnumerable<TheoryDataRow<string, string, string, string>> Claims =>
        Rows("calls").Select(row => new TheoryDataRow<string, string, string, string>(
            row[0], Code(row[1]).Single(), string.Join(' ', Code(row[2])), row[3].Split(':')[0]));

    [Theory]
    [MemberData(nameof(Claims))]
    public async Task Call_InTheDocument_IsAnsweredAsItSays(string role, string action, string resourceAndContext, string answer)
    {
        var words = ShortArn.Expand(resourceAndContext, action).Replace("REGION", Config.Region).Replace("ACCOUNT", Config.AccountId)
            .Replace("CLUSTER", Config.ClusterName).Split(' ');
        var context = words.Skip(1).ToDictionary(word => word[..word.LastIndexOf('=')], word => word[(word.LastIndexOf('=') + 1)..]);
        Assert.Equal(answer, (await RolePolicies.Full).Allows(role, action, words[0], context) ? "allowed" : "refused");
    }

    // Another value for each option whose declared example would not show what it can change.
    private const string Others =
        """
        slotsPerZone=3 dedicatedMasters=false instanceType=m6i.xlarge volumeSize=200 volumeIops=4000 volumeThroughput=250
        masterVolumeSize=30 natGateways=one interfaceEndpoints=false containerInsights=false loadBalancer=false bastion=false
        logRetentionDays=60 kmsKey=aws permissionsBoundary=off snapshotVersionDays=60 alarmTopicArn= alarmEmails=
        repositoryName=other/elasticsearch createGitHubProvider=false httpsCertificate=/team/https snapshotDays=90 backupDays=90
        nodeGroups={"master":{},"hot":{"Roles":"data","InstanceType":"r7g.large"}} managePublicAccessBlock=false
        keptSlots={"leaving":[],"volumes":[],"seeds":["es-a1"],"targets":[],"newProcessor":[]}
        """;

    /// <summary>Everything else, a slot more above all, is deployed without a person.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Options_ThatNeedAPerson_AreThoseOfTheDocument()
    {
        string[] replacing = ["clusterName", "region", "accountId", "zoneLetters", "vpcCidr", "vpcId", "subnetIds", "iamPath"];
        string[] withoutResources = ["ignoreTags", "moving", "anonymousRoles"];
        var others = Others.Split([' ', '\n']).ToDictionary(pair => pair.Split('=')[0], pair => pair.Split('=', 2)[1]);
        var needing = new List<string>();
        foreach (var key in InfraConfigKeys.All.Where(key => !replacing.Concat(withoutResources).Contains(key.Name)))
        {
            var before = key.Name switch
            {
                "bastion" => Config with { BastionSshCidr = "" },
                "loadBalancer" => Config with { ClientCidrs = [], EndpointPrincipals = [] },
                _ => Config.WithPrerequisitesOf(key),
            };
            var after = others.TryGetValue(key.Name, out var other) ? key.Set(before, other)! : before.WithExample(key);
            var (first, second) = (await before.GraphAsync(), await after.GraphAsync());
            var diff = GraphDiff.Between(first, second);
            if (key.Name is "kibanaHost" or "kibanaMemory" or "kibanaTargetGroup" or "snapshotDays" or "backupDays")
                Assert.NotEqual($"{first.Outputs}", $"{second.Outputs}");
            else Assert.False(diff.IsEmpty, key.Name);
            var touched = diff.Added.Concat(diff.Removed).Concat(diff.Changed.Select(pair => pair.Key));
            if (touched.Any(resource => ProvisioningRights.ByHand.Contains(resource.Type))) needing.Add(key.Name);
        }

        var listed = Code(Text("guides/security.md", "options").Split("\n\n")[1]);
        Assert.Equal(string.Join(' ', listed.Order()), string.Join(' ', needing.Order()));
    }

    /// <summary>Cells of the rows of the table that stands behind <c>&lt;!-- name --&gt;</c>.</summary>
    private static List<string[]> Rows(string name) =>
    [
        .. Text("reference/role-limits.md", name).Split('\n')
            .SkipWhile(line => !line.StartsWith('|')).TakeWhile(line => line.StartsWith('|')).Skip(2)
            .Select(line => line.Trim('|', ' ').Split(" | ").Select(cell => cell.Trim()).ToArray()),
    ];

    private static string Text(string page, string name)
    {
        var text = File.ReadAllText(Path.Combine(SecurityDocumentTests.Docs, page)).ReplaceLineEndings("\n");
        return text[text.IndexOf($"<!-- {name}", StringComparison.Ordinal)..];
    }

    private static IEnumerable<string> Code(string cell) => Regex.Matches(cell, "`([^`]+)`").Select(match => match.Groups[1].Value);
}
