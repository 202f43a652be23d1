using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha user</c>: MySQL accounts for monitoring, backups and other tools, each with the privileges that the tool needs.
/// </summary>
internal static class UserCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "User name of the tool" };

    private static readonly Option<string> For = new("--for")
    {
        Description = "exporter: monitoring; cdc: readers of the binary log; schema-change: gh-ost, pt-online-schema-change; backup: dumps;"
            + " operator: a person who administers the databases",
        HelpName = "WHAT",
        Required = true,
    };

    private static readonly Option<string?> Schema = new("--schema")
    {
        Description = "Schema that belongs to the tool, with more rights: exporter may run procedures there, cdc may do everything",
        HelpName = "NAME",
    };

    private static readonly Option<bool> Finish = new("--finish")
    {
        Description = "End the old password for good; run this when all clients have the new one",
    };

    static UserCommand() => For.TakeOneOf([.. UserRules.Purposes]);

    public static Command Build()
    {
        var add = new Command("add", "Creates an account and prints its password, which is not stored anywhere") { Name, For, Schema };
        add.Validators.Add(result =>
        {
            if (result.GetValue(Name) is { } name && UserRules.AgainstName(name) is { } wrong)
            {
                result.AddError(wrong);
            }

            if (result.GetResult(For)?.Tokens is [var purpose] && UserRules.Purposes.Contains(purpose.Value)
                && UserRules.AgainstSchema(result.GetValue(Schema), purpose.Value) is { } odd)
            {
                result.AddError(odd);
            }
        });
        return new Command("user", "MySQL accounts for tools: monitoring, change data capture, backups, schema changes, operators")
        {
            Asks(add, parse => new AddUserRequest(0, parse.GetRequiredValue(Name), parse.GetRequiredValue(For), parse.GetValue(Schema))),
            Asks(new Command("list", "Lists the accounts"), _ => new ListUsersRequest(0)),
            Asks(new Command("remove", "Removes an account, and ends its sessions on the leader") { Name },
                parse => new RemoveUserRequest(0, parse.GetRequiredValue(Name)),
                parse => Confirmation.IsAgreed(
                    parse,
                    ["This removes the account. Its connections are closed, and its password cannot be recovered."],
                    "the account's name",
                    parse.GetRequiredValue(Name))),
            Asks(new Command("password", "Generates a new password for an account and prints it; the old one stops working") { Name },
                parse => new UserPasswordRequest(0, parse.GetRequiredValue(Name))),
            Asks(new Command("repair", "Restores the application account's rights and the password that is in client.cnf"),
                _ => new RepairUserRequest(0),
                parse => Confirmation.IsAgreed(
                    parse,
                    [
                        "The password in client.cnf becomes valid, and one that was set with ALTER USER stops working.",
                        "If others know the password in client.cnf, run 'mysqlha user rotate' first.",
                    ],
                    "the command's name",
                    "repair")),
            Asks(new Command("rotate", "Gives the application's account a new password; the old one works until --finish") { Finish },
                parse => parse.GetValue(Finish) ? new FinishRotationRequest(0) : new RotatePasswordRequest(0)),
        };

        Command Asks(Command command, Func<ParseResult, UserRequest> requestOf, Func<ParseResult, bool>? agreed = null)
        {
            command.Options.Add(ClientOptions.Json);
            if (agreed is not null)
            {
                command.Options.Add(Confirmation.Yes);
            }

            return command.Client(async (parse, client, cancellation) =>
                agreed?.Invoke(parse) == false
                    ? ExitCodes.Refused
                    : await PrintAsync(parse, await client.AskAsync(requestOf(parse), cancellation)));
        }
    }

    private static async Task<int> PrintAsync(ParseResult parse, OperatorAnswer answer)
    {
        var output = parse.InvocationConfiguration.Output;
        if (parse.GetValue(ClientOptions.Json) || answer is not { Outcome: OperatorOutcome.Done, Users: { } users })
        {
            var code = await OperatorCall.PrintAsync(parse, answer);
            if (!parse.GetValue(ClientOptions.Json) && answer is { User: { } user, Password: { } password })
            {
                await output.WriteLineAsync($"user:     {PlainText.OneLine(user)}\npassword: {password}");
            }

            return code;
        }

        if (users.Count == 0)
        {
            await output.WriteLineAsync("no tool has an account; 'mysqlha user add' makes one");
            return ExitCodes.Ok;
        }

        var table = new TextTable("NAME", "FOR", "SCHEMA") { NoWrap = true };
        foreach (var one in users)
        {
            table.Add(one.Name, one.For, one.Schema ?? "-");
        }

        table.WriteTo(output);
        return ExitCodes.Ok;
    }
}
