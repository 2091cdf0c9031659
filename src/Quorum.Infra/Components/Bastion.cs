using System.Text;
using Pulumi;
using Pulumi.Aws.AutoScaling;
using Pulumi.Aws.Ec2;
using Quorum.Infra.Config;
using Quorum.Infra.Sessions;

namespace Quorum.Infra.Components;

/// <summary>
/// The host through which users and the pipeline reach the cluster. It has no inbound rules and is accessed through Session Manager. If it
/// terminates, its Auto Scaling group replaces it, in another zone if necessary.
/// </summary>
internal sealed class Bastion : Part
{
    internal const string TemplateName = "bastion-template";

    // Disable the AMI's ECS agent, because the bastion joins no cluster. Install the AWS CLI if the AMI lacks it. The SSM agent is stopped
    // meanwhile, so that no command runs before the CLI is installed.
    private const string SetupScript = """
        systemctl mask --now --no-block ecs
        systemctl stop amazon-ssm-agent
        until command -v aws >/dev/null || dnf install -y -q awscli-2; do sleep 5; done
        systemctl start amazon-ssm-agent

        """;

    public Bastion(InfraConfig config, SlotContext context, Resource parent)
        : base("Bastion", "bastion-host", config, parent)
    {
        var template = AddTemplate(context);
        AddGroup(context, template);
        AddDocuments();
        RegisterOutputs();
    }

    public static string GroupName(InfraConfig config) => $"{config.ClusterName}-bastion";

    private Dictionary<string, string> InstanceTags => Tags("bastion", ("quorum:role", "bastion"));

    private string BootCommands => Config.BootCommands.Count == 0 ? "" : $"until {BootScript.Command(Config)}; do sleep 30; done\n";

    private LaunchTemplate AddTemplate(SlotContext context)
    {
        var type = Config.BastionInstanceType;
        var hasOwnAmi = Config.BastionAmiId.Length > 0;
        var ami = hasOwnAmi ? Config.BastionAmiId : context.AmiOf(type);
        var templateArgs = Machine(GroupName(Config), type, ami, context.Access.BastionProfile!, hops: 1, context.Encryption.KeyArn);
        var script = $"#!/bin/bash\n{BootCommands}{SetupScript}".ReplaceLineEndings("\n");
        templateArgs.UserData = Convert.ToBase64String(Encoding.UTF8.GetBytes(script));
        templateArgs.VpcSecurityGroupIds = context.Firewall.Bastion!.Id;
        templateArgs.Tags = Tags(TemplateName);
        if (Config.Tags.Count > 0) TagAtLaunch(templateArgs, "bastion", InstanceTags);

        // Ignore AMI changes unless the AMI is pinned. Otherwise every new AMI that AWS recommends would appear as a change.
        var options = Child;
        var ignoresAmiChanges = !hasOwnAmi && !Config.PinsAmiOf(type) && !Config.Moving.Contains(TemplateName);
        if (ignoresAmiChanges) options.IgnoreChanges.Add("imageId");

        return new(TemplateName, templateArgs, options);
    }

    private void AddGroup(SlotContext context, LaunchTemplate template)
    {
        var subnets = context.Network.PrivateSubnets.Select(subnet => subnet.Id).ToArray();
        var args = OneInstance(GroupName(Config), template, subnets, InstanceTags);
        _ = new Group("bastion-group", args, After(context.BootDependencies));
    }

    private void AddDocuments()
    {
        AddDocument("smoke-document", SmokeDocument.Name(Config.ClusterName), "Command", SmokeDocument.Content(Config));
        AddDocument("tunnel-document", TunnelDocument.Name(Config.ClusterName), "Session", TunnelDocument.Content(Config));
    }
}
