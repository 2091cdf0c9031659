using Quorum.Moving;
using Quorum.Roll;
using Quorum.Scenarios.EndToEnd.Seeds;
using Quorum.Secrets;

namespace Quorum.Scenarios.Moving;

/// <summary>A second in-memory lab that acts as the old cluster, with TLS and a login.</summary>
internal sealed class OldLab(Lab own, PlainClient client, Uri node) : OldSide, IAsyncDisposable
{
    /// <summary>The simulator has no list of valid settings for this version, so its nodes accept the settings of any plugin.</summary>
    public const string AnySettingsVersion = "8.15.5";

    public override string Address => node.GetLeftPart(UriPartial.Authority);

    public Lab Lab => own;

    public override PlainClient Client => client;

    protected override string BucketPath => $"{TaskDefinitionSpec.ContainerSnapshotPath}/{Bucket}";

    public static async Task<OldLab> StartNextToAsync(Lab lab, string version = AnySettingsVersion)
    {
        var port = $"{TestPorts.FindFree()}";
        var own = await Lab.OpenAsync(Shape.Empty.With(("ClusterName", "old"), ("ElasticsearchVersion", version), ("LocalPort", port)));
        try
        {
            return await SetUpAsync(own, lab);
        }
        catch
        {
            // A lab that stayed open would make all later tests fail.
            await own.DisposeAsync();
            throw;
        }
    }

    private static async Task<OldLab> SetUpAsync(Lab own, Lab lab)
    {
        await own.MustAsync("Deploy");
        var bucket = Directory.CreateDirectory(Path.Combine(lab.Settings.LocalSnapshotFolder, Bucket));
        Folders.Link(Path.Combine(own.Settings.LocalSnapshotFolder, Bucket), bucket.FullName);

        var nodes = await own.OnClusterAsync(async cluster => await cluster.NodesAsync(own.Cancellation));
        var login = await own.OnClusterAsync(cluster => cluster.LoginAsync(ClusterUse.Admin, own.Cancellation));
        File.WriteAllText(own.PathOf("ca.pem"), login!.CaPem);

        var old = new OldLab(own, new(await own.HttpAsync(), lab), nodes[0]);
        old.Login.Variables[OldLogin.CaFileVariable] = own.PathOf("ca.pem");
        old.Login.Variables[OldLogin.Password] = login.Password;
        return old;
    }

    public ValueTask DisposeAsync()
    {
        client.Dispose();
        return own.DisposeAsync();
    }
}
