using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;

namespace MySqlHa.Installation;

/// <summary>A machine as it is named on the command line.</summary>
/// <param name="Word">The destination for ssh: a name, an address, user@host, or an alias in the configuration of ssh.</param>
/// <param name="Address">The address at which the other nodes reach it; null: the installer chooses one.</param>
public sealed record InstallHost(string Word, string? Address)
{
    public const string Allowed = "HOST or HOST=ADDRESS: an ssh host, and the IPv4 address at which the other nodes reach it";

    /// <summary>The host without the user.</summary>
    public string Name => Word[(Word.IndexOf('@', StringComparison.Ordinal) + 1)..];

    public static bool TryParse(string text, [MaybeNullWhen(false)] out InstallHost host)
    {
        var (word, address) = text.Split('=', 2) is [var before, var behind] ? (before, behind) : (text, null);
        host = new InstallHost(word, address);
        // ssh would take a word that begins with a dash for an option.
        return word.Length > 0 && host.Name.Length > 0 && word[0] != '-' && host.Name[0] != '-'
            && !word.Any(c => char.IsWhiteSpace(c) || char.IsControl(c) || c is '/' or '\'' or '"')
            && (address is null || IsAddress(address));
    }

    private static bool IsAddress(string text) => IPAddress.TryParse(text, out var ip) && ip.AddressFamily == AddressFamily.InterNetwork
        && ip.ToString() == text && ip.GetAddressBytes()[0] is > 0 and < 224;
}
