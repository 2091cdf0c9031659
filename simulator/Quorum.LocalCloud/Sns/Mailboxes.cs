using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Sns;

/// <summary>Delivers email by appending it to a local file for each address. Nothing leaves this machine.</summary>
internal static class Mailboxes
{
    public const string Folder = "mail";

    private const int MaxNameLength = 200;

    public static void Deliver(World world, Recipient to, string subject, string text)
    {
        if (to.Protocol != "email")
        {
            world.Log.Write($"{to.Topic}: delivery by {to.Protocol} is not modelled by the embedded AWS");
            return;
        }

        var folder = Directory.CreateDirectory(Path.Combine(world.Folder, Folder)).FullName;
        var name = string.Concat(to.Endpoint.Take(MaxNameLength).Select(ToFileNameCharacter));
        var mail = $"To: {to.Endpoint}\nDate: {world.UtcNow:R}\nSubject: {subject}\n\n{text}\n\n";
        File.AppendAllText(Path.Combine(folder, $"{name}.txt"), mail);
    }

    private static char ToFileNameCharacter(char letter) =>
        char.IsAsciiLetterOrDigit(letter) || letter is '@' or '.' or '+' or '-' ? letter : '_';
}
