using System.Globalization;
using System.Text.Json.Nodes;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Fixtures.ServerHarness;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Operations that make or use backups.</summary>
internal static class BackupOperations
{
    public static Task CopyAsync(Year year, Random random) =>
        year.RunAsync(year.Running[random.Next(year.Running.Length)], "backup", "now", "--queue");

    public static Task VerifyAsync(Year year, Random random) => year.RunAsync(year.Primary, "backup", "verify", "--wait", "--queue");

    /// <summary>The judge never gets the mistake.</summary>
    public static async Task UndoAsync(Year year, Random random)
    {
        var mistake = random.Next(2) == 0 ? "DELETE FROM app.prices WHERE id > 1" : "UPDATE app.prices SET price = 0";
        year.Note($"{mistake};");
        await year.Primary.DoAsync(mistake);
        await UntilArchivedAsync(year, DateTimeOffset.UtcNow);
        var found = JsonNode.Parse(await year.RunAsync(year.Primary, "backup", "find", "--table", "app.prices", "--json"))!.AsArray();
        var newest = found.MaxBy(transaction => (DateTimeOffset)transaction!["committed"]!)!;
        _ = await year.RunAsync(year.Primary, "undo", (string)newest["gtid"]!, "--apply", "--yes");
    }

    /// <summary>As after a disaster, the command knows only the place of the backups.</summary>
    public static async Task RestoreAsync(Year year, Random random)
    {
        var moment = await ChooseMomentAsync(year, random);
        var home = Directory.CreateDirectory(year.NewPath("restored")).FullName;
        string[] words =
        [
            "restore", "--backups", year.Backups, "--key", year.Primary.Place.BackupKeyFile, "--to", TextOf(moment),
            "--mysqld", MysqldOnThisMachine.Mysqld, "--data", $"{home}/data",
        ];
        year.Note($"mysqlha {string.Join(' ', words)}");
        var (exit, output, errors) = await MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(10), words);
        if (exit == 0)
        {
            year.Compare("restore", moment.Contents.FindAll(IsExact), (await ReadRestoredAsync(home)).FindAll(IsExact));
        }
        else
        {
            year.Found("restore's refusal", $"{moment.Situation}: {output}{errors}");
        }

        Directory.Delete(home, recursive: true);

        // A row begins with its table's name. Its number may differ only if the command has said so.
        bool IsExact(string line) =>
            !$"{output}{errors}".Contains($"numbers the rows of app.{line.Split(' ')[0]} (", StringComparison.Ordinal);
    }

    public static async Task RestoreSchemaAsync(Year year, Random random)
    {
        var moment = await ChooseMomentAsync(year, random);
        var (exit, output, errors) = await year.TryAsync(
            year.Primary,
            "restore-schema", "app", "--table", "entries", "--to", TextOf(moment),
            "--temp", year.NewPath("temp"), "--mysqld", MysqldOnThisMachine.Mysqld);
        if (exit != 0)
        {
            year.Found("restore-schema's refusal", $"{moment.Situation}: {output}{errors}");
            return;
        }

        await using var connection = await year.Primary.ConnectAsync();
        year.Compare("restore-schema", Entries(moment.Contents), Entries(await SchemaContents.ReadAsync(connection, "app_restored")));
        await connection.ExecuteAsync("DROP DATABASE app_restored");

        static List<string> Entries(List<string> lines) =>
            lines.FindAll(line => line.StartsWith("entries 3", StringComparison.Ordinal)); // the digits of an id, in hex
    }

    private static string TextOf(Moment moment) =>
        moment.Time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);

    /// <summary>Prefers the latest situation from which nothing was restored under the present primary.</summary>
    private static async Task<Moment> ChooseMomentAsync(Year year, Random random)
    {
        var present = year.Moments[^1].Situation;
        var untried = year.Moments.FindLast(one => one.Situation != present && !year.Restored.Contains((one.Situation, year.Primary)));
        var candidates = year.Moments.FindAll(one => untried is null || one.Situation == untried.Situation);
        var moment = candidates[random.Next(candidates.Count)];
        _ = year.Restored.Add((moment.Situation, year.Primary));
        await UntilArchivedAsync(year, moment.Time);
        return moment;
    }

    private static Task UntilArchivedAsync(Year year, DateTimeOffset time) =>
        year.Primary.UntilViewAsync("the log is archived", view => view.Backups?.ArchivedUntil > time);

    private static async Task<List<string>> ReadRestoredAsync(string home)
    {
        var socket = $"{home}/plain.sock";
        using var server = PlainServer.Run(
            home, $"--datadir={home}/data", $"--socket={socket}",
            "--skip-grant-tables", "--performance-schema=OFF", "--event-scheduler=OFF");
        try
        {
            await using var root = MysqlDriver.Local(socket, "root", "");
            await PlainServer.OpenAsync(root, server, home);
            return await ApplicationView.ContentsAsync(root);
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
        }
    }
}
