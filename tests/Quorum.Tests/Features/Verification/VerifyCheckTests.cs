using Quorum.Base.Running;
using Quorum.Base.Stack.Company;
using Quorum.Features.Alarms;
using Quorum.Features.Verification;

namespace Quorum.Tests.Features.Verification;

/// <summary>Every fault fails exactly its own check, with its remedy. A deployment that can succeed fails none.</summary>
public sealed class VerifyCheckTests
{
    private sealed record Fault(string Name, string Fails, string Says, Func<VerifyFacts, VerifyFacts> With);

    private static readonly VerifyFacts Good = new()
    {
        Slots = [new("es-a1", "za", "m6i.large", 0, 7000), new("es-b1", "zb", "m6i.xlarge", 0, 7000)],
        AccountId = "000000000000",
        Platform = "linux/amd64",
        KmsKeyArn = "arn:aws:kms:r:0:key/1",
        Caller = "000000000000",
        CallerArn = "arn:aws:iam::000000000000:user/ada",
        RoleSession = "arn:aws:sts::0:assumed-role/execution/quorum-verify",
        Image = new ImageFact("r/es@sha256:1", ["linux/amd64", "linux/arm64"]),
        Secrets = Reading.List<SecretFact>(
            new("/q/ca-certificate", "CA of es-a1", true, false), new("/q/elastic-password", "PW of es-a1", true, true)),
        LogStream = "/quorum/q/quorum-verify",
        ContainerInstances = Reading.List<ContainerInstanceFact>(
            new("es-a1", "i-1", "ACTIVE", true, "1.99.0", 2048, 7500), new("es-b1", "i-2", "ACTIVE", true, "1.90.0", 2048, 7500)),
        Machines = Reading.List<MachineFact>(
            new("es-a1", "i-1", "za", "q-instance", "subnet-a"), new("es-b1", "i-2", "zb", "q-instance", "subnet-b")),
        Volumes = Reading.List<VolumeFact>(new("es-a1", "vol-1", "in-use", "za", true), new("es-b1", "vol-2", "in-use", "zb", true)),
        Routes = Reading.List<RouteFact>(new("subnet-a", "nat-1", "active"), new("subnet-b", "nat-2", "active")),
        ForeignRules = new ForeignRules([], 0),
        Bastion = new BastionFact("i-9", "Online", true),
        Upgrade = "8.16.6 → 8.17.2",
        Repositories = Reading.List("quorum"),
        AnonymousAccess = AnonymousAccess.Judge(["none", "monitor", "read_ilm", "read", "view_index_metadata", "cluster:monitor/health"]),
        PublicAccessBlock = "q-snapshots blocks public access",
        BackupBucket = "acme-backups keeps the versions of deleted files",
        AlarmMails = new AlarmRecipients(["Ann@example.org"], [new("ann@example.org", true), new("gone@example.org", false)]),
    };

    private static readonly Fault[] Faults =
    [
        new(
            "credentials of another account",
            "account",
            "999999999999, but DeployAccount is 000000000000",
            f => f with { Caller = "999999999999" }),
        new(
            "expired credentials",
            "account",
            "expired",
            f => f with { Caller = new Failed("ExpiredTokenException: The token is expired") }),
        new("a mail that nobody opened", "alarm-mails", "ann@example.org has not confirmed",
            f => f with { AlarmMails = new AlarmRecipients(["ann@example.org"], [new("ann@example.org", false)]) }),
        new("somebody who unsubscribed", "alarm-mails", "ann@example.org is not subscribed",
            f => f with { AlarmMails = new AlarmRecipients(["ann@example.org"], [new("bob@example.org", true)]) }),
        new("an anonymous role that may add documents", "anonymous-access", "has the privileges create_doc",
            f => f with { AnonymousAccess = AnonymousAccess.Judge(["read", "create_doc"]) }),
        new("an anonymous role with an action that writes", "anonymous-access", "indices:data/write/bulk, indices:data/*",
            f => f with { AnonymousAccess = AnonymousAccess.Judge(["indices:data/read/*", "indices:data/write/bulk", "indices:data/*"]) }),
        new("a snapshot bucket whose block was lifted", "private-bucket", "does not block",
            f => f with { PublicAccessBlock = new Failed("q-snapshots does not block all public access") }),
        new("a backup bucket without versions", "backup-bucket", "versioning is off",
            f => f with { BackupBucket = new Failed("versioning is off in acme-backups") }),
        new("the root user", "not-root", "root user", f => f with { CallerArn = "arn:aws:iam::000000000000:root" }),
        new("a role that trusts somebody else", "execution-role", "sts:AssumeRole", f => f with
        {
            RoleSession = new Failed("AccessDenied: not authorized to perform: sts:AssumeRole"),
            Image = new Skipped("no role"),
            Secrets = new Skipped("no role"),
            LogStream = new Skipped("no role"),
        }),
        new("an image that is gone", "image", "not in ECR", f => f with { Image = new Failed("r/es@sha256:1 is not in ECR") }),
        new("an image for another processor", "image", "is for linux/arm64, but the slots run linux/amd64",
            f => f with { Image = new ImageFact("r/es@sha256:1", ["linux/arm64"]) }),
        new("a missing parameter", "secrets", "/q/key (QUORUM_KEY of es-a1) does not exist",
            f => f with { Secrets = Reading.List([.. f.Secrets.Value!, new SecretFact("/q/key", "QUORUM_KEY of es-a1", false, false)]) }),
        new("a denied parameter", "secrets", "ssm:GetParameters",
            f => f with { Secrets = new Failed("AccessDeniedException: ssm:GetParameters"), KmsKeyArn = null }),
        new(
            "a log group that is gone",
            "log-stream",
            "does not exist",
            f => f with { LogStream = new Failed("The log group does not exist.") }),
        new("a slot that is not registered", "slots-registered", "quorum.slot = es-b1",
            f => f with { ContainerInstances = Reading.List(f.ContainerInstances.Value![0]) }),
        new("two instances of one slot", "slots-registered", "2 container instances are registered as slot es-a1",
            f => f with { ContainerInstances = Twice(f.ContainerInstances) }),
        new("an instance that drains", "slots-registered", "es-a1 is DRAINING", f => Instance(f, i => i with { Status = "DRAINING" })),
        new(
            "an agent that is not connected",
            "agents-connected",
            "es-a1 (i-1) is not connected",
            f => Instance(f, i => i with { AgentConnected = false })),
        new("an old agent", "agents-recent", "es-a1 has agent 1.51.0", f => Instance(f, i => i with { AgentVersion = "1.51.0" })),
        new("no room for the task", "capacity", "es-a1 has 2048 CPU units and 6000 MiB free, but its task needs 0 CPU units and 7000 MiB",
            f => Instance(f, i => i with { FreeMemory = 6000 })),
        new(
            "an instance without a profile",
            "instance-profiles",
            "es-a1 (i-1) has no instance profile",
            f => Machine(f, m => m with { Profile = "" })),
        new(
            "an instance in another zone",
            "instance-profiles",
            "es-a1 runs in zx, but should be in za",
            f => Machine(f, m => m with { Zone = "zx" })),
        new("a slot without an instance", "instance-profiles", "es-a1 has no running instance",
            f => f with { Machines = Reading.List(f.Machines.Value![1]) }),
        new("two volumes of one slot", "data-volumes", "es-a1 has 2 data volumes", f => f with { Volumes = Twice(f.Volumes) }),
        new(
            "a volume that is gone",
            "data-volumes",
            "es-a1 has 0 data volumes",
            f => f with { Volumes = Reading.List(f.Volumes.Value![1]) }),
        new("a volume in another zone", "data-volumes", "vol-1 is in zx", f => Volume(f, v => v with { Zone = "zx" })),
        new(
            "a volume that is not encrypted",
            "data-volumes",
            "vol-1 of es-a1 is not encrypted",
            f => Volume(f, v => v with { Encrypted = false })),
        new("a volume in error", "data-volumes", "vol-1 of es-a1 is error", f => Volume(f, v => v with { State = "error" })),
        new("a subnet without a way out", "subnets-routable", "subnet-a has no route",
            f => f with { Routes = Reading.List(new RouteFact("subnet-a", "", "")) }),
        new("a port that somebody opened", "firewall", "lets 0.0.0.0/0 in",
            f => f with { ForeignRules = new ForeignRules(["sg-slots lets 0.0.0.0/0 in"], 0) }),
        new("a NAT gateway that is gone", "subnets-routable", "nat-1 is in state blackhole",
            f => f with { Routes = Reading.List(new RouteFact("subnet-a", "nat-1", "blackhole")) }),
        new(
            "a bastion that lost its connection",
            "bastion",
            "i-9 is ConnectionLost",
            f => f with { Bastion = new BastionFact("i-9", "ConnectionLost", true) }),
        new(
            "a step of versions that is refused",
            "version-step",
            "9.0.0 refused",
            f => f with { Upgrade = new Failed("Upgrade to 9.0.0 refused") }),
        new(
            "a repository that a node cannot reach",
            "snapshot-repository",
            "es-a1",
            f => f with { Repositories = new Failed("[es-a1] cannot write") }),
    ];

    private static Reading<IReadOnlyList<T>> Twice<T>(Reading<IReadOnlyList<T>> facts) => Reading.List([.. facts.Value!, facts.Value![0]]);

    private static Reading<IReadOnlyList<T>> First<T>(Reading<IReadOnlyList<T>> facts, Func<T, T> change) =>
        Reading.List([change(facts.Value![0]), .. facts.Value.Skip(1)]);

    private static VerifyFacts Instance(VerifyFacts facts, Func<ContainerInstanceFact, ContainerInstanceFact> change) =>
        facts with { ContainerInstances = First(facts.ContainerInstances, change) };

    private static VerifyFacts Machine(VerifyFacts facts, Func<MachineFact, MachineFact> change) =>
        facts with { Machines = First(facts.Machines, change) };

    private static VerifyFacts Volume(VerifyFacts facts, Func<VolumeFact, VolumeFact> change) =>
        facts with { Volumes = First(facts.Volumes, change) };

    private static VerifyResult Judge(VerifyFacts facts) =>
        VerifyResult.Of(facts, VerifyChecks.All, default, default);

    private static VerifiedCheck Judge(string name, VerifyFacts facts) => Judge(facts).Checks.Single(check => check.Name == name);

    public static TheoryData<string> FaultNames => [.. Faults.Select(fault => fault.Name)];

    [Theory]
    [MemberData(nameof(FaultNames))]
    public void Fault_FailsExactlyItsCheckWithItsRemedy(string name)
    {
        var fault = Faults.Single(each => each.Name == name);
        var failed = Assert.Single(Judge(fault.With(Good)).Checks, check => check.Verdict == Verdict.Fail);
        Assert.Equal(fault.Fails, failed.Name);
        Assert.Contains(fault.Says, failed.Evidence);
        Assert.NotEmpty(failed.Remedy);
    }

    [Fact]
    public void Nothing_Wrong_NothingFails() =>
        Assert.All(Judge(Good).Checks, check => Assert.Equal((Verdict.Pass, ""), (check.Verdict, check.Remedy)));

    // The last two only say where to look: what they are about can be read by no role of a deployment.
    [Fact]
    public void Checks_EachHasAFaultOfItsOwn() => Assert.Equal(
        ["kms-key", "service-linked-role", "quotas"],
        VerifyChecks.All.Select(check => check.Name).Except(Faults.Select(fault => fault.Fails)));

    [Fact]
    public void Bastion_NotNeededAndGone_IsSkipped() =>
        Assert.Equal(Verdict.Skip, Judge("bastion", Good with { Bastion = new BastionFact("i-9", "ConnectionLost", false) }).Verdict);

    [Fact]
    public void Quota_AnInstanceIsMissing_SaysHowManyAndWhereTheQuotaStands()
    {
        var quota = Judge("quotas", Good with { Machines = Reading.List(Good.Machines.Value![0]) });
        Assert.StartsWith("es-b1 has no running instance; 4 more vCPUs are needed", quota.Evidence);
        Assert.Contains("--quota-code L-1216C47A", quota.Evidence);
        Assert.Contains("6 more vCPUs", Judge("quotas", Good with { Machines = Reading.List<MachineFact>() }).Evidence);
        Assert.Equal(Verdict.Skip, Judge("quotas", Good with { Machines = new Failed("denied") }).Verdict);
    }
}
