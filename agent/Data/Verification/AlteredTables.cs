using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tables;

namespace MySqlHa.Verification;

/// <summary>On the leader: lists tables whose rows each server has computed by itself, and names tables without a key.</summary>
internal sealed class AlteredTables
{
    /// <summary>Ids begin at a random number below this, so that they do not meet those of an earlier leader.</summary>
    private const long FirstIds = 1L << 48;

    /// <summary>A dump may add its keys at the end, so tables are named only after DDL has paused for this time.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly NewNames _withoutKey = new();
    private readonly IVerifiedNode _node;
    private readonly CheckLedger _ledger;
    private readonly AlteredFile _file;
    private readonly AlteredQueue _queue;
    private DefinitionLog? _log;
    private long? _definedAt = Stopwatch.GetTimestamp();
    private long _listedVersion = -1;

    /// <summary>The epoch and the members' versions for which the foreign keys were last listed; empty: all run one series.</summary>
    private string _mixed = "";

    /// <summary>The tables' files before all statements that are not read yet.</summary>
    private TableFiles _files = TableFiles.Unknown;
    private bool _filesAreOld = true;

    /// <summary>Newer files. They count only after the log was read again, because they may show statements that are unread.</summary>
    private (TableFiles Files, long LastId)? _newer;

    public AlteredTables(IVerifiedNode node, CheckLedger ledger)
    {
        _node = node;
        _ledger = ledger;
        _file = new AlteredFile(Path.Combine(node.StateDirectory, "altered.json"));
        _queue = new AlteredQueue(_file.Read(ledger.Record.Checks), Random.Shared.NextInt64(FirstIds));
    }

    /// <summary>Reads the new statements, and drops tables that all other members have compared. Thread-safe.</summary>
    public void Update(CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (_node.Self is not { Mysqld: MysqldState.Running })
            {
                _log = null;
                ForgetFiles();
                return;
            }

            if (_node.View is not { Leader: { } leader } view)
            {
                return;
            }

            var leads = leader == view.Self;
            if (_log is null || !leads)
            {
                _log ??= new DefinitionLog(_node.MysqldDirectory);
                _log.SkipToEnd();
            }

            if (leads)
            {
                WatchSeries(view);
                ReadLog(_log, cancellation);
                _queue.Confirm([.. view.Members.Where(m => m.Id != view.Self && m.IsMember())]);
            }
            else
            {
                _queue.Clear();
                _mixed = "";
                ForgetFiles();
            }

            Report();
        }
    }

    /// <summary>After DDL: finds out which tables it has rebuilt.</summary>
    public async Task ReadFilesAsync(CancellationToken cancellation)
    {
        long lastId;
        lock (_gate)
        {
            if (!_filesAreOld || _node.Self is not { Role: MemberRole.Leader })
            {
                return;
            }

            _filesAreOld = false;
            lastId = _queue.LastId;
        }

        var begun = Stopwatch.GetTimestamp();
        await using var server = new TableReader(_node.Agent, cancellation);
        var outcome = await Outcomes.OfAsync(() => TableFiles.ReadAsync(server), () => "the tables' files");
        lock (_gate)
        {
            _newer = outcome switch
            {
                Outcome<TableFiles>.Done done => (done.Value, lastId),
                Outcome<TableFiles>.Failed => (TableFiles.Unknown, lastId),
                _ => null,
            };
            _filesAreOld |= _newer is null;
        }

        var took = Stopwatch.GetElapsedTime(begun);
        Update(cancellation);
        await Task.Delay(took, cancellation);
    }

    public void Save()
    {
        QueuedTable[] tables;
        long version;
        lock (_gate)
        {
            version = _queue.Version;
            if (!_file.IsDue(version))
            {
                return;
            }

            tables = [.. _queue.Tables];
        }

        _file.Save(tables, version);
    }

    public async Task NameTablesWithoutKeyAsync(CancellationToken cancellation)
    {
        var ddlHasPaused = _definedAt is { } at && Stopwatch.GetElapsedTime(at) >= Quiet;
        if (_node.Self is not { Role: MemberRole.Leader } || !ddlHasPaused)
        {
            return;
        }

        _definedAt = null;
        await using var server = new TableReader(_node.Agent, cancellation);
        var withoutKey = await server.UseAsync(UserSchemas.WithoutKeyAsync);
        var tables = _withoutKey.Among(withoutKey.Select(t => t.ToString()));
        if (tables is not null)
        {
            _node.ReportEvent(new Reason(EventCodes.NoKey, KeyAdvice.For(tables)));
        }
    }

    /// <summary>
    /// Another series may give a column's REFERENCES another meaning. What an earlier leader has listed is not known, so each one begins
    /// with all foreign keys. No switchover, and so no step of an upgrade or its way back, passes that comparison.
    /// </summary>
    private void WatchSeries(ClusterView view)
    {
        var versions = view.Members.Where(m => m.IsMember() && m.MysqlVersion.Length > 0).Select(m => m.MysqlVersion).ToList();
        var before = _mixed;
        _mixed = versions.Exists(version => MysqlVersions.CompareSeries(version, versions[0]) != 0)
            ? $"{view.Epoch} {string.Join(' ', versions)}"
            : "";
        if (_mixed.Length > 0 && _mixed != before)
        {
            _queue.AddForeignKeys();
        }
    }

    private void ReadLog(DefinitionLog log, CancellationToken cancellation)
    {
        foreach (var statement in log.ReadNew(cancellation))
        {
            _queue.Add(statement, _files);
            if (_mixed.Length > 0 && statement.HasColumnReference)
            {
                _queue.AddForeignKeys();
            }

            _definedAt = Stopwatch.GetTimestamp();
            _filesAreOld = true;
        }

        if (_newer is var (files, lastId))
        {
            _queue.Decide(files, lastId);
            _files = files;
            _newer = null;
        }
    }

    private void ForgetFiles()
    {
        _files = TableFiles.Unknown;
        _newer = null;
        _filesAreOld = true;
    }

    private void Report()
    {
        if (_listedVersion != _queue.Version)
        {
            _listedVersion = _queue.Version;
            var listed = _queue.Listed();
            _ledger.UpdateChecks(checks => checks with { Altered = listed, Unlisted = _queue.Tables.Count - listed.Length });
        }
    }
}
