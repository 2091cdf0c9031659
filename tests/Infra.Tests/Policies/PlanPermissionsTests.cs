namespace Infra.Tests.Policies;

/// <summary>Checks that the nightly role can run the Pulumi program, because a pull request's Plan uses that role.</summary>
public sealed class PlanPermissionsTests
{
    /// <summary>The AWS actions that the provider calls for each lookup, according to its source code.</summary>
    private static readonly Dictionary<string, string[]> ActionsByLookup = new()
    {
        ["getAvailabilityZones"] = ["ec2:DescribeAvailabilityZones"],
        ["getParameter"] = ["ssm:GetParameter"],
        ["getSubnet"] = ["ec2:DescribeSubnets"],
        ["getVpc"] = ["ec2:DescribeVpcs", "ec2:DescribeVpcAttribute", "ec2:DescribeRouteTables"],
        ["getVpcEndpoint"] = ["ec2:DescribeVpcEndpoints", "ec2:DescribePrefixLists"],
    };

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 5)]
    public async Task Lookups_OfTheProgram_AreAllowedToBothRoles(bool usesExistingVpc, int lookupKindCount)
    {
        var config = usesExistingVpc ? Configs.Given : Configs.Full;
        var account = new LookupRecordingAccount(config);
        await account.GraphAsync();
        var policies = await RolePolicies.ReadAsync(config);

        Assert.Equal(lookupKindCount, account.Lookups.DistinctBy(lookup => lookup.Token).Count());
        Assert.Empty(
            from role in (string[])["deploy", "nightly"]
            from lookup in account.Lookups
            from action in ActionsByLookup[lookup.Token!.Split(':')[^1]]
            let resource = lookup.Args.TryGetValue("name", out var name) ? $"arn:aws:ssm:{config.Region}::parameter{name}" : "*"
            where !policies.Allows(role, action, resource)
            select $"{role}: {action}");
    }

    [Fact]
    public async Task NightlyRole_SecureSettings_AreListedButNeverDecrypted()
    {
        var (config, policies) = (Configs.Full, await RolePolicies.Full);
        var key = (await config.GraphAsync()).Outputs.GetProperty("kmsKeyArn").GetString()!;
        string Parameter(string name) => config.Arn("ssm", $"parameter{config.ParameterPath}{name}");
        bool Decrypts(string name) => policies.Allows(
            "nightly", "kms:Decrypt", key,
            "kms:ViaService", $"ssm.{config.Region}.amazonaws.com", "kms:EncryptionContext:PARAMETER_ARN", Parameter(name));

        Assert.True(policies.Allows("nightly", "ssm:GetParametersByPath", Parameter("/keystore")));
        Assert.False(policies.Allows("nightly", "ssm:GetParametersByPath", Parameter("")));
        Assert.True(Decrypts("/users/quorum-smoke-a"));
        Assert.False(Decrypts("/keystore/s3.client.default.secret_key"));
    }
}
