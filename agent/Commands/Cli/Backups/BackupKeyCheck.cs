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
        var file = new Argument<string>("FILE")
        {
            Description = "Your copy of the backup key, from outside of the cluster",
        };
        var command = new Command(
            "check",
            "Checks that your copy of the backup key decrypts the backups, and records the check")
        {
            file, ClientOptions.Json,
        };
        return command.Client((parse, client, cancellation) =>
            RunAsync(parse, client, parse.GetRequiredValue(file), cancellation));
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, string file, CancellationToken cancellation)
    {
        BackupKeys keys;
        try
        {
            keys = BackupKeyFile.Read(file);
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
            var sealedBytes = Convert.FromBase64String(question.Sealed);
            var opened = KeptKey.Answer(keys, question.Name, sealedBytes);
            var request = new KeepKeyRequest(0, asked, opened);
            return await OperatorCall.SendAsync(parse, client, request, cancellation);
        }
        catch (BackupDamagedException)
        {
            return await PrintAsync(parse, backups.Key, isKey: false);
        }
    }

    private static Task<int> PrintAsync(ParseResult parse, string key, bool isKey)
    {
        var verb = isKey ? "has" : "does not have";
        var text = $"the file {verb} the backup key {key}, which encrypts the backups now";
        var outcome = isKey ? OperatorOutcome.Done : OperatorOutcome.Refused;
        var answer = new OperatorAnswer(outcome, new Reason(ReasonCodes.Backups, text));
        return OperatorCall.PrintAsync(parse, answer);
    }
}
