using System.Diagnostics;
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

    /// <summary>As after a disaster, a new cluster begins on another machine, and knows only the place of the backups.</summary>
    public static async Task RestoreAsync(Year year, Random random)
    {
        var moment = await ChooseMomentAsync(year, random);
        var (exit, output, errors) = await year.TryOnAsync(
            year.NewMachine(), year.Restore,
            "up", "--nodes", "1", "--restore-from", year.Backups, "--to", TextOf(moment), "--mysqld", MysqldOnThisMachine.Mysqld);
        if (exit == 0)
        {
            await CompareRestoredAsync(year, moment);
        }
        else
        {
            year.Found("restore's refusal", $"{moment.Situation}: {output}{errors}");
        }

        _ = await year.RunAsync(year.Restore, "down", "--yes");
    }

    public static async Task RestoreSchemaAsync(Year year, Random random)
    {
        var moment = await ChooseMomentAsync(year, random);
        var tables = random.Next(4) == 0 ? ["entries"] : moment.PlainTables;
        string[] words =
        [
            "restore-schema", "app", .. tables.SelectMany(table => new[] { "--table", table }), "--to", TextOf(moment),
            "--temp", year.NewPath("temp"), "--mysqld", MysqldOnThisMachine.Mysqld,
        ];
        var (exit, output, errors) = await year.TryAsync(year.Primary, words);
        if (exit != 0)
        {
            year.Found("restore-schema's refusal", $"{moment.Situation}: {output}{errors}");
            return;
        }

        await using var connection = await year.Primary.ConnectAsync();
        year.Compare("restore-schema", OfTables(moment.Contents), OfTables(await SchemaContents.ReadAsync(connection, "app_restored")));
        await connection.ExecuteAsync("DROP DATABASE app_restored");

        // A row or a column begins with its table's name, and so does a definition, which has several lines.
        List<string> OfTables(List<string> lines) =>
            lines.FindAll(line => line.Split(' ') is [var table, _, ..] && tables.Contains(table) && !line.Contains('\n', StringComparison.Ordinal));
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

    private static async Task CompareRestoredAsync(Year year, Moment moment)
    {
        const string Where = "after a restore";
        await using var connection = await year.Restore.ConnectAsync();
        await connection.ExecuteAsync(EventView.RemoveMarks(except: moment.Events.Off));
        var marksRemoved = Stopwatch.GetTimestamp();
        await new YearChecks(year).CompareBehaviourAsync(Where, moment, connection);
        year.Compare($"rows {Where}", moment.Contents, await ApplicationView.ContentsAsync(connection));
        var logins = await ApplicationView.LoginsAsync(year.Restore.Place.BaseIp, ClusterNode.LeaderPort, moment.Accounts);
        year.Compare($"logins {Where}", moment.Logins.FindAll(IsKept), logins.FindAll(IsKept));
        await moment.Events.CompareAsync(year, Where, connection, marksRemoved);

        // The new cluster makes the application's account anew.
        bool IsKept(string login) => !login.Contains($" of {year.Application.User}:", StringComparison.Ordinal);
    }
}
