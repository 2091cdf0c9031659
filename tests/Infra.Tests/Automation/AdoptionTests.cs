using System.Net;
using System.Text.Json;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Infra.Tests.Automation;

/// <summary>
/// After a run is killed, the stack adopts the resources that the run created, but no other resources that merely resemble them.
/// </summary>
public sealed class AdoptionTests
{
    private const string Role = "aws:iam/role:Role";
    private const string Association = "aws:ec2/routeTableAssociation:RouteTableAssociation";
    private const string Balancer = "aws:lb/loadBalancer:LoadBalancer";
    private const string Zone = "aws:route53/zone:Zone";
    private const string Tags = "'tags':{'Name':'data','quorum:cluster':'books'}";
    private const string KeyInputs = $"'description':'Data of books',{Tags}";

    [Theory]
    [InlineData(AwsTypes.Volume, $"'region':'us-west-2',{Tags}")]
    [InlineData(AwsTypes.Volume, "'tags':{'Name':'data'}")]
    [InlineData(AwsTypes.Volume, "'tags':{'quorum:cluster':'books'}")]
    [InlineData(AwsTypes.Key, $"'description':'A key of the team',{Tags}")]
    [InlineData(Role, "'namePrefix':'books'")]
    [InlineData(Balancer, "'namePrefix':'books'")]
    [InlineData(Association, "'routeTableId':'rtb-1'")]
    [InlineData(Association, "'subnetId':'subnet-1'")]
    [InlineData(Zone, "'name':'books.internal','vpcs':[]")]
    [InlineData("aws:sqs/queue:Queue", "'name':'books'")]
    public async Task Create_ThatItsInputsDoNotIdentify_IsLeftToAPerson(string type, string inputs) =>
        Assert.Contains("Quorum cannot look it up", await RefusalAsync(StateAfterKill(type, inputs)));

    [Fact]
    public async Task Volume_BesideOneWithItsTagsInAnotherZone_IsAdopted()
    {
        var volumes = Ec2Response(
            "Volumes",
            "<volumeId>other</volumeId><availabilityZone>b</availabilityZone>",
            "<volumeId>own</volumeId><availabilityZone>a</availabilityZone>");

        Assert.Equal(["own"], await AdoptedIdsAsync(StateAfterKill(AwsTypes.Volume, $"'availabilityZone':'a',{Tags}"), volumes));
    }

    [Fact]
    public async Task SecurityGroup_ThatStillLetsAllTrafficOut_IsNotAdopted()
    {
        var state = StateAfterKill("aws:ec2/securityGroup:SecurityGroup", Tags);

        Assert.Contains("the account has sg-1, but it was only partly created", await RefusalAsync(state, EgressRule("-1")));
        Assert.Equal(["sg-1"], await AdoptedIdsAsync(state, EgressRule("tcp")));

        static string EgressRule(string protocol) => Ec2Response(
            "SecurityGroups",
            $"<groupId>sg-1</groupId><ipPermissionsEgress><item><ipProtocol>{protocol}</ipProtocol></item></ipPermissionsEgress>");
    }

    [Theory]
    [InlineData("<isEgress>false", "<isEgress>true")]
    [InlineData("tcp", "udp")]
    [InlineData("<toPort>9200", "<toPort>9300")]
    [InlineData("sg-clients", "sg-others")]
    public async Task Rule_BesideOneThatDiffersInOneField_IsAdopted(string field, string changedField)
    {
        const string rule = "<securityGroupRuleId>own</securityGroupRuleId><isEgress>false</isEgress><ipProtocol>tcp</ipProtocol>"
            + "<fromPort>9200</fromPort><toPort>9200</toPort><referencedGroupInfo><groupId>sg-clients</groupId></referencedGroupInfo>";
        var state = StateAfterKill(
            "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
            "'ipProtocol':'tcp','fromPort':9200,'toPort':9200,'referencedSecurityGroupId':'sg-clients'");
        var other = rule.Replace("own", "other").Replace(field, changedField);

        Assert.Equal(["own"], await AdoptedIdsAsync(state, Ec2Response("SecurityGroupRules", other, rule)));
    }

    [Theory]
    [InlineData("subnet-1", "subnet-1/rtb-1")]
    [InlineData("subnet-2", null)]
    public async Task Association_OfATable_IsAdoptedOnlyForItsOwnSubnet(string associatedSubnet, string? id)
    {
        var tables = Ec2Response("RouteTables", $"<associationSet><item><subnetId>{associatedSubnet}</subnetId></item></associationSet>");

        var adopted = await AdoptedIdsAsync(StateAfterKill(Association, "'subnetId':'subnet-1','routeTableId':'rtb-1'"), tables);

        Assert.Equal(id, adopted.SingleOrDefault());
    }

    [Fact]
    public async Task Listener_BesideOneOnAnotherPort_IsAdopted()
    {
        const string listeners = """
            <Listeners><member><ListenerArn>other</ListenerArn><Port>443</Port></member>
            <member><ListenerArn>own</ListenerArn><Port>9200</Port></member></Listeners>
            """;

        Assert.Equal(["own"], await AdoptedIdsAsync(StateAfterKill("aws:lb/listener:Listener", "'port':9200"), listeners));
    }

    [Fact]
    public async Task Balancer_ThatAwsDoesNotShow_CountsAsNeverCreatedOnlyOnNotFound()
    {
        var state = StateAfterKill(Balancer, "'name':'books'");

        Assert.Empty(await AdoptedIdsAsync(state, "<Error><Code>LoadBalancerNotFound</Code></Error>"));
        Assert.Contains("could not be looked up in AWS", await RefusalAsync(state, "<Error><Code>AccessDenied</Code></Error>"));
    }

    [Theory]
    [InlineData("Slots of books", "own")]
    [InlineData("Of the network team", null)]
    public async Task Zone_OnTheSecondPage_IsAdoptedOnlyWithOurComment(string comment, string? id)
    {
        var state = StateAfterKill(Zone, "'name':'books.internal','comment':'Slots of books','vpcs':[{'vpcId':'vpc-1'}]");

        var adopted = await AdoptedIdsAsync(
            state,
            "<Page><HostedZoneSummaries/><NextToken>2</NextToken></Page>",
            "<HostedZoneSummaries><a><HostedZoneId>own</HostedZoneId><Name>books.internal.</Name></a></HostedZoneSummaries>",
            $"<HostedZone><Config><Comment>{comment}</Comment></Config></HostedZone>");

        Assert.Equal(id, adopted.SingleOrDefault());
    }

    [Theory]
    [InlineData(Tags, Tags, true)]
    [InlineData(Tags, "'tags':{'quorum:cluster':'films'}", false)]
    [InlineData(Tags, "'role':'books-task'", false)]
    [InlineData("", "'role':'books-task'", true)]
    [InlineData("", "'role':'of-the-company'", false)]
    [InlineData("", "", false)]
    public void Resource_FoundByItsName_IsOursByItsTagOrByItsOwner(string declared, string found, bool isOurs)
    {
        var role = Resource(Role, Tags) with { Urn = "urn:role", Id = "books-task" };
        var ownership = new Ownership(StackState.Missing.Graph with { Resources = [role] }, "books");

        Assert.Equal(isOurs, ownership.BelongsToCluster(Resource(Role, declared), Resource(Role, found)));
    }

    [Fact]
    public async Task Key_AmongOthersOnTwoPages_IsAdopted()
    {
        var adopted = await AdoptedIdsAsync(
            StateAfterKill(AwsTypes.Key, KeyInputs),
            "{'Keys':[{'KeyId':'other'},{'KeyId':'deleted'},{'KeyId':'closed'}],'NextMarker':'2'}",
            "{'KeyMetadata':{'KeyState':'Enabled','Description':'Data of films'}}",
            "{'KeyMetadata':{'KeyState':'PendingDeletion','Description':'Data of books'}}",
            "{'__type':'AccessDeniedException'}",
            "{'Keys':[{'KeyId':'own'}]}",
            "{'KeyMetadata':{'KeyState':'Enabled','Description':'Data of books'}}");

        Assert.Equal(["own"], adopted);
    }

    [Fact]
    public async Task Key_WhileKmsThrottles_DoesNotCountAsNeverCreated() => Assert.Contains(
        "could not be looked up in AWS",
        await RefusalAsync(StateAfterKill(AwsTypes.Key, KeyInputs), "{'Keys':[{'KeyId':'own'}]}", "{'__type':'ThrottlingException'}"));

    [Theory]
    [InlineData(PendingOperation.Creating, true, "books")]
    [InlineData(PendingOperation.Creating, false, null)]
    [InlineData(PendingOperation.Updating, true, null)]
    [InlineData(PendingOperation.Deleting, true, null)]
    public async Task Operation_ThatWasUnderWay_IsAdoptedOnlyAsTheCreateOfARealResource(string kind, bool isCustom, string? id)
    {
        var state = StackState.Missing with { Pending = [new(kind, Resource(Role, "'name':'books'") with { Custom = isCustom })] };

        Assert.Equal(id, (await AdoptedIdsAsync(state)).SingleOrDefault());
    }

    [Fact]
    public async Task Name_ThatTheStackHasGotSinceUnderAnotherId_IsNoSecondResource()
    {
        var state = StateAfterKill(AwsTypes.EcsCluster, "'name':'books'");
        var known = state.Pending[0].Resource with { Id = "arn:aws:ecs:eu-west-1:000000000000:cluster/books" };

        Assert.Empty(await AdoptedIdsAsync(state with { Graph = state.Graph with { Resources = [known] } }));
    }

    private static GraphResource Resource(string type, string inputs) =>
        new(type, "it", "urn:it", null, true, JsonElement.Parse($"{{{inputs}}}".Replace('\'', '"')), null, [], false);

    private static StackState StateAfterKill(string type, string inputs) =>
        StackState.Missing with { Pending = [new(PendingOperation.Creating, Resource(type, inputs))] };

    private static string Ec2Response(string kind, params string[] items) =>
        $"<Describe{kind}Response><set>{string.Concat(items.Select(item => $"<item>{item}</item>"))}</set></Describe{kind}Response>";

    private static async Task<string> RefusalAsync(StackState state, params string[] answers) =>
        (await Assert.ThrowsAsync<StageException>(() => AdoptedIdsAsync(state, answers))).Message;

    private static async Task<List<string>> AdoptedIdsAsync(StackState state, params string[] answers)
    {
        var remainingAnswers = new Queue<string>(answers);
        var lookup = new Lookup(
            _ => new(SequentialHandler(remainingAnswers)) { BaseAddress = new("http://127.0.0.1") },
            () => StubbedSdk.Kms(SequentialHandler(remainingAnswers)),
            "000000000000",
            "eu-west-1",
            default);
        var adopted = await new Adoption(lookup.FindAsync, _ => false).DecideAsync(state);
        return [.. adopted.Select(resource => resource.Id!)];
    }

    private static StubHandler SequentialHandler(Queue<string> answers) => new(request =>
    {
        var answer = answers.Dequeue().Replace('\'', '"');
        var status = answer.Contains("__type") || answer.Contains("<Error>") ? HttpStatusCode.BadRequest : HttpStatusCode.OK;
        return StubHandler.Response(answer, status);
    });
}
