using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Foundation;

namespace Quorum.Scenarios.Base.Stack;

/// <summary>A command that changes the stack, and the state in which it begins.</summary>
internal sealed record StackChange(string Name, Shape Shape, Func<Lab, Task> SetUp, string Command)
{
    public const string Destroy = $"Destroy --confirm {Lab.ClusterName}";
    public const string DestroyAll = $"{Destroy} --delete-data es-a1-data+es-b1-data+es-c1-data+snapshot-bucket+key+github-provider";
    public const string GitHubOption = "gitHubRepository=octo-org@1234/octo-repo@5678";
    public const string BaseNodeGroups = """{"data":{}}""", GrownNodeGroups = """{"data":{},"more":{"Roles":"data","Count":1}}""";

    public const string ReplaceVolumes = "ProvisionInfra --infra-options kmsKey=own --allow es-a1-data+es-b1-data+es-c1-data";

    /// <summary>Options with which the stack contains every resource type that Quorum uses.</summary>
    private const string AllOptions = $"{GitHubOption};kmsKey=own;loadBalancer=true;natGateways=one;alarmEmails=ops@example.org"
        + ";endpointPrincipals=arn:aws:iam::111111111111:root";

    private static readonly Shape EmptyStack = Shape.Empty.With(("InfraOptions", AllOptions));
    private static readonly Shape RunningCluster = Shape.WithBooks.With(("InfraOptions", GitHubOption));

    public static readonly StackChange[] All =
    [
        new("first-run", EmptyStack, lab => lab.MustAsync("LocalUp"), "ProvisionInfra"),
        new("first-run-given-up", EmptyStack, lab => lab.MustAsync("LocalUp"), "ProvisionInfra") { AbandonCommand = _ => DestroyAll },
        new("growth", RunningCluster, GrowAsync, "Deploy"),
        new("growth-reverted", RunningCluster, GrowAsync, "Deploy") { AbandonCommand = Revert },
        new("shrinking", RunningCluster, ShrinkAsync, "Deploy --allow es-more-a1-data"),
        new("destroy", EmptyStack, ProvisionAsync, Destroy),
        new("destroy-data", EmptyStack, ProvisionAsync, DestroyAll),
    ];

    /// <summary>Changes with property tests of their own.</summary>
    public static readonly StackChange[] SeparatelyTested =
    [
        new("options-reverted", Shape.WithBooks, AddOptionsAsync, "Deploy") { AbandonCommand = RemoveOptions, NeedsAdministrator = true },
        new("named-replacements", EmptyStack, ChangeImmutableInputsAsync, "ProvisionInfra --allow key-alias"),
        new("volume-replacements", Shape.Empty, ProvisionAsync, ReplaceVolumes)
        {
            AbandonCommand = _ => "ProvisionInfra --allow key+key-alias",
            AlwaysFails = true,
        },
    ];

    public bool NeedsAdministrator { get; init; }

    /// <summary>True if the change fails even without a fault, as the replacement of an attached volume does.</summary>
    public bool AlwaysFails { get; init; }

    /// <summary>Returns the command that a user runs to abandon the change instead of finishing it.</summary>
    public Func<Lab, string>? AbandonCommand { get; init; }

    /// <summary>True if the cluster is running. The change then runs as the deploy role, as it would in a workflow.</summary>
    public bool HasNodes => Shape.Steps.Length > 0;

    /// <summary>Returns the path of a file that simulates an object in the snapshot bucket.</summary>
    public static string SnapshotFileOf(Lab lab) =>
        Path.Combine(lab.Copy.LocalFolder, World.Buckets, lab.Settings.Infra.SnapshotBucket, "index-0");

    public static void AddSnapshot(Lab lab) => lab.Copy.Write(SnapshotFileOf(lab), "a snapshot");

    private static Task GrowAsync(Lab lab)
    {
        lab.Set("NodeGroups", GrownNodeGroups);
        return Task.CompletedTask;
    }

    private static string Revert(Lab lab)
    {
        lab.Set("NodeGroups", BaseNodeGroups);
        return "Deploy --allow es-more-a1-data";
    }

    private static Task AddOptionsAsync(Lab lab)
    {
        lab.Set("InfraOptions", AllOptions.Replace(";kmsKey=own", "").Replace(";natGateways=one", ""));
        return Task.CompletedTask;
    }

    private static string RemoveOptions(Lab lab)
    {
        lab.Set("InfraOptions", "loadBalancer=false");
        return "Deploy --allow github-provider+role-deploy+balancer";
    }

    /// <summary>Gives two resources with fixed names values that only a replacement can change.</summary>
    private static async Task ChangeImmutableInputsAsync(Lab lab)
    {
        await lab.MustAsync("ProvisionInfra");
        lab.World.Do(() => Change("role-task", "path", "/former/"));
        lab.World.Do(() => Change("key-alias", "name", "alias/former"));

        void Change(string name, string input, string value)
        {
            var resource = lab.World.Get<ResourceStore>().Graph.Resources.Single(each => each.Name == name);
            resource.Inputs[input] = value;
            lab.World.Get<Provider>().Put(resource);
        }
    }

    private static async Task ShrinkAsync(Lab lab)
    {
        lab.Set("NodeGroups", GrownNodeGroups);
        await lab.MustAsync("Deploy");
        lab.Set("NodeGroups", BaseNodeGroups);
    }

    private static async Task ProvisionAsync(Lab lab)
    {
        await lab.MustAsync("ProvisionInfra");
        AddSnapshot(lab);
    }
}
