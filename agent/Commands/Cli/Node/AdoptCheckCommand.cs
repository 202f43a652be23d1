using System.CommandLine;
using System.Text.Json.Nodes;
using MySqlHa.Administration;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha adopt-check</c>: lists what would not work if a cluster adopted the data of a running server.</summary>
internal static class AdoptCheckCommand
{
    private static readonly Option<string> Socket = new("--socket")
    {
        Description = "Socket of the running server", HelpName = "FILE", Required = true,
    };

    private static readonly Option<string> User =
        Name("--user", "An administrator's account on that server", "root");

    private static readonly Option<string> ClientUser =
        Name("--client-user", "The client-user setting of the future cluster", "app");

    public static Command Build()
    {
        const string Description = "Lists what would not work if a cluster adopted the data of a "
            + "running server; changes nothing";
        var command = new Command("adopt-check", Description)
        {
            Socket, User, ElectionAccount.PasswordFile, ClientUser, ClientOptions.Json,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parse)
    {
        var error = parse.InvocationConfiguration.Error;
        string password;
        try
        {
            var file = parse.GetValue(ElectionAccount.PasswordFile);
            password = file is null ? "" : File.ReadLines(file).FirstOrDefault() ?? "";
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            await error.WriteLineAsync(
                $"mysqlha: --password-file: the file cannot be read: {FileTrouble.Of(e)}");
            return ExitCodes.Usage;
        }

        var socket = parse.GetRequiredValue(Socket);
        var access = new ServerAccess(socket, parse.GetRequiredValue(User), password);
        if (!File.Exists(access.Socket))
        {
            await error.WriteLineAsync(
                $"mysqlha: --socket: '{access.Socket}' does not exist; "
                + "allowed: the socket of a running mysqld");
            return ExitCodes.Usage;
        }

        var clientUser = parse.GetRequiredValue(ClientUser);
        var outcome = await AdoptionCheck.RunAsync(access, clientUser, SettingNames.IsOwned);
        if (outcome is Outcome<AdoptionCheck>.Failed(_, var why))
        {
            await error.WriteLineAsync(
                $"mysqlha: the server at '{access.Socket}' cannot be checked: {why}");
            return ExitCodes.Error;
        }

        return Print(parse, outcome.OrThrow());
    }

    private static int Print(ParseResult parse, AdoptionCheck check)
    {
        var verb = check.Problems.IsEmpty ? "can" : "cannot";
        string[] lines =
        [
            .. check.Problems.Select(problem => $"refused: {problem}"),
            .. check.Notes.Select(note => $"note: {note}"),
            $"The data {verb} be adopted as it is. Nothing was changed.",
        ];
        var text = string.Join('\n', lines.Select(PlainText.OneLine));
        CommandOutput.Print(parse, text, new JsonObject
        {
            ["outcome"] = check.Problems.IsEmpty ? "possible" : "refused",
            ["problems"] = CommandOutput.ArrayOf(check.Problems),
            ["notes"] = CommandOutput.ArrayOf(check.Notes),
        });
        return check.Problems.IsEmpty ? ExitCodes.Ok : ExitCodes.Refused;
    }

    private static Option<string> Name(string option, string description, string usual) =>
        new(option)
        {
            Description = description, HelpName = "NAME", DefaultValueFactory = _ => usual,
        };
}
