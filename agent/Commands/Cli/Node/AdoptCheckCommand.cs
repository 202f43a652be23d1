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
    public static Command Build()
    {
        var socket = new Option<string>("--socket") { Description = "Socket of the running server", HelpName = "FILE", Required = true };
        var user = Name("--user", "An administrator's account on that server", "root");
        var client = Name("--client-user", "The client-user setting of the future cluster", "app");
        const string Description = "Lists what would not work if a cluster adopted the data of a running server; changes nothing";
        var command = new Command("adopt-check", Description) { socket, user, ElectionAccount.PasswordFile, client, ClientOptions.Json };
        command.SetAction(async parse =>
        {
            var error = parse.InvocationConfiguration.Error;
            string password;
            try
            {
                password = parse.GetValue(ElectionAccount.PasswordFile) is { } file ? File.ReadLines(file).FirstOrDefault() ?? "" : "";
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
            {
                await error.WriteLineAsync($"mysqlha: --password-file: the file cannot be read: {FileTrouble.Of(e)}");
                return ExitCodes.Usage;
            }

            var access = new ServerAccess(parse.GetRequiredValue(socket), parse.GetRequiredValue(user), password);
            if (!File.Exists(access.Socket))
            {
                await error.WriteLineAsync($"mysqlha: --socket: '{access.Socket}' does not exist; allowed: the socket of a running mysqld");
                return ExitCodes.Usage;
            }

            var outcome = await AdoptionCheck.RunAsync(access, parse.GetRequiredValue(client), SettingNames.IsOwned);
            if (outcome is Outcome<AdoptionCheck>.Failed(_, var why))
            {
                await error.WriteLineAsync($"mysqlha: the server at '{access.Socket}' cannot be checked: {why}");
                return ExitCodes.Error;
            }

            return Print(parse, outcome.OrThrow());
        });
        return command;
    }

    private static int Print(ParseResult parse, AdoptionCheck check)
    {
        string[] lines =
        [
            .. check.Problems.Select(problem => $"refused: {problem}"),
            .. check.Notes.Select(note => $"note: {note}"),
            $"The data {(check.Problems.IsEmpty ? "can" : "cannot")} be adopted as it is. Nothing was changed.",
        ];
        CommandOutput.Print(parse, string.Join('\n', lines.Select(PlainText.OneLine)), new JsonObject
        {
            ["outcome"] = check.Problems.IsEmpty ? "possible" : "refused",
            ["problems"] = CommandOutput.ArrayOf(check.Problems),
            ["notes"] = CommandOutput.ArrayOf(check.Notes),
        });
        return check.Problems.IsEmpty ? ExitCodes.Ok : ExitCodes.Refused;
    }

    private static Option<string> Name(string option, string description, string usual) =>
        new(option) { Description = description, HelpName = "NAME", DefaultValueFactory = _ => usual };
}
