using Quorum.Alarms;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Smoke;
using static Quorum.Smoke.Finding;

namespace Quorum.Verification;

/// <summary>All checks in the order of the tree.</summary>
public static class VerifyChecks
{
    private const string Account = "account", Role = "task execution role", Slots = "slots", Network = "network", Cluster = "cluster";

    /// <summary>From August 2024. Older agents do not support task roles with host networking and IMDSv2 alone.</summary>
    private static readonly Version LeastAgent = new(1, 86);

    /// <summary>Service Quotas' code of "Running On-Demand Standard (A, C, D, H, I, M, R, T, Z) instances", counted in vCPU.</summary>
    private const string StandardInstances = "L-1216C47A";

    public static IReadOnlyList<VerifyCheck> All =>
    [
        new("account", Account,
            "Use credentials of the account in DeployAccount, or correct DeployAccount. At a desk AWS_PROFILE chooses them, and aws sts "
                + "get-caller-identity shows whose they are; a GitHub job has those of the role in its environment's variables",
            facts => facts.Caller.Judge(account => account == facts.AccountId
                ? Pass($"the credentials are of {account}")
                : Fail($"the credentials are of {account}, DeployAccount is {facts.AccountId}"))),
        new("not-root", Account,
            "In the AWS console, make a user of IAM Identity Center or IAM with the policy AdministratorAccess, and log in as that user",
            facts => facts.CallerArn switch
            {
                null => Skip("it is not known whose the credentials are"),
                var arn when arn.EndsWith(":root", StringComparison.Ordinal) =>
                    Fail("the credentials are those of the account's root user, which cannot assume the roles that a deployment uses"),
                var arn => Pass($"the caller is {arn}"),
            }),
        new("execution-role", Role,
            $"{Advice.ProvisionInfra} sets the role's trust policy; whoever runs Verify needs sts:AssumeRole on it",
            facts => facts.RoleSession.Judge(arn => Pass($"assumed as {arn}"))),
        new("image", Role,
            $"{Advice.To("BuildImage PushToEcr")}; for another processor set ImagePlatform (both in one: linux/amd64+linux/arm64)",
            facts => facts.Image.Judge(image => facts.Platform.Split('+').All(image.Platforms.Contains)
                ? Pass($"{image.Reference} exists for {facts.Platform}")
                : Fail($"{image.Reference} is for {string.Join(", ", image.Platforms)}, the slots run {facts.Platform}"))),
        new("secrets", Role,
            $"{Advice.ProvisionInfra} creates missing ones; for a denied one: the execution role's policy "
                + "names the parameters it may read",
            facts => facts.Secrets.Judge(secrets => Of(
                [.. secrets.Where(secret => !secret.Readable).Select(secret => $"{secret.Parameter} ({secret.Names}) does not exist")],
                $"{secrets.Count} parameters"))),
        new("kms-key", Role,
            $"The key must be enabled and its policy must let the execution role decrypt: infra option kmsKey, {Advice.ProvisionInfra}",
            facts => facts.KmsKeyArn is not { } key
                ? Skip("parameters are under the key that AWS manages")
                : facts.Secrets.Judge(secrets => secrets.Any(secret => secret is { Secure: true, Readable: true })
                    ? Pass($"a SecureString was decrypted under {key}")
                    : Skip("no SecureString is named yet"))),
        new("log-stream", Role,
            $"{Advice.ProvisionInfra} creates the log group again; a task that cannot create its stream does not start",
            facts => facts.LogStream.Judge(stream => Pass($"wrote to {stream}"))),
        new("slots-registered", Slots,
            "Read journalctl -u quorum-slot and /var/log/ecs/ecs-agent.log on the slot's instance (Session Manager), or terminate it: "
                + $"its group starts another. {Advice.ProvisionInfra} deregisters instances that are dead",
            facts => facts.ContainerInstances.Judge(instances => Of(
                [
                    .. facts.Slots.Select(slot => slot.Name).Except(instances.Select(instance => instance.Slot))
                        .Select(slot => $"no container instance has the attribute quorum.slot = {slot}"),
                    .. instances.CountBy(instance => instance.Slot).Where(slot => slot.Value > 1)
                        .Select(slot => $"{slot.Value} container instances say that they are {slot.Key}"),
                    .. instances.Where(instance => instance.Status != "ACTIVE").Select(instance => $"{instance.Slot} is {instance.Status}"),
                ],
                $"{facts.Slots.Count} of {facts.Slots.Count}, all ACTIVE"))),
        new("agents-connected", Slots,
            $"If the instance is dead, {Advice.ProvisionInfra} deregisters it. If it runs, run systemctl restart ecs on it (Session "
                + "Manager), then check its route to AWS (NAT, endpoints)",
            facts => facts.ContainerInstances.Judge(instances => Of(
                [
                    .. instances.Where(instance => !instance.AgentConnected)
                        .Select(instance => $"{instance.Slot} ({instance.InstanceId}) is not connected"),
                ],
                "all connected"))),
        new("agents-recent", Slots,
            "A newer ECS-optimised image brings a newer agent; replace the slots' instances one by one while the cluster is green",
            facts => facts.ContainerInstances.Judge(Agents)),
        new("capacity", Slots,
            "Something else runs on the instance, or the task grew: stop what does not belong there, or choose a larger SlotInstanceType",
            facts => facts.ContainerInstances.Judge(instances => facts.Slots.All(slot => slot.NeedsMemory == 0)
                ? Skip("no slot has a revision yet, so its needs are unknown")
                : Of(
                    [
                        .. from slot in facts.Slots
                           from instance in instances
                           where instance.Slot == slot.Name
                           where instance.FreeMemory < slot.NeedsMemory || instance.FreeCpu < slot.NeedsCpu
                           select $"{slot.Name} has {instance.FreeCpu} CPU units and {instance.FreeMemory} MiB free, its task needs "
                               + $"{slot.NeedsCpu} and {slot.NeedsMemory}",
                    ],
                    "each slot has room for its task"))),
        new("instance-profiles", Slots,
            $"{Advice.ProvisionInfra}, then replace the instance",
            facts => facts.Machines.Judge(machines => Of(
                [
                    .. Missing(facts, machines).Select(slot => $"{slot.Name} has no running instance"),
                    .. machines.Where(machine => machine.Profile.Length == 0)
                        .Select(machine => $"{machine.Slot} ({machine.InstanceId}) has no instance profile"),
                    .. from machine in machines
                       from slot in facts.Slots
                       where slot.Name == machine.Slot && slot.Zone != machine.Zone
                       select $"{machine.Slot} runs in {machine.Zone}, its slot is in {slot.Zone}",
                ],
                $"{machines.Count} instances with {string.Join(", ", machines.Select(machine => machine.Profile).Distinct())}"))),
        new("data-volumes", Slots,
            "A slot's data volume is found by its tag in the slot's zone: look for a second volume or a lost tag before you delete "
                + $"anything, then run {Advice.ProvisionInfra}",
            facts => facts.Volumes.Judge(volumes => Of(
                [.. facts.Slots.SelectMany(slot => WrongVolumes(slot, [.. volumes.Where(volume => volume.Slot == slot.Name)]))],
                $"{volumes.Count} volumes, encrypted, each in its slot's zone"))),
        new("subnets-routable", Network,
            $"{Advice.ProvisionInfra} creates the route and its NAT gateway again; without them the agent reaches neither ECS nor ECR",
            facts => facts.Routes.Judge(routes => Of(
                [
                    .. routes.Where(route => route.Target.Length == 0).Select(route => $"{route.SubnetId} has no route for 0.0.0.0/0"),
                    .. routes.Where(route => route.Target.Length > 0 && route.State != "active")
                        .Select(route => $"{route.SubnetId} goes out by {route.Target}, which is a {route.State}"),
                ],
                $"{routes.Count} subnets go out by {string.Join(", ", routes.Select(route => route.Target).Distinct())}"))),
        new("firewall", Network,
            "Close each rule as it says. Give an application the security group clients, or name its network in clientCidrs",
            facts => facts.ForeignRules.Judge(rules => Of(
                [.. rules.Dangers],
                rules.Harmless == 0
                    ? "the security groups let in only what the stack declares"
                    : $"others have added {Words.Count(rules.Harmless, "rule")}, none for the internet or the transport port"))),
        new("bastion", Network,
            "ClusterAccess = ssm and Connect need it: its Auto Scaling group replaces an instance that ended; terminate one that hangs",
            facts => facts.Bastion.Judge(bastion => (bastion.PingStatus, bastion.Needed) switch
            {
                ("Online", _) => Pass($"{bastion.InstanceId} is Online"),
                (_, true) => Fail($"{bastion.InstanceId} is {bastion.PingStatus} to Systems Manager"),
                _ => Skip($"{bastion.InstanceId} is {bastion.PingStatus}; ClusterAccess = direct does without it"),
            })),
        new("service-linked-role", Account,
            "aws iam create-service-linked-role --aws-service-name ecs.amazonaws.com",
            facts => facts.Slots.Count(slot => slot.NeedsMemory > 0) is > 0 and var running
                ? Pass($"ECS runs {running} services with it")
                : Skip("nothing runs yet; ECS creates it with the first service, and the deploy role may do that")),
        new("quotas", Account,
            "Request an increase in Service Quotas (EC2, Running On-Demand Standard instances, in vCPU)",
            facts => facts.Machines.Value is { } machines
                ? Quota(facts, [.. Missing(facts, machines)])
                : Skip("which instances run could not be read")),
        new("version-step", Cluster,
            $"Choose a version that the running one can be upgraded to ({Advice.Docs("upgrading")})",
            facts => facts.Upgrade.Judge(Pass)),
        new("snapshot-repository", Cluster,
            "POST /_snapshot/<repository>/_verify names the node that cannot reach it; on AWS the task role reads and writes the bucket "
                + $"({Advice.Docs("security")})",
            facts => facts.Repositories.Judge(repositories => repositories.Count == 0
                ? Skip("no snapshot repository is registered")
                : Pass($"every node reads and writes {string.Join(", ", repositories)}"))),
        new("backup-bucket", Cluster,
            $"Turn on the bucket's versioning, and add artifacts/{BackupCheck.BucketPolicyFile} to its policy ({Advice.Docs("backups")})",
            facts => facts.BackupBucket.Judge(Pass)),
        new("alarm-mails", Cluster,
            AlarmAudience.Remedy.ToString(),
            facts => facts.AlarmMails.Judge(mails => Of(mails.Problems, $"alarms go to {Words.List(mails.Reached)}"))),
    ];

    private static IEnumerable<VerifiedSlot> Missing(VerifyFacts facts, IReadOnlyList<MachineFact> machines) =>
        facts.Slots.Where(slot => machines.All(machine => machine.Slot != slot.Name));

    private static Finding Agents(IReadOnlyList<ContainerInstanceFact> instances)
    {
        var known = instances.Select(instance => Version.TryParse(instance.AgentVersion, out var version) ? version : null).ToList();
        var unknown = known.IndexOf(null);
        if (known.Count == 0 || unknown >= 0)
            return Skip($"{(unknown < 0 ? "no slot" : instances[unknown].Slot)} reports no agent version");
        return Of(
            [
                .. instances.Where((_, i) => known[i] < LeastAgent)
                    .Select(instance => $"{instance.Slot} has agent {instance.AgentVersion}, at least {LeastAgent} is expected"),
            ],
            $"the oldest is {known.Min()}");
    }

    private static IEnumerable<string> WrongVolumes(VerifiedSlot slot, List<VolumeFact> own)
    {
        if (own.Count != 1) yield return $"{slot.Name} has {own.Count} data volumes, expected 1";
        foreach (var volume in own)
        {
            if (volume.Zone != slot.Zone) yield return $"{volume.VolumeId} is in {volume.Zone}, its slot {slot.Name} in {slot.Zone}";
            if (!volume.Encrypted) yield return $"{volume.VolumeId} of {slot.Name} is not encrypted";
            if (volume.State is not ("in-use" or "available")) yield return $"{volume.VolumeId} of {slot.Name} is {volume.State}";
        }
    }

    // The quota itself is not read, because the deploy role has no rights in Service Quotas.
    private static Finding Quota(VerifyFacts facts, List<VerifiedSlot> missing)
    {
        if (missing.Count == 0) return Pass($"all {facts.Slots.Count} slots' instances run, so the next deployment needs no more");
        var cpus = missing.Sum(slot => InstanceTypes.Find(slot.InstanceType)?.VirtualCpus ?? 0);
        return Skip(
            $"{string.Join(", ", missing.Select(slot => slot.Name))} {(missing.Count == 1 ? "has" : "have")} no running instance; {cpus} "
                + "vCPU more are needed, to see the quota: aws service-quotas get-service-quota --service-code ec2 --quota-code "
                + StandardInstances);
    }
}
