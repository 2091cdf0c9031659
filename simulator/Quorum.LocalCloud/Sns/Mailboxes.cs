using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Sns;

/// <summary>Delivers email by appending it to a local file for each address. Nothing leaves this machine.</summary>
internal static class Mailboxes
{
    public const string Folder = "mail";

    private const int MaxNameLength = 200;

    public static void Deliver(World world, Recipient recipient, string subject, string text)
    {
        if (recipient.Protocol != "email")
        {
            world.Log.Write($"{recipient.Topic}: delivery by {recipient.Protocol} is not modelled by the embedded AWS");
            return;
        }

        var folder = Directory.CreateDirectory(Path.Combine(world.Folder, Folder)).FullName;
        var name = string.Concat(recipient.Endpoint.Take(MaxNameLength).Select(ToFileNameCharacter));
        var mail = $"To: {recipient.Endpoint}\nDate: {world.UtcNow:R}\nSubject: {subject}\n\n{text}\n\n";
        File.AppendAllText(Path.Combine(folder, $"{name}.txt"), mail);
    }

    private static char ToFileNameCharacter(char letter) =>
        char.IsAsciiLetterOrDigit(letter) || letter is '@' or '.' or '+' or '-' ? letter : '_';
}
