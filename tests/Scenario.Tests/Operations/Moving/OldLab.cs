using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Operations.Moving;
using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>A second in-memory lab that acts as the old cluster, with TLS and a login.</summary>
internal sealed class OldLab(Lab oldLab, PlainClient client, Uri node) : SourceCluster, IAsyncDisposable
{
    /// <summary>The simulator has no list of valid settings for this version, so its nodes accept the settings of any plugin.</summary>
    public const string AnySettingsVersion = "8.15.5";

    public override string Address => node.GetLeftPart(UriPartial.Authority);

    public Lab Lab => oldLab;

    public override PlainClient Client => client;

    protected override string BucketPath => $"{TaskDefinitionSpec.ContainerSnapshotPath}/{Bucket}";

    public static async Task<OldLab> StartNextToAsync(Lab lab, string version = AnySettingsVersion)
    {
        var port = $"{TestPorts.FindFree()}";
        var oldLab = await Lab.OpenAsync(Shape.Empty.With(("ClusterName", "old"), ("ElasticsearchVersion", version), ("LocalPort", port)));
        try
        {
            return await SetUpAsync(oldLab, lab);
        }
        catch
        {
            // A lab that stayed open would make all later tests fail.
            await oldLab.DisposeAsync();
            throw;
        }
    }

    private static async Task<OldLab> SetUpAsync(Lab oldLab, Lab lab)
    {
        await oldLab.MustAsync("Deploy");
        var bucket = Directory.CreateDirectory(Path.Combine(lab.Settings.LocalSnapshotFolder, Bucket));
        Folders.Link(Path.Combine(oldLab.Settings.LocalSnapshotFolder, Bucket), bucket.FullName);

        var nodes = await oldLab.OnClusterAsync(async cluster => await cluster.NodesAsync(oldLab.Cancellation));
        var login = await oldLab.OnClusterAsync(cluster => cluster.LoginAsync(ClusterUse.Admin, oldLab.Cancellation));
        File.WriteAllText(oldLab.PathOf("ca.pem"), login!.CaPem);

        var old = new OldLab(oldLab, new(await oldLab.HttpAsync(), lab), nodes[0]);
        old.CredentialHooks.Variables[OldLogin.CaFileVariable] = oldLab.PathOf("ca.pem");
        old.CredentialHooks.Variables[OldLogin.PasswordVariable] = login.Password;
        return old;
    }

    public ValueTask DisposeAsync()
    {
        client.Dispose();
        return oldLab.DisposeAsync();
    }
}
