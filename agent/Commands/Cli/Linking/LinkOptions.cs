using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>The options that name the source of a link.</summary>
internal static class LinkOptions
{
    public static readonly Option<string?> PasswordFile = new("--password-file")
    {
        Description = "File whose first line is the password for the source; "
            + "- reads standard input",
        HelpName = "FILE",
    };

    public static readonly Option<string?> Ca = new("--source-ca")
    {
        Description = "Certificates that verify the source, such as the bundle of its RDS region",
        HelpName = "FILE",
    };

    public static readonly Option<bool> Unverified = new("--source-unverified")
    {
        Description = "In place of --source-ca: send this password, and those of all applications, to whoever answers at the source",
    };

    /// <summary>Throws <see cref="ClientException"/>.</summary>
    public static LinkRequest Request(ParseResult parse, LinkAction action, string? from)
    {
        if (LinkLogin.Read(from) is null)
        {
            // What precedes the last @ may be a password.
            var shown = from?.LastIndexOf('@') is >= 0 and var at ? $"…{from[at..]}" : from;
            throw new ClientException(
                ExitCodes.Usage, $"'{shown}' names no source; use {LinkLogin.Allowed}");
        }

        var password = Read(parse, PasswordFile, text => text.ReadLine() ?? "")
            ?? throw new ClientException(
                ExitCodes.Usage, "the source's password is missing; pass --password-file FILE");
        if (parse.GetValue(Ca) is null != parse.GetValue(Unverified))
        {
            throw new ClientException(
                ExitCodes.Usage,
                "the source gets your passwords: pass either --source-ca FILE, which verifies it, or --source-unverified");
        }

        return new LinkRequest(0, action, from, password, Read(parse, Ca, Certificates));
    }

    private static string Certificates(TextReader text)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(text.ReadToEnd());
        var pem = all.ExportCertificatePems();
        if (pem.Length is 0 or > LinkRequest.LongestCa)
        {
            throw new ClientException(
                ExitCodes.Usage,
                $"--source-ca: the file has {all.Count} certificates; "
                + "use a PEM file with those of the source's region alone");
        }

        return pem;
    }

    private static string? Read(
        ParseResult parse, Option<string?> option, Func<TextReader, string> read)
    {
        if (parse.GetValue(option) is not { } file)
        {
            return null;
        }

        try
        {
            using var text = file == "-"
                ? new StreamReader(Console.OpenStandardInput())
                : File.OpenText(file);
            return read(text);
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or ArgumentException or CryptographicException)
        {
            throw new ClientException(
                ExitCodes.Usage,
                $"{option.Name}: '{file}' cannot be read: {FileTrouble.Of(e)}; name another file");
        }
    }
}
