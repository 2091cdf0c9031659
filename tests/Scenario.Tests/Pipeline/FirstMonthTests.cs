using System.IO.Pipes;
using System.Text;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Pipeline;

/// <summary>Covers mistakes that users may make when they follow the task pages. Quorum reports each mistake before it does harm.</summary>
public sealed class FirstMonthTests : LabScenario
{
    private const string Images = "images/elasticsearch/", StagingFile = "elasticsearch.staging.yml";
    private const string Keystore = "Keystore --keystore-setting s3.client.other.secret_key", Secret = "not-for-any-log";

    [Theory]
    [InlineData(Images + "plugins.txt", "analysis-ico", "would not build → did you mean analysis-icu?")]
    [InlineData(".nuke/parameters.local.json", "{}", "is ignored unless you pass --profile local")]
    public async Task File_ThatARepositoryMayHold_PassesWithAWarning(string file, string text, string expectedText)
    {
        Lab.Copy.Write(file, text);

        Assert.Contains(expectedText, (await Lab.MustAsync("Plan")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Settings_OfAnotherProfile_RestartOnlyThatOne()
    {
        Lab.Copy.Write(Images + StagingFile, "no.such.setting: 1");
        Lab.AddProfile("other", ("ElasticsearchYml", StagingFile));
        Assert.DoesNotMatch($"restart|{StagingFile}", (await Lab.MustAsync("Plan")).Output);

        var stagingPlan = await Lab.MustAsync($"Plan --elasticsearch-yml {StagingFile}");
        Assert.Contains("would restart 3 slots", stagingPlan.Output);
        Assert.Contains($"{StagingFile} line 1: ", stagingPlan.Output);

        // The unknown setting prevents a node from starting, which shows that the node reads the file.
        Assert.Contains("unknown setting [no.such.setting]", (await Lab.RunAsync($"Deploy --elasticsearch-yml {StagingFile}")).Output);
        Assert.Contains("must name a file", (await Lab.RunAsync("Plan --elasticsearch-yml ../../.nuke/parameters.json")).Output);
    }

    [Theory]
    [InlineData("Deploy")]
    [InlineData("Deploy --dry-run")]
    [InlineData("ProvisionInfra")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task WarmGroup_BesideTheRoleData_IsWarnedOfBeforeTheFirstStage(string command)
    {
        Lab.Set("NodeGroups", """{"data":{},"warm":{"Roles":"data_warm","Count":2}}""");

        Assert.Matches("^Warning: .*these slots also keep shards meant for data_warm", (await Lab.MustAsync(command)).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Files_OfTheProfileThatIsNamed_ApplyToACopy()
    {
        Lab.AddProfile("prod");
        Lab.Copy.Write("cluster/users.prod.yml", "shop: { application: true }");
        Assert.DoesNotContain("user shop", (await Lab.MustAsync("Plan")).Output);

        Assert.Contains("create user shop", (await Lab.MustAsync("Plan --cluster-files-of prod")).Output);
        var refused = await Assert.ThrowsAsync<InputException>(() => Lab.RunAsync("Plan --cluster-files-of production"));
        Assert.Contains("expected a profile", refused.Message);
    }

    [Theory]
    [InlineData("{}", true)]
    [InlineData("""{"Roles":"master data_hot data_content"}""", false)]
    public async Task WarmGroup_BesideTheRoleData_IsWarnedOf(string data, bool isWarned)
    {
        Lab.Set("NodeGroups", $$"""{"data":{{data}},"warm":{"Roles":"data_warm"} }""");

        Assert.Equal(isWarned, (await Lab.MustAsync("Plan")).Output.Contains("these slots also keep shards meant for data_warm"));
    }

    [Theory]
    [InlineData("""{"Tags":{"Team":"search"}}""", """write it as "InfraOptions": { "tags": … }""")]
    [InlineData("""{"InfraOptions":{"Tag":"a"}}""", "did you mean tags?")]
    [InlineData("""{"InfraOptions":{"Tag":{"Team":"search"}}}""", "did you mean tags?")]
    [InlineData("""{"InfraOptions":{"tags":{"Team":"search","Owner":null}}}""", "one plain value for Owner")]
    public async Task Tags_InAWrongForm_AreRefusedWithTheRightOne(string profile, string expectedText)
    {
        Lab.Copy.Write(".nuke/parameters.tagged.json", profile);

        var refused = await Assert.ThrowsAsync<InputException>(() => Lab.RunAsync("Plan --profile tagged"));

        Assert.Contains(expectedText, refused.Message);
        Assert.DoesNotContain("natGateways", refused.Message);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Secret_StoredTwice_RestartsOnceAndIsShownNowhere()
    {
        Lab.Copy.Write("secret.txt", Secret);
        await Lab.MustAsync($"{Keystore} --keystore-file secret.txt --dry-run");
        Assert.Contains("store s3.client.other.access_key too", (await Lab.MustAsync($"{Keystore} --keystore-file secret.txt")).Output);
        var second = await Lab.MustAsync($"{Keystore.Replace("secret_", "access_")} --keystore-file secret.txt");
        Assert.DoesNotContain("only one of access_key and secret_key", second.Output);
        await Lab.MustAsync("Deploy");

        Assert.Matches("Keystore +Unchanged", (await Lab.MustAsync($"{Keystore} --keystore-file secret.txt")).Output);

        Assert.DoesNotContain("restart", (await Lab.MustAsync("Plan")).Output);
        Assert.DoesNotContain(Secret, Lab.Transcript);
        Assert.DoesNotContain(Lab.FilesWith([Secret]), file => file.Contains("artifacts"));

        Assert.Contains("remove s3.client.other.access_key too", (await Lab.MustAsync($"{Keystore} --keystore-remove")).Output);
        await Lab.MustAsync($"{Keystore.Replace("secret_", "access_")} --keystore-remove");
        Assert.Matches("RollService +Changed", (await Lab.MustAsync("Deploy")).Output);
    }

    [Fact]
    public async Task Secret_FromAPipe_IsStoredCompletely()
    {
        using var writer = new AnonymousPipeServerStream(PipeDirection.Out);
        var path = $"/dev/fd/{writer.GetClientHandleAsString()}";
        using var readingEnd = writer.ClientSafePipeHandle;
        writer.Write(Encoding.UTF8.GetBytes(Secret));
        writer.SafePipeHandle.Close();
        Lab.Copy.Write("secret.txt", Secret);

        await Lab.MustAsync($"{Keystore} --keystore-file {path}");

        Assert.Contains("has this value already", (await Lab.MustAsync($"{Keystore} --keystore-file secret.txt")).Output);
    }

    [Theory]
    [InlineData($"{Keystore} --keystore-file {Secret}", "a file that holds the value")]
    [InlineData($"{Keystore} --keystore-file large.txt", "up to 8 KiB")]
    [InlineData($"{Keystore} --keystore-file large.txt --keystore-remove", "cannot be combined with --keystore-remove")]
    [InlineData($"{Keystore} --keystore-remove --keystore-of logstash", "elasticsearch or kibana")]
    [InlineData("Keystore --keystore-setting ../elastic-password --keystore-remove", "the name of a secure setting")]
    [InlineData("Keystore --keystore-setting cluster.state.encryption.password.quorum --keystore-remove", "Quorum manages this setting")]
    [InlineData("Keystore --keystore-setting elasticsearch.password --keystore-of kibana", "Quorum connects Kibana")]
    public async Task Keystore_WithBadInput_IsRefusedBeforeItRuns(string command, string expectedText)
    {
        Lab.Copy.Write("large.txt", new string('a', 9000));

        var refused = await Assert.ThrowsAsync<InputException>(() => Lab.RunAsync(command));

        Assert.Contains(expectedText, refused.Message);
        Assert.DoesNotContain(Secret, refused.Message);
    }

    [Fact]
    public async Task Restore_OfAnAlias_NamesItsIndices()
    {
        await Lab.SendAsync("PUT", "/shop-1", """{"aliases":{"shop":{}}}""");
        await Lab.MustAsync("Snapshot");

        Assert.Contains("shop is an alias of shop-1", (await Lab.RunAsync("RestoreData --restore-indices shop")).Output);
    }

    [Fact]
    public async Task Search_ByPost_SuggestsARequestThatNeedsNoConsent()
    {
        const string search = """Curl /books/_search --curl-as elastic --curl-body {"size":1}""";
        await Lab.CreateIndexAsync("books");

        Assert.Contains("leave out --curl-method", (await Lab.RunAsync($"{search} --curl-method POST")).Output);
        Assert.Contains("hits", (await Lab.MustAsync(search)).Output);
    }

    [Fact]
    public async Task Kibana_WithMoreMemory_GetsATaskThatFargateTakes()
    {
        Lab.Set("Kibana", "true");
        Lab.SetInfraOption("kibanaHost", "kibana.example.com");
        var certificate = Lab.Settings.Infra.Arn("acm", "certificate/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f");
        Lab.SetInfraOption("kibanaCertificate", certificate);
        Lab.Copy.Write("images/kibana/kibana.yml", "elasticsearch.requestTimeout: 90000");
        Assert.Contains("closes a request after 60 s", (await Lab.MustAsync("Deploy")).Output);

        Lab.SetInfraOption("kibanaMemory", "12");
        Lab.SetInfraOption("kibanaTimeout", "90");
        var plan = (await Lab.MustAsync("Plan")).Output;
        await Lab.MustAsync("Deploy");

        Assert.Contains("start a task with 12 GiB of memory, then stop the old task with 2 GiB", plan);
        Assert.Contains("kibana-balancer: idleTimeout", plan);
        Assert.DoesNotContain("closes a request", plan);
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var task = await aws.Ecs.DescribeTaskDefinitionAsync(new() { TaskDefinition = $"{Lab.ClusterName}-kibana" });
        Assert.Equal(("2048", "12288"), (task.TaskDefinition.Cpu, task.TaskDefinition.Memory));
    }
}
