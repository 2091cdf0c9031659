namespace Quorum.Base.Input.Settings;

/// <summary>Limits of the settings, shared by messages, checks and documentation.</summary>
internal static class Limits
{
    public const int MinPort = 1024, MaxPort = 65535;

    /// <summary>The maximum size of a parameters file. A file that sets every parameter is about 2 KiB.</summary>
    public const int ParameterFileKiB = 256;
}
