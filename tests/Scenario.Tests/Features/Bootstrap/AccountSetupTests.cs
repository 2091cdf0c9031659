using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.LocalCloud.Apply;

namespace Quorum.Scenarios.Features.Bootstrap;

public sealed class AccountSetupTests : BootstrapScenario
{
    private const string Repository = """
        { "id": 5678, "name": "octo-repo", "owner": { "login": "octo-org", "id": 1234 }, "permissions": { "push": true } }
        """;

    [Fact]
    public async Task Bootstrap_InAnEmptyAccount_SetsItUpOnceForTwoProfiles()
    {
        await OpenAccountAsync();

        await Lab.MustAsync(Confirmed);
        Assert.Contains("Unchanged", await UnchangedAsync(Command));
        await Lab.MustAsync("Bootstrap --profile prod --deploy-region eu-central-1 --confirm quorum-prod");

        AssertSetUpOnce();
        Assert.Matches("^quorum-state-eu-central-1-[0-9a-f]{16}$", Account.Buckets[0].Name);
        Assert.Equal(["000000000000", "eu-central-1", "quorum-staging/elasticsearch"], ParametersOf(Staging));
        Assert.Equal(["000000000000", "eu-central-1", "quorum-prod/elasticsearch"], ParametersOf(Prod));
        Assert.Equal(("staging", "production"), (Option("gitHubEnvironment"), Option("gitHubEnvironment", Prod)));
        Assert.Equal($"s3://{Account.Buckets[0].Name}/quorum-prod?region=eu-central-1", Option("stateBackend", Prod));
        Assert.Equal(("30m", ""), (Option("snapshotInterval"), Option("createGitHubProvider")));

        IEnumerable<string> ParametersOf(string file) =>
            ((string[])["DeployAccount", "DeployRegion", "RepositoryName"]).Select(key => $"{Read(file)[key]}");
    }

    [Fact]
    public async Task Bootstrap_WithoutConsent_OnlyShowsTheAccountAndItsChanges()
    {
        await OpenAccountAsync();

        Assert.Matches("(?s)Account 000000000000, region eu-central-1.*S3 bucket.*KMS key", await UnchangedAsync($"{Confirmed} --dry-run"));
        Assert.Contains("--confirm quorum-staging", await RefusedAsync(Command));
        await RefusedAsync($"{Command} --confirm quorum-staging-2");
        Lab.Set("Confirm", "quorum-staging", Staging);
        await RefusedAsync(Command);

        var terminal = new RunHooks { Columns = 80, Prompt = new(_ => "quorum-staging", IsAtATerminal: true) };
        var asked = await Lab.RunAsync(Command.Split(' '), terminal);
        Assert.True(asked.Succeeded, asked.Output);
        AssertSetUpOnce();
    }

    [Fact]
    public async Task BucketName_OfTwoAccounts_DiffersAndIsNeverAnotherOwners()
    {
        await OpenAccountAsync();
        var profile = File.ReadAllText(Lab.PathOf(Staging));
        await Lab.MustAsync(Confirmed);
        Account.Buckets[0] = Account.Buckets[0] with { Owner = "999999999999" };

        Assert.Matches("not in account 000000000000(?s).*delete stateBackend \\(line \\d+\\) from", await RefusedAsync(Confirmed));
        Lab.Copy.Write(Staging, profile);
        await Lab.MustAsync(Confirmed);

        AssertSetUpOnce();
        Assert.Equal(2, Account.Buckets.DistinctBy(bucket => bucket.Name).Count());
    }

    [Fact]
    public async Task Values_OfTheProfilesOwnFile_StayUnlessTheyAreEmpty()
    {
        await OpenAccountAsync();
        WriteStaging("""
            "DeployAccount": null, "DeployRegion": "", "RepositoryName": "ours/search", // Ours.
            "InfraOptions": { "stateBackend": "", "gitHubEnvironment": "live", "createGitHubProvider": true, "tags": { "Cost": "4711" },
              "permissionsBoundary": "arn:aws:iam::000000000000:policy/team" }
            """);
        AddProvider();

        await Lab.MustAsync(Confirmed);

        AssertSetUpOnce();
        Assert.Equal(("live", "true"), (Option("gitHubEnvironment"), Option("createGitHubProvider")));
        Assert.Contains("\"eu-central-1\", \"RepositoryName\": \"ours/search\", // Ours.", File.ReadAllText(Lab.PathOf(Staging)));
        Assert.Equal(("4711", "4711"), (Account.Buckets[0].Tags["Cost"], Account.Keys[0].Tags["Cost"]));
    }

    [Fact]
    public async Task Bucket_WithTagsInUsEast1_IsCreatedWithoutALocation()
    {
        Lab.Set("DeployRegion", "us-east-1");
        await OpenAccountAsync();
        WriteStaging(""" "InfraOptions": { "tags": { "Cost": "4711" } }""");

        await Lab.MustAsync("Bootstrap --profile staging --confirm quorum-staging");

        Assert.Equal(("us-east-1", "4711"), (Account.Buckets[0].Region, Account.Buckets[0].Tags["Cost"]));
    }

    [Fact]
    public async Task Profile_ThatInheritsTheLocalAccountBesideAProvider_GetsTheAccountAndUsesTheProvider()
    {
        await OpenAccountAsync();
        WriteStaging("\"RepositoryName\": \"\"");
        AddProvider();

        await Lab.MustAsync(Confirmed);

        Assert.False((bool)Read(Staging)["InfraOptions"]!["createGitHubProvider"]!);
        Assert.Equal("quorum-staging/elasticsearch", $"{Read(Staging)["RepositoryName"]}");
    }

    [Fact]
    public async Task BucketAndKey_ThatAnotherProfileMadeByHand_AreReusedAsTheyAre()
    {
        await OpenAccountAsync();
        Account.Buckets.Add(new("ours", "eu-central-1", []));
        Account.Keys.Add(new("our-key", "", [], default));
        Lab.Set("DeployAccount", "000000000000", Prod);
        Lab.Set("InfraOptions", "stateBackend=s3://ours/a/b?region=eu-central-1;secretsProvider=awskms://our-key", Prod);

        await Lab.MustAsync(Confirmed);

        Assert.Equal("s3://ours/quorum-staging?region=eu-central-1", Option("stateBackend"));
        Assert.Equal("awskms://our-key", Option("secretsProvider"));
        Assert.Null(Assert.Single(Account.Buckets).Policy);
        Assert.Single(Account.Keys);
    }

    [Theory]
    [InlineData("awskms://alias/quorum-state?region=eu-west-1")]
    [InlineData("awskms:///arn:aws:kms:eu-west-1:000000000000:key/1234")]
    [InlineData("awskms:///arn:aws:kms:eu-central-1:999999999999:key/1234")]
    public async Task State_InALostRegionOrAccount_IsNotContactedAndItsLinesAreNamed(string key)
    {
        await OpenAccountAsync();
        WriteStaging($$"""
            "DeployRegion": "eu-central-1", "InfraOptions": {
              "stateBackend": "s3://old/search?region=eu-west-1",
              "secretsProvider": "{{key}}"
            }
            """);
        Lab.Conditions.UnavailableServices.UnionWith(["s3", "kms"]);

        var refusal = await RefusedAsync(Confirmed);
        Assert.Contains("which is in eu-west-1 and not in eu-central-1", refusal);
        Assert.Contains($"delete stateBackend (line 3) and secretsProvider (line 4) from {Staging}", refusal);

        Lab.Conditions.UnavailableServices.Clear();
        File.WriteAllLines(Lab.PathOf(Staging), File.ReadAllLines(Lab.PathOf(Staging)).Where((_, index) => index is not (2 or 3)));
        await Lab.MustAsync(Confirmed);
        AssertSetUpOnce();
    }

    [Theory]
    [InlineData("Disabled", "aws kms enable-key")]
    [InlineData("PendingDeletion", "aws kms cancel-key-deletion")]
    public async Task Key_ThatCannotBeUsed_IsRefusedBeforeAnyChange(string state, string advice)
    {
        await OpenAccountAsync();
        Account.Keys.Add(new("old", "", [], default) { State = state });
        Account.Aliases["alias/quorum-state"] = "old";

        Assert.Contains(advice, await RefusedAsync(Confirmed));
    }

    [Theory]
    [InlineData("\"DeployAccount\": \"111111111111\"", "", "the credentials belong to account 000000000000")]
    [InlineData("\"DeployRegion\": \"eu-west-1\"", "", "DeployRegion = eu-central-1: expected eu-west-1")]
    [InlineData("\"DeployAccount\": \"111111111111\"", " --deploy-account 000000000000", "expected 111111111111")]
    [InlineData("", " --cluster-name quorum-staging-2", "expected quorum-staging,")]
    public async Task Profile_ThatContradictsTheCommandOrTheCredentials_IsRefused(string members, string options, string expected)
    {
        await OpenAccountAsync();
        WriteStaging(members);

        Assert.Contains(expected, await RefusedAsync(Confirmed + options));
    }

    [Fact]
    public async Task Bootstrap_BesideAnotherTarget_IsRefused()
    {
        var refusal = await Assert.ThrowsAsync<InputException>(() => Lab.RunAsync("Bootstrap Deploy"));

        Assert.Contains("no other target", refusal.Message);
    }

    [Theory]
    [InlineData("git@github.com:octo-org/octo-repo.git", "true", 0, "octo-org@1234/octo-repo@5678")]
    [InlineData("https://me:token@github.com/octo-org/octo-repo", "true", 0, "octo-org@1234/octo-repo@5678")]
    [InlineData("https://github.com/octo-org/octo-repo", "false", 0, "")]
    [InlineData("https://github.com/octo-org/octo-repo", "true", 4, "")]
    [InlineData("https://notgithub.com/octo-org/octo-repo", "true", 0, "")]
    public async Task Repository_OnlyIfItIsOurOriginOnGitHub_GetsTheRole(string origin, string mayPush, int exitCode, string expected)
    {
        await OpenAccountAsync();
        ProcessRun.Must("git", "init", "--quiet", Lab.Root);
        ProcessRun.Must("git", "-C", Lab.Root, "remote", "add", "origin", origin);
        using var tools = new TemporaryFolder();
        using var gh = new StubProgram(tools.Path, "gh", Respond, preferScript: true);
        SetVariable("PATH", $"{tools.Path}{Path.PathSeparator}{Environment.GetEnvironmentVariable("PATH")}");

        var run = await Lab.MustAsync(Confirmed);

        Assert.Equal(expected, Option("gitHubRepository"));
        Assert.Equal(expected == "", run.Output.Contains("GitHub cannot deploy"));
        Assert.Equal(exitCode != 0, run.Output.Contains("gh: Bad credentials"));
        Assert.Equal(exitCode != 0, run.Output.Contains("gh auth login"));
        Assert.Equal(mayPush == "false", run.Output.Contains("may not push to octo-org/octo-repo"));

        void Respond(StubCall call)
        {
            Assert.Equal(["api", "repos/octo-org/octo-repo", "--hostname", "github.com"], call.Arguments);
            call.Print(Repository.Replace("true", mayPush));
            if (exitCode != 0) call.Fail(exitCode, "gh: Bad credentials");
        }
    }

    [Theory]
    [InlineData("git@github-work:octo-org/octo-repo.git", "is on github-work.*ssh alias.*octo-org@OWNER-ID/octo-repo@ID")]
    [InlineData("ssh://git@work:2222/octo-org/octo-repo", "is on work,.*gh api repos/octo-org/octo-repo ")]
    [InlineData("https://me:token@git.example.org/octo-org/octo-repo", "is on git.example.org.*Enterprise Server")]
    [InlineData("../elsewhere.git", "origin is no repository on github.com")]
    [InlineData(null, "has no remote origin")]
    public async Task Origin_ThatIsNotOnGitHubCom_IsNamedWithTheWayForward(string? origin, string expected)
    {
        await OpenAccountAsync();
        ProcessRun.Must("git", "init", "--quiet", Lab.Root);
        if (origin is not null) ProcessRun.Must("git", "-C", Lab.Root, "remote", "add", "origin", origin);

        var output = (await Lab.MustAsync(Confirmed)).Output;

        Assert.Matches($"(?s){expected}", output);
        Assert.DoesNotMatch("gh auth login|token", output);
    }

    [Fact]
    [NeedsProcess("a registry's port", Tier.EveryCommit)]
    public async Task BaseImage_IsPinnedOnlyWhereItHasNoPin()
    {
        await using var registry = new BaseRegistry();
        var (image, olderPin) = (registry.Arguments[^1], $"sha256:{new string('a', 64)}");
        var kibana = image.Replace("/elasticsearch:", "/kibana/kibana:");
        image = image.Replace("/elasticsearch:", "/elasticsearch/elasticsearch:");
        await Lab.MustAsync("LocalUp");
        UseCredentials();
        Lab.Copy.Write(BaseLockFile, $$"""{ "images": { "{{image}}": { "digest": "{{olderPin}}" } } }""");

        await Lab.MustAsync($"{Confirmed} --base-image {image} --kibana");

        var pins = Read(BaseLockFile)["images"]!;
        Assert.Equal((olderPin, BaseRegistry.Digest), ($"{pins[image]!["digest"]}", $"{pins[kibana]!["digest"]}"));
    }

    [Theory]
    [InlineData("stateBackend=s3://YOUR-STATE/OWNER/NAME?region=eu-central-1")]
    [InlineData("secretsProvider=awskms://KEY-ID?region=eu-central-1")]
    [InlineData("kmsKey=arn:aws:kms:eu-central-1:000000000000:key/KEY-ID")]
    public async Task Plan_WithAPlaceholderOfTheManual_IsRefused(string option)
    {
        var refusal = await Assert.ThrowsAsync<InputException>(() => Lab.RunAsync($"Plan --infra-options {option}"));

        Assert.Contains("placeholder", refusal.Message);
    }

    [Fact]
    [NeedsProcess("Pulumi's CLI", Tier.EveryCommit)]
    public async Task Plan_OfANewStackInThePlaceholdersFolder_IsRefused()
    {
        await Lab.MustAsync("LocalUp");
        using var aws = new Base.Stack.FakeAwsAccount(Lab);

        var run = await Lab.RunAsync("Plan --infra-options stateBackend=s3://state/OWNER/NAME");

        Assert.True(!run.Succeeded && run.Output.Contains("placeholder OWNER/NAME"), run.Output);
    }

    private void AddProvider()
    {
        var inputs = new JsonObject { ["url"] = "https://token.actions.githubusercontent.com" };
        var provider = new GraphResource(GraphRoles.ProviderType, "theirs", "urn:theirs", inputs, Custom: true, "theirs");
        World.Do(() => World.Get<ResourceStore>().Put(provider));
    }
}
