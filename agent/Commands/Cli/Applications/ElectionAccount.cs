using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>The MySQL account for a login on the leader: the given one, or one that an agent on this machine has stored.</summary>
internal static class ElectionAccount
{
    /// <summary>The file with the application's account, which may use elections.</summary>
    public const string Application = "client.cnf";

    /// <summary>The file with the account that owns the schema and installs it.</summary>
    public const string Installer = "election.cnf";

    public static Option<string?> User { get; } = new("--user")
    {
        Description = "MySQL account to use on the leader. "
            + $"Default: the application's, from {Application} of the local agent or sandbox",
        HelpName = "NAME",
    };

    public static Option<string?> InstallingUser { get; } = new("--user")
    {
        Description = "MySQL account to use on the leader. "
            + $"Default: the schema's owner, from {Installer} of the local agent or sandbox",
        HelpName = "NAME",
    };

    public static Option<string?> PasswordFile { get; } = new("--password-file")
    {
        Description = "File with the account's password in its first line",
        HelpName = "FILE",
    };

    public static Option<string?> UserFor(string file) => file == Installer ? InstallingUser : User;

    public static void RequireBoth(CommandResult result)
    {
        var user = result.GetValue(User) ?? result.GetValue(InstallingUser);
        if (user is null != result.GetValue(PasswordFile) is null)
        {
            result.AddError("--user and --password-file must be used together");
        }
    }

    /// <summary>Throws <see cref="ClientException"/> if no account is known, or a file cannot be read.</summary>
    public static ClientAccount Of(ParseResult parse, MemberView leader, string file) =>
        Of(parse, UserFor(file), leader, file);

    /// <param name="parse">The command line.</param>
    /// <param name="name">The command's own option for the account's name.</param>
    /// <param name="leader">The leader to log in to.</param>
    /// <param name="file">The file with the account that is used if none is given.</param>
    public static ClientAccount Of(
        ParseResult parse, Option<string?> name, MemberView leader, string file)
    {
        if (parse.GetValue(name) is { } user && parse.GetValue(PasswordFile) is { } passwords)
        {
            // The file's name is not shown, because somebody may have written the password itself there.
            var password = Reading(
                "--password-file: the file", () => File.ReadLines(passwords).FirstOrDefault());
            return new ClientAccount(user, password ?? "");
        }

        return SandboxPlace.AccountAt(leader.Address.Host, SandboxPlace.DefaultHome(), file)
            ?? OfLocalAgent(file)
            ?? throw new ClientException(
                ExitCodes.Usage,
                "no MySQL account was found: run this as root on a machine of the cluster, "
                + "or pass --user NAME and --password-file FILE");
    }

    private static ClientAccount? OfLocalAgent(string file)
    {
        var folders = NodeAddresses.Files.Where(File.Exists).Select(KnownNodes.DataOf);
        var paths = folders.OfType<string>().Select(data => Path.Combine(data, file));
        if (paths.FirstOrDefault(File.Exists) is not { } path)
        {
            return null;
        }

        return Reading(
            $"the agent's own file: '{path}'", () => ClientAccount.Parse(File.ReadAllLines(path)));
    }

    private static T Reading<T>(string what, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ClientException(
                ExitCodes.Usage, $"{what} cannot be read: {FileTrouble.Of(e)}");
        }
    }
}
