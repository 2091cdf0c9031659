using Quorum.Foundation;

namespace Quorum.Features.Images.Config;

/// <summary>The differences between the Elasticsearch and Kibana folders in <c>images/</c>, for code that handles both.</summary>
/// <param name="Name">The name shared by the image folder, the program's home directory and its settings file.</param>
/// <param name="KeystorePath">The SSM path of the team's secrets, relative to the cluster's parameter path.</param>
internal sealed record ImageKind(string Name, string KeystorePath)
{
    public static readonly ImageKind Elasticsearch = new("elasticsearch", "keystore");
    public static readonly ImageKind Kibana = new("kibana", "kibana/keystore");

    /// <summary>The program's folder in the image, without the leading slash.</summary>
    public string Home => $"usr/share/{Name}/";

    public string CopyConfigStep => $"COPY --chown=1000:0 config/ /{Home}config/";

    /// <summary>Returns advice on how to move a secret to SSM.</summary>
    public Remedy StoreSecretAdvice(string setting = "SETTING") =>
        $"store the secret in SSM as /quorum/CLUSTER/{KeystorePath}/{setting}, then remove it from images/{Name}; "
        + $"for the command that stores it, see {Advice.Docs("keystore")}";
}
