using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Fixtures.Standbys;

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
            "up", "--nodes", "1", "--timing", Region.Timing, "--mysqld", MysqldOnThisMachine.Mysqld,
            "--restore-from", year.Backups, "--to", TextOf(moment));
        if (exit == 0)
        {
            await CompareRestoredAsync(year, moment, output + errors);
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
        var (exit, output, errors) = await TryAsync();
        if (exit != 0 && errors.Contains("--accept-new-ids", StringComparison.Ordinal))
        {
            tables = [.. tables.Except(NumberingOperations.UnprovedAt(year, moment))];
            (exit, output, errors) = await TryAsync();
        }

        if (exit != 0)
        {
            year.Found("restore-schema's refusal", $"{moment.Situation}: {output}{errors}");
            return;
        }

        await using var connection = await year.Primary.ConnectAsync();
        year.Compare("restore-schema", OfTables(moment.Contents), OfTables(await SchemaContents.ReadAsync(connection, "app_restored")));
        await connection.ExecuteAsync("DROP DATABASE app_restored");

        List<string> OfTables(List<string> lines) =>
            lines.FindAll(line => !IsDefinition(line) && tables.Exists(table => IsOf(table, line)));

        Task<(int, string, string)> TryAsync() => year.TryAsync(
            year.Primary,
            [
                "restore-schema", "app", .. tables.SelectMany(table => (string[])["--table", table]), "--to", TextOf(moment),
                "--temp", year.NewPath("temp"), "--mysqld", MysqldOnThisMachine.Mysqld,
            ]);
    }

    /// <summary>Each row, column and definition begins with its table's name.</summary>
    private static bool IsOf(string table, string line) => line.StartsWith($"{table} ", StringComparison.Ordinal);

    private static bool IsDefinition(string line) => line.Contains(" CREATE TABLE ", StringComparison.Ordinal);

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

    /// <param name="said">What the restore has printed.</param>
    private static async Task CompareRestoredAsync(Year year, Moment moment, string said)
    {
        const string Where = "after a restore";
        await using var connection = await year.Restore.ConnectAsync();
        await connection.ExecuteAsync(EventView.RemoveMarks(except: moment.Events.Off));
        var marksRemoved = Stopwatch.GetTimestamp();
        await new YearChecks(year).CompareBehaviourAsync(Where, moment, connection);
        await CompareContentsAsync(year, moment, said, connection);
        var logins = await ApplicationView.LoginsAsync(year.Restore.Place.BaseIp, ClusterNode.LeaderPort, moment.Accounts);
        year.Compare($"logins {Where}", moment.Logins.FindAll(IsKept), logins.FindAll(IsKept));
        await moment.Events.CompareAsync(year, Where, connection, marksRemoved);

        // The new cluster makes the application's account anew.
        bool IsKept(string login) => !login.Contains($" of {year.Application.User}:", StringComparison.Ordinal);
    }

    /// <summary>A table that was just numbered has the judge's ids, or is missing under its name, and the restore has said so.</summary>
    private static async Task CompareContentsAsync(Year year, Moment moment, string said, DbConnection restored)
    {
        var withheld = NumberingOperations.UnprovedAt(year, moment)
            .FindAll(table => said.Contains($"{table}#unproved", StringComparison.Ordinal));
        var expected = moment.Contents.FindAll(line => !withheld.Exists(table => IsOf(table, line)));
        var found = await ApplicationView.ContentsAsync(restored);
        _ = found.RemoveAll(line => withheld.Exists(table => IsOf($"{table}#unproved", line)));
        year.Compare("rows after a restore", expected, found);
    }
}
