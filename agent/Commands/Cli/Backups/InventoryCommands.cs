using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha backup delete</c> and <c>backup accept-loss</c>: they change the inventory, and need no node.</summary>
internal static class InventoryCommands
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The name from 'backup now --name'" };

    public static Command Delete()
    {
        var command = new Command("delete", "Deletes a named base copy, as soon as the retention no longer needs it")
        {
            Name, Confirmation.Yes, ClientOptions.Json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(Name) is { Tokens: [{ Value: var name }] } && CopyNaming.WrongName(name) is { } why)
            {
                result.AddError($"NAME: '{PlainText.OneLine(name)}' {why}");
            }
        });
        return Changing(command, DeleteAsync);
    }

    public static Command AcceptLoss()
    {
        var command = new Command("accept-loss", "Ends the problem 'backups' for the base copies and the log that have vanished so far")
        {
            ClientOptions.Json,
        };
        return Changing(command, AcceptAsync);
    }

    /// <param name="change">Returns what it has done.</param>
    private static Command Changing(Command command, Func<ParseResult, Inventory, CancellationToken, Task<string>> change)
    {
        BackupSource.AddTo(command, writes: true);
        command.SetAction((parse, cancellation) =>
            BackupSource.RunAsync(parse, "nothing was deleted", () => RunAsync(parse, cancellation), cancellation));
        return command;

        async Task RunAsync(ParseResult parse, CancellationToken cancellation)
        {
            await using var source = await BackupSource.OpenAsync(parse, null, cancellation);
            var inventory = await Inventory.ReadAsync(source.Vault, cancellation);
            await inventory.RequireKeyAsync(cancellation);
            var done = await change(parse, inventory, cancellation);
            _ = await OperatorCall.PrintAsync(parse, new OperatorAnswer(OperatorOutcome.Done, new Reason(ReasonCodes.Backups, done)));
        }
    }

    private static async Task<string> DeleteAsync(ParseResult parse, Inventory inventory, CancellationToken cancellation)
    {
        var name = parse.GetRequiredValue(Name);
        var ids = inventory.Find(name);
        var copy = $"the base copy {string.Join(" and ", ids)}";
        if (!Confirmation.IsGiven(parse, "that a base copy is deleted", [$"This gives up {copy}."], "its name", name))
        {
            throw new ClientException(ExitCodes.Refused, "nothing was deleted");
        }

        foreach (var id in ids)
        {
            await inventory.UnnameAsync(id, cancellation);
        }

        return $"the name {name} is free; the cluster deletes {copy} as soon as the retention no longer needs it";
    }

    private static async Task<string> AcceptAsync(ParseResult parse, Inventory inventory, CancellationToken cancellation)
    {
        var losses = inventory.Losses.ToList();
        await inventory.AcceptLossesAsync(cancellation);
        return losses.Count == 0 ? "no loss is recorded" : $"accepted: {string.Join("; ", losses)}";
    }
}
