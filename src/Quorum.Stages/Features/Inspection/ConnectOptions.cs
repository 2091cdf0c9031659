using Quorum.Base.Clients.Access;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Features.Inspection;

/// <summary>Reads the options that Connect and Kibana share.</summary>
internal static class ConnectOptions
{
    /// <summary>
    /// Validates <c>--connect-port</c> and <c>--connect-as</c>, and returns the local port to listen on. Without <c>--connect-port</c>,
    /// returns the default port, or a free port if the default is in use.
    /// </summary>
    /// <exception cref="InputException">One of the two options has an invalid value.</exception>
    public static int ReadPort(string? port, string? account, int defaultPort = TaskDefinitionSpec.HttpPort)
    {
        var number = LocalProxy.FreePort(defaultPort);
        var problems = new List<InputProblem>();

        var isPort = port is null
            || (int.TryParse(port, out number) && number is >= Limits.MinPort and <= Limits.MaxPort);
        if (!isPort)
            problems.Add(new("ConnectPort", port!, $"expected a number from {Limits.MinPort} to {Limits.MaxPort}"));

        var nameError = account is null ? null : Account.NameProblem(account);
        if (nameError is not null) problems.Add(new("ConnectAs", account!, $"expected {nameError}"));

        if (problems.Count > 0) throw new InputException(problems);
        return number;
    }
}
