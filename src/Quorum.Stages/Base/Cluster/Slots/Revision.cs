using Amazon.ECS.Model;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Config;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Slots;

/// <summary>A slot's task definition revision. Each method returns a changed copy, and registers nothing.</summary>
internal sealed class Revision(TaskDefinition definition)
{
    private const string HeapVariable = "ES_JAVA_OPTS", ZoneVariable = "node.attr.zone", TrustVariable = "QUORUM_TLS_TRUST";

    public TaskDefinition Definition => definition;

    public string Image => Container.Image;

    public ElasticsearchVersion Version => TaskDefinitionSpec.VersionOf(definition);

    /// <summary>The team's secure settings, with the versions that they had when the revision was created.</summary>
    public Dictionary<string, long> Secrets => AllSecretVersions.Where(secret => !SecureSettings.IsQuorums(secret.Key)).ToDictionary();

    /// <summary>The ARN of the parameter with the node's certificate. It is null without TLS.</summary>
    public string? CertificateArn => Container.Secrets?.Find(secret => secret.Name == TaskSecrets.CertificateVariable)?.ValueFrom;

    public string? RenewalLabel => Container.DockerLabels?.GetValueOrDefault(TaskDefinitionSpec.RenewalLabel);

    public int? MemoryMiB => Container.Memory;

    private ContainerDefinition Container => TaskDefinitionSpec.ContainerOf(definition)!;

    private IReadOnlyDictionary<string, long> AllSecretVersions => SecureSettings.Parse(Variable(SecureSettings.Variable)).Versions;

    /// <summary>
    /// Returns an upper limit for the heap that the container's image sets. Releases before 1.6.0 did not record the heap, so it is
    /// taken to fit the container unless the task definition overrides it.
    /// </summary>
    public static int ImageHeapLimitOf(ContainerDefinition container)
    {
        // Earlier releases wrote 1 MiB less than the task's memory for a heap that they did not know.
        var label = container.DockerLabels?.GetValueOrDefault(TaskDefinitionSpec.ImageHeapLabel);
        if (int.TryParse(label, out var heap) && heap != container.Memory - 1) return heap;

        var isOverridden = container.Environment?.Exists(variable => variable.Name == HeapVariable) == true;
        return isOverridden ? int.MaxValue : TaskDefinitionSpec.LargestHeapMiB(container.Memory ?? 0);
    }

    public bool HasTheContentOf(Revision other) => TaskDefinitionContent.Of(definition) == TaskDefinitionContent.Of(other.Definition);

    /// <summary>Returns whether a task of this revision gets the given certificates and trusted CAs.</summary>
    public bool HasCertificates(TaskSecrets secrets, string slot)
    {
        var present = (Container.Secrets ?? []).Select(secret => (secret.Name, secret.ValueFrom));
        var wanted = secrets.For(slot).Where(secret => TaskSecrets.IsCertOrKey(secret.Key));
        return Variable(TrustVariable) == secrets.Tls?.TrustLabel && wanted.All(secret => present.Contains((secret.Key, secret.Value)));
    }

    /// <summary>Returns whether the later revision has any change that a rollback would revert.</summary>
    public bool HasRevertibleChangesIn(Revision later) => !AdaptTo(later).HasTheContentOf(later);

    /// <summary>
    /// Returns a copy of this older revision that can run on the slot today. The certificates, memory limit, address, volumes and IAM roles
    /// are taken from the slot's current revision.
    /// </summary>
    public Revision AdaptTo(Revision present)
    {
        var currentContainer = present.Container;
        var copy = WithVariablesOf(
            present, name => DependsOnInfrastructure(name) || (Version == present.Version && IsVersionSpecific(name)));
        copy.Definition.Volumes = present.Definition.Volumes;
        copy.Definition.TaskRoleArn = present.Definition.TaskRoleArn;
        copy.Definition.ExecutionRoleArn = present.Definition.ExecutionRoleArn;

        var container = copy.Container;
        container.Memory = currentContainer.Memory;
        container.MountPoints = currentContainer.MountPoints;
        container.HealthCheck = currentContainer.HealthCheck;
        container.Secrets = Merge(container.Secrets, currentContainer.Secrets, secret => TaskSecrets.IsRotated(secret.Name));
        container.DockerLabels =
            new(Merge(container.DockerLabels, currentContainer.DockerLabels, label => label.Key == TaskDefinitionSpec.RenewalLabel));
        container.DockerLabels.Remove(TaskDefinitionSpec.RestartLabel);
        return copy;
    }

    /// <summary>
    /// Returns this task definition with another slot's image. Rollback uses this for a newly added slot, which has no previous image of
    /// its own. Within one node group, the heap size and node attributes are copied too.
    /// </summary>
    public Revision WithImageOf(Revision other, bool isSameGroup)
    {
        var copy = WithVariablesOf(other, name => isSameGroup && IsGroupVariable(name));
        copy.Container.Image = other.Image;
        return copy.WithLabel(TaskDefinitionSpec.ImageHeapLabel, $"{ImageHeapLimitOf(other.Container)}");
    }

    /// <summary>Limits the heap to what an instance of this type can hold. Call this before lowering the memory.</summary>
    /// <returns>This revision itself if its heap fits.</returns>
    public Revision WithHeapFor(string instanceType)
    {
        var max = InstanceTypes.Find(instanceType)?.MaxHeapMiB;
        var isTooLarge = Variable(HeapVariable) is { } options
            ? int.TryParse(options.Split("-Xmx")[^1].TrimEnd('m'), out var heap) && heap > max
            : ImageHeapLimitOf(Container) > TaskDefinitionSpec.LargestHeapMiB(TaskDefinitionSpec.MemoryMiB(instanceType));
        return isTooLarge ? WithVariable(HeapVariable, $"-Xms{max}m -Xmx{max}m") : this;
    }

    public Revision WithMemoryOf(string instanceType)
    {
        var copy = Copy();
        copy.Container.Memory = TaskDefinitionSpec.MemoryMiB(instanceType);
        return copy;
    }

    /// <summary>Fits the heap, the memory limit and the bandwidth to the slot's declared instance type.</summary>
    public Revision ResizedFor(SlotSpec slot)
    {
        var resized = WithHeapFor(slot.InstanceType).WithMemoryOf(slot.InstanceType);
        var bandwidth = new SlotBandwidth(slot.InstanceType, slot.VolumeThroughput).Setting ?? "";
        return Version >= TaskDefinitionSpec.BandwidthFrom ? resized.WithVariable(SlotBandwidth.EnvironmentVariable, bandwidth) : resized;
    }

    public Revision WithLabel(string name, string value)
    {
        var copy = Copy();
        copy.Container.DockerLabels = new(Container.DockerLabels ?? []) { [name] = value };
        return copy;
    }

    public Revision WithCertificates(TaskSecrets secrets, string slot) => WithParameters(secrets.For(slot), TaskSecrets.IsCertOrKey);

    /// <summary>
    /// Returns this task definition with the given secure settings in place of the team's current ones. The secure settings that Quorum
    /// itself adds are unchanged.
    /// </summary>
    public Revision WithSecrets(IEnumerable<KeyValuePair<string, long>> versions, InfraOutputs infra)
    {
        var keystore = new SecureSettings(AllSecretVersions.Except(Secrets).Concat(versions).ToDictionary());
        var parameters = new TaskSecrets(infra, Tls: null) { Keystore = keystore }.For(slot: "");
        var copy = WithParameters(parameters, variable => TaskSecrets.SettingIn(variable) is not null);
        return copy.WithVariable(SecureSettings.Variable, keystore.Fingerprint);
    }

    private Revision WithParameters(IEnumerable<KeyValuePair<string, string>> parameters, Func<string, bool> shouldReplace)
    {
        var secrets = parameters.Select(pair => new Secret { Name = pair.Key, ValueFrom = pair.Value });
        var copy = Copy();
        copy.Container.Secrets = Merge(Container.Secrets, secrets, secret => shouldReplace(secret.Name));
        return copy;
    }

    private static bool DependsOnInfrastructure(string variable) =>
        variable is TrustVariable or "network.host" or "path.repo" or "cluster.routing.allocation.awareness.force.zone.values";

    /// <summary>
    /// Returns true for an environment variable that only some Elasticsearch versions support. A rollback copies such a variable from the
    /// current task definition to the previous one only if both use the same version.
    /// </summary>
    private static bool IsVersionSpecific(string variable) =>
        variable is SlotBandwidth.EnvironmentVariable or ReadinessPort.Setting or ReadinessPort.FileSettingsVariable;

    private static bool IsGroupVariable(string variable) =>
        variable == HeapVariable || (variable != ZoneVariable && variable.StartsWith("node.attr.", StringComparison.Ordinal));

    private string? Variable(string name) => Container.Environment?.Find(variable => variable.Name == name)?.Value;

    /// <param name="value">An empty value removes the variable.</param>
    private Revision WithVariable(string name, string value)
    {
        var copy = Copy();
        copy.Container.Environment = Merge(Container.Environment, [], variable => variable.Name == name);
        if (value != "") copy.Container.Environment.Add(new() { Name = name, Value = value });
        return copy;
    }

    private Revision WithVariablesOf(Revision other, Func<string, bool> shouldReplace)
    {
        var copy = Copy();
        copy.Container.Environment = Merge(Container.Environment, other.Container.Environment, variable => shouldReplace(variable.Name));
        return copy;
    }

    private static List<T> Merge<T>(IEnumerable<T>? own, IEnumerable<T>? other, Func<T, bool> isFromTheOther) =>
        [.. (own ?? []).Where(item => !isFromTheOther(item)), .. (other ?? []).Where(isFromTheOther)];

    /// <summary>Copies the task definition, because the SDK's response objects are shared and must not be modified.</summary>
    private Revision Copy()
    {
        var copy = ShallowCopy(definition);
        copy.ContainerDefinitions = definition.ContainerDefinitions.ConvertAll(ShallowCopy);
        return new(copy);
    }

    private static T ShallowCopy<T>(T original)
        where T : new()
    {
        var copy = new T();
        foreach (var property in typeof(T).GetProperties().Where(property => property.CanWrite))
            property.SetValue(copy, property.GetValue(original));

        return copy;
    }
}
