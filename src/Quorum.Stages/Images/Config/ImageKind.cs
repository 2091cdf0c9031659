using Quorum.Foundation;

namespace Quorum.Images.Config;

/// <summary>What differs between the two folders of <c>images/</c> for the code that reads both.</summary>
/// <param name="Name">The name of the folder, of the program's home and of its settings file.</param>
/// <param name="Keystore">The folder of the team's secrets in SSM, below the cluster's path.</param>
internal sealed record ImageKind(string Name, string Keystore)
{
    public static readonly ImageKind Elasticsearch = new("elasticsearch", "keystore");
    public static readonly ImageKind Kibana = new("kibana", "kibana/keystore");

    /// <summary>The program's folder in the image, without the leading slash.</summary>
    public string Home => $"usr/share/{Name}/";

    public string CopyConfig => $"COPY --chown=1000:0 config/ /{Home}config/";

    /// <summary>Returns the remedy that says where a secret belongs.</summary>
    public Remedy StoreSecret(string setting = "SETTING") =>
        $"store the secret in SSM as {Keystore}/{setting}: {Advice.Docs("keystore")}; then delete it here";
}
