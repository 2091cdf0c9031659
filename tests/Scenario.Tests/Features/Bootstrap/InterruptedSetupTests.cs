using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.Bootstrap;

public sealed class InterruptedSetupTests : BootstrapScenario
{
    private const int WriteCount = 5;

    [Fact]
    public async Task Bootstrap_KilledBeforeOrAfterEachWrite_IsFinishedByARerun()
    {
        var reset = await OpenWithResetAsync();
        var whole = new Runner();
        await whole.RunAsync(() => Lab.MustAsync(Confirmed));
        Assert.Equal(WriteCount, whole.Writes.Count);

        for (var point = 0; point < WriteCount * 2; point++)
        {
            reset();
            var killed = new Runner(diesAtWrite: point / 2, lastWriteArrives: int.IsOddInteger(point));
            await killed.RunAsync(() => Lab.RunAsync(Confirmed));
            Assert.True(killed.IsDead);
            Assert.Equal("", Option("stateBackend"));

            await Lab.MustAsync(Confirmed);
            AssertSetUpOnce();
        }
    }

    [Fact]
    public async Task Bootstrap_DeniedEachOfItsCalls_NamesThePermissionAndIsFinishedByARerun()
    {
        var reset = await OpenWithResetAsync();
        var needed = await PermissionsOfAsync(async () =>
        {
            await new Runner(diesAtWrite: 0, lastWriteArrives: true).RunAsync(() => Lab.RunAsync(Confirmed));
            await Lab.MustAsync(Confirmed);
        });
        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {needed.Count} permissions: {string.Join(", ", needed)}");
        Assert.Superset(new HashSet<string> { "s3:CreateBucket", "s3:GetBucketPolicy", "kms:CreateAlias", "ssm:GetParameter" }, needed);

        // Bootstrap works without the quota of vCPUs.
        foreach (var permission in needed.Except(["servicequotas:GetServiceQuota", "ec2:DescribeInstances"]))
        {
            reset();

            // A bucket's settings are read only if the bucket is already there.
            if (permission.StartsWith("s3:Get", StringComparison.Ordinal))
                await new Runner(diesAtWrite: 0, lastWriteArrives: true).RunAsync(() => Lab.RunAsync(Confirmed));
            DeniedActions.Add(permission);
            var denied = await Lab.RunAsync(Confirmed);
            Assert.False(denied.Succeeded, permission);

            // Only the remedy counts, because S3 often says no more than "Access Denied".
            Assert.Matches($@"permissions \([^)]*({permission}|{permission[..8]}\w*\*)", denied.Output);

            DeniedActions.Clear();
            await Lab.MustAsync(Confirmed);
            AssertSetUpOnce();
        }
    }

    [Fact]
    public async Task Bootstrap_ThatLosesTheResponseToEachCall_CreatesNothingTwice()
    {
        var reset = await OpenWithResetAsync();
        for (var (lost, calls) = (0, 1); lost < calls; lost++)
        {
            reset();
            calls = 0;
            Lab.Conditions.LosesResponse = _ => calls++ == lost;
            if (!(await Lab.RunAsync(Confirmed)).Succeeded) await Lab.MustAsync(Confirmed);

            AssertSetUpOnce();
        }
    }

    [Fact]
    public async Task Key_ThatKmsDoesNotFindAtOnce_IsWaitedFor()
    {
        await OpenAccountAsync();
        Account.KeyDelay = TimeSpan.FromSeconds(30);

        await Lab.MustAsync(Confirmed);

        AssertSetUpOnce();
    }

    [Fact]
    public async Task Policy_ThatTheCompanyHasExtended_StaysWhenASecondProfileUsesTheBucket()
    {
        await OpenAccountAsync();
        await new Runner(diesAtWrite: 0, lastWriteArrives: true).RunAsync(() => Lab.RunAsync(Confirmed));
        Account.Buckets[0].Policy = """{ "ours": "aws:SecureTransport" }""";

        await Lab.MustAsync(Confirmed);

        AssertSetUpOnce();
        Assert.Contains("ours", Account.Buckets[0].Policy);
    }

    /// <returns>An action that empties the account and restores the profile.</returns>
    private async Task<Action> OpenWithResetAsync()
    {
        await OpenAccountAsync();
        var profile = File.ReadAllText(Lab.PathOf(Staging));
        return () =>
        {
            Lab.Copy.Write(Staging, profile);
            Account.Buckets.Clear();
            Account.Keys.Clear();
            Account.Aliases.Clear();
        };
    }

    private async Task<HashSet<string>> PermissionsOfAsync(Func<Task> work)
    {
        using var http = new Quorum.Base.Clients.Aws.LocalAccessKey(Lab.Copy.KeyFile).Client();
        var record = $"http://127.0.0.1:{World.Port}/_quorum/calls";
        (await http.DeleteAsync(record)).EnsureSuccessStatusCode();
        await work();
        var calls = System.Text.Json.Nodes.JsonNode.Parse(await http.GetStringAsync(record))!["calls"]!.AsArray();

        // No policy can deny GetCallerIdentity.
        return [.. calls.Select(call => $"{call!["action"]}").Except(["sts:GetCallerIdentity"])];
    }
}
