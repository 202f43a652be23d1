using System.CommandLine;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Transport;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha token</c>: creates API tokens, and shows the one for reading that every node accepts.</summary>
internal static class TokenCommand
{
    public static Command Build() => new("token", "Tokens for the API") { Read(), New() };

    private static Command Read()
    {
        var path = new Option<string?>("--ring-key")
        {
            Description = "Ring key file. Default: the one in ./agent.yaml or /etc/mysqlha/agent.yaml",
            HelpName = "FILE",
        };
        const string Description = "Prints the ring's token with the role read, for the web page and Prometheus. "
            + "Every node accepts it until the ring key changes";
        var command = new Command("read", Description) { path, ClientOptions.Json };
        command.SetAction(parse => PrintOfReadersAsync(parse, parse.GetValue(path) ?? RingCommand.UsualFile(parse)));
        return command;
    }

    private static async Task<int> PrintOfReadersAsync(ParseResult parse, string? keyFile)
    {
        if (keyFile is null)
        {
            await CommandOutput.PrintErrorAsync(parse, "no ring key is known: run this with sudo on a node, or give --ring-key FILE");
            return ExitCodes.Usage;
        }

        try
        {
            var token = TokenText.OfReaders(RingKeys.Load(keyFile).First.ApiToken);
            CommandOutput.Print(parse, token, new JsonObject { ["token"] = token });
            return ExitCodes.Ok;
        }
        catch (RingKeyException e)
        {
            await CommandOutput.PrintErrorAsync(parse, e.Message);
            return ExitCodes.Error;
        }
    }

    private static Command New()
    {
        var name = new Option<string>("--name")
        {
            Description = $"Owner, as shown in the audit: {TokenText.Names}", Required = true,
        };
        var role = new Option<string>("--role")
        {
            Description = "admin: may change the cluster; read: may see the cluster; "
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
