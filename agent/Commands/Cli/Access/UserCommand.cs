using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha user</c>: MySQL accounts for monitoring, backups and other tools, each with the privileges that the tool needs.
/// </summary>
internal static class UserCommand
{
    private static readonly Argument<string> Name = new("NAME")
    {
        Description = "User name of the tool",
    };

    private static readonly Option<string> For = new("--for")
    {
        Description = "What the account is for. " + string.Join(". ", UserRules.Purposes.Select(
            purpose => $"{purpose}: {UserRules.RightsOf(purpose, schema: null)}")),
        HelpName = "WHAT",
        Required = true,
    };

    private static readonly Option<string?> Schema = new("--schema")
    {
        Description = "The only schema of a reader, or one with more rights: exporter may run procedures there, cdc may do everything",
        HelpName = "NAME",
    };

    private static readonly Option<int?> MaxConnections = new("--max-connections")
    {
        Description = "Most connections of the account to each node's server",
        HelpName = "N",
    };

    private static readonly Option<bool> All = new("--all")
    {
        Description = "Also show the application's account, and the accounts and roles that were made by SQL",
    };

    private static readonly Option<bool> Password = new("--password")
    {
        Description = "Also replace a password that was set with ALTER USER by the one in client.cnf",
    };

    private static readonly Option<bool> Finish = new("--finish")
    {
        Description = "End the old password for good; run this when all clients have the new one",
    };

    static UserCommand()
    {
        For.TakeOneOf([.. UserRules.Purposes]);
        MaxConnections.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && !IsConnectionLimit(token.Value))
            {
                result.AddError($"--max-connections: '{PlainText.OneLine(token.Value)}' is not from 1 to {UserRules.MostConnections}");
            }
        });
    }

    public static Command Build()
    {
        var add = new Command(
            "add", "Creates an account and prints its password, which is not stored anywhere")
        {
            Name, For, Schema, MaxConnections,
        };
        add.Validators.Add(ValidateAdd);
        var list = new Command("list", "Lists the accounts") { All };
        var remove = new Command(
            "remove", "Removes an account, and ends its sessions on every node")
        {
            Name,
        };
        var password = new Command(
            "password",
            "Generates a new password for an account and prints it; the old one and its sessions end")
        {
            Name,
        };
        var repair = new Command("repair", "Restores the application account's rights, and unlocks it") { Password };
        var rotate = new Command(
            "rotate",
            "Gives the application's account a new password; the old one works until --finish")
        {
            Finish,
        };
        return new Command(
            "user",
            "MySQL accounts for tools: monitoring, change data capture, backups, schema changes, "
            + "operators, reports")
        {
            Asks(add, AddRequestOf),
            Asks(list, parse => new ListUsersRequest(0, parse.GetValue(All))),
            Asks(remove, parse => new RemoveUserRequest(0, NameOf(parse)), IsRemovalAgreed),
            Asks(password, parse => new UserPasswordRequest(0, NameOf(parse))),
            Asks(repair, parse => new RepairUserRequest(0, parse.GetValue(Password)), IsRepairAgreed),
            Asks(rotate, RotationRequestOf),
        };
    }

    private static void ValidateAdd(CommandResult result)
    {
        if (result.GetValue(Name) is { } name && UserRules.AgainstName(name) is { } wrong)
        {
            result.AddError(wrong);
        }

        if (result.GetResult(For)?.Tokens is not [var purpose])
        {
            return;
        }

        if (UserRules.Purposes.Contains(purpose.Value)
            && UserRules.AgainstSchema(result.GetValue(Schema), purpose.Value) is { } odd)
        {
            result.AddError(odd);
        }
    }

    private static string NameOf(ParseResult parse) => parse.GetRequiredValue(Name);

    private static UserRequest AddRequestOf(ParseResult parse) =>
        new AddUserRequest(0, NameOf(parse), parse.GetRequiredValue(For), parse.GetValue(Schema))
        {
            MaxConnections = parse.GetValue(MaxConnections),
        };

    private static bool IsConnectionLimit(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var most) && most is >= 1 and <= UserRules.MostConnections;

    private static UserRequest RotationRequestOf(ParseResult parse) =>
        parse.GetValue(Finish) ? new FinishRotationRequest(0) : new RotatePasswordRequest(0);

    private static bool IsRemovalAgreed(ParseResult parse)
    {
        const string Warning = "This removes the account. "
            + "Its connections are closed, and its password cannot be recovered.";
        return Confirmation.IsGiven(parse, "that the account is removed", [Warning], "the account's name", NameOf(parse));
    }

    private static bool IsRepairAgreed(ParseResult parse)
    {
        string[] warning =
        [
            "The password in client.cnf becomes valid, "
            + "and one that was set with ALTER USER stops working.",
            "If others know the password in client.cnf, run 'mysqlha user rotate' first.",
        ];
        return !parse.GetValue(Password) || Confirmation.IsAgreed(parse, warning, "the command's name", "repair");
    }

    private static Command Asks(
        Command command,
        Func<ParseResult, UserRequest> requestOf,
        Func<ParseResult, bool>? agreed = null)
    {
        command.Options.Add(ClientOptions.Json);
        if (agreed is not null)
        {
            command.Options.Add(Confirmation.Yes);
        }

        return command.Client(async (parse, client, cancellation) =>
        {
            if (agreed?.Invoke(parse) == false)
            {
                return ExitCodes.Refused;
            }

            var answer = await client.AskAsync(requestOf(parse), cancellation);
            return await PrintAsync(parse, answer);
        });
    }

    private static async Task<int> PrintAsync(ParseResult parse, OperatorAnswer answer)
    {
        var output = parse.InvocationConfiguration.Output;
        var isJson = parse.GetValue(ClientOptions.Json);
        if (isJson || answer is not { Outcome: OperatorOutcome.Done, Users: { } users })
        {
            var code = await OperatorCall.PrintAsync(parse, answer);
            if (!isJson && answer is { User: { } user, Password: { } password })
            {
                await output.WriteLineAsync(
                    $"user:     {PlainText.OneLine(user)}\npassword: {password}");
            }

            return code;
        }

        if (users.Count == 0)
        {
            await output.WriteLineAsync("no tool has an account; 'mysqlha user add' makes one");
            return ExitCodes.Ok;
        }

        var table = new TextTable("NAME", "FOR", "SCHEMA", "HOST", "LIMIT") { NoWrap = true };
        foreach (var one in users)
        {
            var limit = one.Locked ? "locked" : one.MaxConnections?.ToString("0 'connections'", CultureInfo.InvariantCulture);
            table.Add(one.Name, one.For, one.Schema ?? "-", one.Host ?? "%", limit ?? "-");
        }

        table.WriteTo(output);
        return ExitCodes.Ok;
    }
}
