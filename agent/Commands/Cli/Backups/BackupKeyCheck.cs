using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha backup key check FILE</c>: checks that a copy of the key opens the cluster's backups.</summary>
internal static class BackupKeyCheck
{
    public static Command Build()
    {
        var file = new Argument<string>("FILE") { Description = "Your copy of the backup key, from outside of the cluster" };
        var command = new Command("check", "Checks that your copy of the backup key decrypts the backups, and records the check")
        {
            file, ClientOptions.Json,
        };
        return command.Client(async (parse, client, cancellation) =>
        {
            BackupKeys keys;
            try
            {
                keys = BackupKeyFile.Read(parse.GetRequiredValue(file));
            }
            catch (BackupKeyException e)
            {
                throw new ClientException(ExitCodes.Error, e.Message);
            }

            var view = await client.ViewAsync(cancellation);
            var asked = view.Leader ?? view.Self;
            var answer = await client.AskAsync(new ListBackupsRequest(0, asked), cancellation);
            if (answer.Backups is not { } backups)
            {
                return await OperatorCall.PrintAsync(parse, answer);
            }

            if (backups.Question is not { } question)
            {
                // A copy of the key was checked before, but this may be another file.
                return await PrintAsync(parse, backups.Key, keys.All.Any(k => k.Id == backups.Key));
            }

            try
            {
                var opened = KeptKey.Answer(keys, question.Name, Convert.FromBase64String(question.Sealed));
                return await OperatorCall.PrintAsync(parse, await client.AskAsync(new KeepKeyRequest(0, asked, opened), cancellation));
            }
            catch (BackupDamagedException)
            {
                return await PrintAsync(parse, backups.Key, isKey: false);
            }
        });
    }

    private static Task<int> PrintAsync(ParseResult parse, string key, bool isKey)
    {
        var text = $"the file {(isKey ? "has" : "does not have")} the backup key {key}, which encrypts the backups now";
        var outcome = isKey ? OperatorOutcome.Done : OperatorOutcome.Refused;
        return OperatorCall.PrintAsync(parse, new OperatorAnswer(outcome, new Reason("backups", text)));
    }
}
