using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Features.Alarms;
using Quorum.Foundation;
using Quorum.Infra.Config;
using static Quorum.Base.Running.Finding;

namespace Quorum.Features.Verification;

/// <summary>All checks in the order of the tree.</summary>
internal static class VerifyChecks
{
    private const string Account = "account", Role = "task execution role", Slots = "slots", Network = "network", Cluster = "cluster";

    /// <summary>From August 2024. Older agents do not support task roles with host networking and IMDSv2 alone.</summary>
    private static readonly Version LeastAgent = new(1, 86);

    public static IReadOnlyList<VerifyCheck> All =>
    [
        new("account", Account,
            "Use credentials of the account in DeployAccount, or correct DeployAccount. On a workstation, AWS_PROFILE selects the "
                + "credentials, and `aws sts get-caller-identity` shows their account. A GitHub job uses the role that is set in the "
                + "variables of its GitHub environment",
            facts => facts.Caller.Judge(account => account == facts.AccountId
                ? Pass($"the credentials belong to account {account}")
                : Fail($"the credentials belong to account {account}, but DeployAccount is {facts.AccountId}"))),
        new("not-root", Account,
            "In the AWS console, create an IAM Identity Center or IAM user with the policy AdministratorAccess, and log in as that user",
            facts => facts.CallerArn switch
            {
                null => Skip("the caller's identity is unknown"),
                var arn when arn.EndsWith(":root", StringComparison.Ordinal) =>
                    Fail("the credentials belong to the account's root user, which cannot assume the roles that a deployment uses"),
                var arn => Pass($"the caller is {arn}"),
            }),
        new("execution-role", Role,
            $"Quorum assumes the ECS task execution role to test its permissions. "
                + $"Check that your own IAM policy allows sts:AssumeRole on that role. If it does, restore the role's trust policy: "
                + $"{Advice.ProvisionInfra}",
            facts => facts.RoleSession.Judge(arn => Pass($"assumed as {arn}"))),
        new("image", Role,
            "Check that ImagePlatform matches the slots' architecture (linux/amd64+linux/arm64 builds both). "
                + $"To build and push the image, run {Advice.To("BuildImage PushToEcr")}",
            facts => facts.Image.Judge(image => facts.Platform.Split('+').All(image.Platforms.Contains)
                ? Pass($"{image.Reference} exists for {facts.Platform}")
                : Fail($"{image.Reference} is for {string.Join(", ", image.Platforms)}, but the slots run {facts.Platform}"))),
        new("secrets", Role,
            $"If an SSM parameter that Quorum created is missing, run {Advice.ProvisionInfra}; if access is denied, "
                + $"check that the execution role's policy lists the parameter",
            facts => facts.Secrets.Judge(secrets => Of(
                [.. secrets.Where(secret => !secret.Readable).Select(secret => $"{secret.Parameter} ({secret.Names}) does not exist")],
                $"{secrets.Count} parameters"))),
        new("kms-key", Role,
            "The key must be enabled and its policy must let the execution role decrypt. "
                + $"Check \"kmsKey\" in InfraOptions, then run {Advice.ProvisionInfra}",
            facts => facts.KmsKeyArn is not { } key
                ? Skip("the parameters are encrypted with the AWS managed key")
                : facts.Secrets.Judge(secrets => secrets.Any(secret => secret is { Secure: true, Readable: true })
                    ? Pass($"a SecureString was decrypted with {key}")
                    : Skip("no task definition refers to a SecureString yet"))),
        new("log-stream", Role,
            $"A task that cannot create its log stream does not start. To recreate the log group, run {Advice.ProvisionInfra}",
            facts => facts.LogStream.Judge(stream => Pass($"wrote to {stream}"))),
        new("slots-registered", Slots,
            "If a slot is not registered, read journalctl -u quorum-slot and /var/log/ecs/ecs-agent.log on its instance "
                + "(Session Manager), or replace the instance with the RefreshInstances target and --slot-to-refresh. "
                + $"If a slot is registered twice, ECS probably still lists its previous instance. To deregister terminated instances, "
                + $"run {Advice.ProvisionInfra}",
            facts => facts.ContainerInstances.Judge(instances => Of(
                [
                    .. facts.Slots.Select(slot => slot.Name).Except(instances.Select(instance => instance.Slot))
                        .Select(slot => $"no container instance has the attribute quorum.slot = {slot}"),
                    .. instances.CountBy(instance => instance.Slot).Where(slot => slot.Value > 1)
                        .Select(slot => $"{slot.Value} container instances are registered as slot {slot.Key}"),
                    .. instances.Where(instance => instance.Status != "ACTIVE").Select(instance => $"{instance.Slot} is {instance.Status}"),
                ],
                $"{facts.Slots.Count} of {facts.Slots.Count}, all ACTIVE"))),
        new("agents-connected", Slots,
            $"If the instance is dead, deregister it with {Advice.ProvisionInfra}; if it is running, run `systemctl restart ecs` on it "
                + "(Session Manager), then check its route to AWS (NAT, endpoints)",
            facts => facts.ContainerInstances.Judge(instances => Of(
                [
                    .. instances.Where(instance => !instance.AgentConnected)
                        .Select(instance => $"{instance.Slot} ({instance.InstanceId}) is not connected"),
                ],
                "all connected"))),
        new("agents-recent", Slots,
            "A newer ECS-optimised AMI includes a newer agent. Deploy a newer AMI. "
                + $"To replace the instances in a rolling restart, run {Advice.RefreshInstances}",
            facts => facts.ContainerInstances.Judge(Agents)),
        new("capacity", Slots,
            "Another task is using the instance, or the slot's task has grown. Stop the other task, or choose a larger SlotInstanceType",
            facts => facts.ContainerInstances.Judge(instances => facts.Slots.All(slot => slot.NeedsMemory == 0)
                ? Skip("no slot has a task definition yet, so the required CPU and memory are unknown")
                : Of(
                    [
                        .. from slot in facts.Slots
                           from instance in instances
                           where instance.Slot == slot.Name
                           where instance.FreeMemory < slot.NeedsMemory || instance.FreeCpu < slot.NeedsCpu
                           select $"{slot.Name} has {instance.FreeCpu} CPU units and {instance.FreeMemory} MiB free, but its task needs "
                               + $"{slot.NeedsCpu} CPU units and {slot.NeedsMemory} MiB",
                    ],
                    "each slot has room for its task"))),
        new("instance-profiles", Slots,
            $"Run {Advice.ProvisionInfra}, then replace the instance of each listed slot "
                + $"with the RefreshInstances target and --slot-to-refresh",
            facts => facts.Machines.Judge(machines => Of(
                [
                    .. Missing(facts, machines).Select(slot => $"{slot.Name} has no running instance"),
                    .. machines.Where(machine => machine.Profile.Length == 0)
                        .Select(machine => $"{machine.Slot} ({machine.InstanceId}) has no instance profile"),
                    .. from machine in machines
                       from slot in facts.Slots
                       where slot.Name == machine.Slot && slot.Zone != machine.Zone
                       select $"{machine.Slot} runs in {machine.Zone}, but should be in {slot.Zone}",
                ],
                $"{machines.Count} instances with {string.Join(", ", machines.Select(machine => machine.Profile).Distinct())}"))),
        new("data-volumes", Slots,
            "Each slot needs exactly one volume, which must be encrypted, be in the slot's zone and have the slot's quorum:slot tag. "
                + $"Check for a duplicate volume or a missing tag before you delete anything, then run {Advice.ProvisionInfra}",
            facts => facts.Volumes.Judge(volumes => Of(
                [.. facts.Slots.SelectMany(slot => WrongVolumes(slot, [.. volumes.Where(volume => volume.Slot == slot.Name)]))],
                $"{volumes.Count} volumes, encrypted, each in its slot's zone"))),
        new("subnets-routable", Network,
            $"The ECS agent needs a route and a NAT gateway to reach ECS and ECR. To recreate them, run {Advice.ProvisionInfra}",
            facts => facts.Routes.Judge(routes => Of(
                [
                    .. routes.Where(route => route.Target.Length == 0).Select(route => $"{route.SubnetId} has no route for 0.0.0.0/0"),
                    .. routes.Where(route => route.Target.Length > 0 && route.State != "active")
                        .Select(route => $"the default route of {route.SubnetId} through {route.Target} is in state {route.State}"),
                ],
                $"{routes.Count} subnets route through {string.Join(", ", routes.Select(route => route.Target).Distinct())}"))),
        new("firewall", Network,
            "Remove each listed rule as described. To give an application access, attach the security group \"clients\" to it, "
                + "or add its network to \"clientCidrs\" in InfraOptions",
            facts => facts.ForeignRules.Judge(rules => Of(
                [.. rules.Dangers],
                rules.HarmlessCount == 0
                    ? "the security groups allow only the inbound traffic that the stack declares"
                    : $"others have added {Words.Count(rules.HarmlessCount, "rule")} to the security groups, "
                        + "but no added rule is open to the internet or on the transport port"))),
        new("bastion", Network,
            "Find the bastion's Auto Scaling group in the EC2 console. If the group has no instance, its activity history says why. "
                + "If the group's instance is offline in Systems Manager, terminate that instance, and Auto Scaling will replace it",
            facts => facts.Bastion.Judge(bastion => (bastion.PingStatus, bastion.Needed) switch
            {
                ("Online", _) => Pass($"{bastion.InstanceId} is Online"),
                (_, true) => Fail($"{bastion.InstanceId} is {bastion.PingStatus} in Systems Manager"),
                _ => Skip($"{bastion.InstanceId} is {bastion.PingStatus}; ClusterAccess = direct needs no bastion"),
            })),
        new("service-linked-role", Account,
            "To create the service-linked role of ECS, run "
                + ShellCommand.Of("aws iam create-service-linked-role --aws-service-name ecs.amazonaws.com"),
            facts => facts.Slots.Count(slot => slot.NeedsMemory > 0) is > 0 and var running
                ? Pass($"the service-linked role of ECS exists, since ECS already runs {running} services")
                : Skip("no service runs yet; ECS creates this role with the first service, and the deploy role allows that")),
        new("quotas", Account,
            "Request an increase in Service Quotas (EC2, Running On-Demand Standard instances, in vCPU)",
            facts => facts.Machines.Value is { } machines
                ? Quota(facts, [.. Missing(facts, machines)])
                : Skip("the running instances could not be listed")),
        new("version-step", Cluster,
            $"Choose a version that the running version can be upgraded to ({Advice.Docs("upgrading")})",
            facts => facts.Upgrade.Judge(Pass)),
        new("anonymous-access", Cluster,
            "Give each client a login. Then delete xpack.security.authc.anonymous.roles from elasticsearch.yml or the Dockerfile, "
                + $"and run {Advice.Deploy}",
            facts => facts.AnonymousAccess.Judge(Pass)),
        new("snapshot-repository", Cluster,
            "Every node must be able to reach the repository. On AWS, check that the task role has "
                + $"read and write access to the bucket ({Advice.Docs("security")})",
            facts => facts.Repositories.Judge(repositories => repositories.Count == 0
                ? Skip("no snapshot repository is registered")
                : Pass($"every node reads and writes {string.Join(", ", repositories)}"))),
        new("private-bucket", Cluster,
            "Have an administrator turn on \"Block all public access\" under the bucket's permissions in the S3 console",
            facts => facts.PublicAccessBlock.Judge(Pass)),
        new("backup-bucket", Cluster,
            $"If versioning is off, turn it on. If access is denied, have the bucket's owner add the statements in "
                + $"artifacts/{BackupCheck.BucketPolicyFile} to the bucket policy ({Advice.Docs("backups")})",
            facts => facts.BackupBucket.Judge(Pass)),
        new("alarm-mails", Cluster,
            AlarmRecipients.Remedy.ToString(),
            facts => facts.AlarmMails.Judge(mails => Of(mails.Problems, $"alarms go to {Words.List(mails.ConfirmedRecipients)}"))),
    ];

    private static IEnumerable<VerifiedSlot> Missing(VerifyFacts facts, IReadOnlyList<MachineFact> machines) =>
        facts.Slots.Where(slot => machines.All(machine => machine.Slot != slot.Name));

    private static Finding Agents(IReadOnlyList<ContainerInstanceFact> instances)
    {
        var known = instances.Select(instance => Version.TryParse(instance.AgentVersion, out var version) ? version : null).ToList();
        var unknown = known.IndexOf(null);
        if (known.Count == 0 || unknown >= 0)
            return Skip(unknown < 0 ? "no slot reports an agent version" : $"{instances[unknown].Slot} reports no agent version");
        return Of(
            [
                .. instances.Where((_, i) => known[i] < LeastAgent)
                    .Select(instance => $"{instance.Slot} has agent {instance.AgentVersion}, but needs at least {LeastAgent}"),
            ],
            $"the oldest agent is version {known.Min()}");
    }

    private static IEnumerable<string> WrongVolumes(VerifiedSlot slot, List<VolumeFact> own)
    {
        if (own.Count != 1) yield return $"{slot.Name} has {own.Count} data volumes, expected 1";
        foreach (var volume in own)
        {
            if (volume.Zone != slot.Zone) yield return $"{volume.VolumeId} is in {volume.Zone}, but its slot {slot.Name} is in {slot.Zone}";
            if (!volume.Encrypted) yield return $"{volume.VolumeId} of {slot.Name} is not encrypted";
            if (volume.State is not ("in-use" or "available")) yield return $"{volume.VolumeId} of {slot.Name} is {volume.State}";
        }
    }

    // The quota itself is not read, because the deploy role has no rights in Service Quotas.
    private static Finding Quota(VerifyFacts facts, List<VerifiedSlot> missing)
    {
        if (missing.Count == 0) return Pass($"all {facts.Slots.Count} slots have an instance, so the next deployment needs no more vCPUs");
        var cpus = missing.Sum(slot => InstanceTypes.Find(slot.InstanceType)?.VirtualCpus ?? 0);
        return Skip(
            $"{string.Join(", ", missing.Select(slot => slot.Name))} {(missing.Count == 1 ? "has" : "have")} no running instance; {cpus} "
                + "more vCPUs are needed. Quorum does not check whether your EC2 quota allows that. To see the quota, run "
                + ShellCommand.Of("aws service-quotas get-service-quota --service-code ec2")
                    .With("--quota-code", MissingInstance.StandardInstancesQuotaCode));
    }
}
