using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha token new</c>: creates an API token, and the line that makes the nodes accept it.</summary>
internal static class TokenCommand
{
    public static Command Build() => new("token", "Tokens for the API") { New() };

    private static Command New()
    {
        var name = new Option<string>("--name")
        {
            Description = $"Owner, as shown in the audit: {TokenText.Names}", Required = true,
        };
        var role = new Option<string>("--role")
        {
            Description = "admin: may change the cluster; read: may read if reading needs a token; "
                + "proxy: for 'mysqlha proxy'",
            DefaultValueFactory = _ => Caller.Reader,
        };
        role.TakeOneOf(Caller.Admin, Caller.Reader, Caller.Proxy);
        name.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<string>() is { } given && !TokenText.IsName(given))
            {
                result.AddError($"--name '{PlainText.OneLine(given)}': {TokenText.Names}");
            }
        });
        const string Description =
            "Creates an API token and prints it once on standard output, "
            + "and the line for the file api.tokens on standard error";
        var command = new Command("new", Description) { name, role, ClientOptions.Json };
        command.SetAction(
            parse => Make(parse, parse.GetRequiredValue(name), parse.GetRequiredValue(role)));
        return command;
    }

    private static int Make(ParseResult parse, string name, string role)
    {
        var configuration = parse.InvocationConfiguration;
        var token = TokenText.Of(RandomNumberGenerator.GetBytes(32));
        var line = TokenText.Line(name, role, token);
        CommandOutput.Print(parse, token, new JsonObject { ["token"] = token, ["line"] = line });
        configuration.Error.WriteLine(
            "add this line to the api.tokens file on every node; the token itself is not stored:");
        configuration.Error.WriteLine(line);
        return ExitCodes.Ok;
    }
}
