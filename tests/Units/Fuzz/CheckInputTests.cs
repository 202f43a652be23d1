using MySqlHa.Cli;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Supervision;
using MySqlHa.Tables;
using MySqlHa.Tests.Support;
using MySqlHa.Verification;
using Xunit;

namespace MySqlHa.Tests.Units.Fuzz;

/// <summary>What the checks of the data parse: statements, names, mysqld's log, pages, and their own record.</summary>
public sealed class CheckInputTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly Random _random = new(39);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("ALTER TABLE t ADD id INT AUTO_INCREMENT PRIMARY KEY", "s.t", true)]
    [InlineData("/*!40000 alter table o.t add id serial */", "o.t", true)]
    [InlineData("-- note\nALTER TABLE \"t\" MODIFY at TIMESTAMP", "s.t", true)]
    [InlineData("ALTER TABLE t IMPORT TABLESPACE", "s.t", true)]
    [InlineData("ALTER TABLE t AUTO_INCREMENT = 5, ADD `serial` INT COMMENT 'MODIFY'", "s.t", false)]
    [InlineData("CREATE TABLE IF NOT EXISTS t (id SERIAL)", "s.t", false)]
    [InlineData("CREATE UNIQUE INDEX i ON `a.b` (v)", "s.`a.b`", false)]
    [InlineData("CREATE TABLESPACE t", null, null)]
    public void A_statement_names_its_table_and_whether_it_computes_rows(string statement, string? table, bool? computes)
    {
        var read = TableStatement.Read("s", statement);
        Assert.Equal((table, computes), (read?.Table.ToString(), read?.ComputesRows));
    }

    [Fact]
    public void Any_name_is_read_back_from_a_statement_and_from_the_command_line()
    {
        for (var round = 0; round < 2000; round++)
        {
            var (table, next) = (new TableName(Text(), Text()), new TableName(Text(), Text()));
            var statement =
                $"{Gap()}ALTER{Gap()}TABLE{Gap()}{Sql.Name(table)}{Gap()}COMMENT {Sql.Quoted(Text())}, RENAME TO {Sql.Name(next)}";
            var read = TableStatement.Read("other", statement)!;
            Assert.Equal((table, next, false), (read.Table, read.NewNames.Single(), read.ComputesRows));
            Assert.Equal([table.Schema, table.Name], CompareCommand.PartsOf(table.ToString()));
            Assert.Null(Record.Exception(() => TableStatement.Read("s", statement[.._random.Next(statement.Length)] + Text())));
        }

        string Gap() => _random.GetItems([" ", "\r\n", "/* ` SERIAL ' */", " # MODIFY `\n"], 1)[0];
    }

    [Theory]
    [InlineData("[ERROR] [MY-011906] [InnoDB] Database page corruption on disk or a failed file read of page", true, true)]
    [InlineData("[ERROR] [MY-013183] [InnoDB] Assertion failure: fut0lst.ic:82:addr.page == FIL_NULL || addr.boffset", true, true)]
    [InlineData("[ERROR] [MY-013183] [InnoDB] Assertion failure: btr0pcur.cc:339:cur_page == prev_of_next thread 1", true, true)]
    [InlineData("[ERROR] [MY-013183] [InnoDB] Assertion failure: srv0srv.cc:1879:ib::fatal triggered thread 1", false, false)]
    [InlineData("[ERROR] [MY-012646] [InnoDB] File ./ibdata1: 'open' returned OS error 71. Cannot continue operation", false, true)]
    [InlineData("[ERROR] [MY-000067] [Server] unknown variable 'corrupt=1'.", false, false)]
    [InlineData("[ERROR] [MY-012956] [InnoDB] Cannot allocate memory for the buffer pool", false, false)]
    [InlineData("[ERROR] [MY-010584] [Repl] Duplicate entry ' 0 [ERROR] [MY-011906] [InnoDB] '", false, false)]
    public void A_line_of_the_log_counts_once_and_only_if_it_is_about_damage(string line, bool whileRunning, bool afterFailedStart)
    {
        var log = new DamageLog(_folder.File("log"));
        foreach (var (startFailed, counts) in new[] { (false, whileRunning), (true, afterFailedStart) })
        {
            File.AppendAllText(_folder.File("log"), $"{Text()}\n2026-01-01T00:00:00.000000Z 1 {line}\n");
            Assert.Equal((counts, null), (log.ReadNew(startFailed).Damage is not null, log.ReadNew(startFailed).Damage));
        }
    }

    [Fact]
    public void No_file_of_random_bytes_passes_as_pages()
    {
        for (var round = 0; round < 100; round++)
        {
            var (size, bytes) = (4096 << _random.Next(5), new byte[_random.Next(200_000)]);
            _random.NextBytes(bytes.AsSpan(0, _random.Next(bytes.Length)));
            bytes.AsSpan(Math.Min(54, bytes.Length), bytes.Length < 58 ? 0 : 4).Clear(); // neither compressed nor encrypted
            File.WriteAllBytes(_folder.File("t.ibd"), bytes);
            using var file = new PageFile(_folder.Path, "t.ibd", size);
            Assert.Equal(0, file.Check(0, new byte[1 << 20])[0].Number);
        }
    }

    [Fact]
    public void Positions_survive_a_restart_and_a_damaged_record_is_no_error()
    {
        var pass = new RowsPass(DateTimeOffset.UnixEpoch, new SchemaObject("table", "s", "t"), new TablePosition("1", "7"));
        var ledger = new CheckLedger(_folder.File("checks"), _ => { });
        ledger.Update(_ => new CheckRecord(new DataChecks { Altered = [new AlteredTable(1)] }, pass, new PagesPass(pass.Began, "a", 3)));
        ledger.Save();
        var read = new CheckLedger(_folder.File("checks"), _ => { }).Record;
        Assert.Equal((pass, 3, 1), (read.Rows, read.Pages!.Page, read.Checks.Altered[0].Id));
        for (var round = 0; round < 1000; round++)
        {
            var bytes = File.ReadAllBytes(_folder.File("checks"));
            bytes[_random.Next(bytes.Length)] = (byte)_random.Next(128);
            Assert.NotNull(CheckLedger.Read(bytes).Checks);
        }
    }

    private string Text() => string.Concat(
        _random.GetItems(["a", "ü", "`", "'", "\"", ".", " ", "\\", "/*", "*/", "#", "-- ", "SERIAL", "("], 1 + _random.Next(6)));
}
