using System.Text;
using System.Text.Json.Serialization.Metadata;
using MySqlHa.Backups;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Units.Backups.Following;

namespace MySqlHa.Tests.Units.Fuzz;

/// <summary>Fuzz targets for backup data that is read from storage or supplied by users.</summary>
internal static class BackupTargets
{
    private const string Name = "cluster/log/0000000001/0000000001";

    public static readonly IReadOnlyList<FuzzTarget> All =
    [
        Keys(), Objects(), Manifests(), Logs(), Proofs(), Rows(), Documents(), Points(),
        StoredJson("turns", StandbySamples.Turn, BackupJson.Default.PrimaryTerm),
        StoredJson("notes of clusters", StandbySamples.Note, BackupJson.Default.ClusterNote),
    ];

    private static FuzzTarget StoredJson<T>(string name, string sample, JsonTypeInfo<T> type) where T : class
    {
        var keys = new BackupKeys([BackupKey.Make()]);
        return new FuzzTarget(name, [Encoding.UTF8.GetBytes(sample)], bytes =>
        {
            var vault = new BackupVault(MemoryStorage.Make(), keys, "cluster");
            vault.WriteAsync(name, bytes, CancellationToken.None).GetAwaiter().GetResult();
            _ = vault.ReadJsonAsync(name, type, CancellationToken.None).GetAwaiter().GetResult();
        }, e => e is BackupDamagedException);
    }

    /// <summary>Accepted keys must survive a round trip.</summary>
    private static FuzzTarget Keys() => new(
        "backup keys",
        [Encoding.UTF8.GetBytes("# ours\n" + BackupKeyText.Of(new BackupKeys([BackupKey.Make(), BackupKey.Make()])))],
        bytes =>
        {
            var taken = BackupKeyText.Parse(Encoding.UTF8.GetString(bytes));
            if (!BackupKeyText.Parse(BackupKeyText.Of(taken)).All.Select(k => k.Id).SequenceEqual(taken.All.Select(k => k.Id)))
            {
                throw new InvalidOperationException("accepted keys did not survive a round trip");
            }
        },
        e => e is FormatException);

    private static FuzzTarget Objects()
    {
        var keys = new BackupKeys([BackupKey.Make()]);
        byte[][] contents = [[], [1, 2, 3], [.. Enumerable.Repeat((byte)7, 500)]];
        return new FuzzTarget("sealed objects", [.. contents.Select(c => SealedObject.Seal(keys, Name, c))], bytes =>
        {
            var opened = SealedObject.Open(keys, Name, bytes);
            if (!contents.Any(c => c.AsSpan().SequenceEqual(opened)))
            {
                throw new InvalidOperationException("a changed object was opened");
            }
        }, e => e is BackupDamagedException);
    }

    private static FuzzTarget Logs()
    {
        var head = new LogHead
        {
            Epoch = 3, Number = 4, Previous = "00ff", Before = GtidSet.Parse("11111111-1111-1111-1111-111111111111:1-5"),
            Holds = GtidSet.Parse("11111111-1111-1111-1111-111111111111:6"), Until = DateTimeOffset.UnixEpoch, Server = "8.4.2",
        };
        return new FuzzTarget(
            "objects of the archived log",
            [
                LogObjectFormat.Write(new LogObject(head, [])),
                LogObjectFormat.Write(new LogObject(head, [.. Enumerable.Repeat((byte)9, 300)])),
            ],
            bytes => _ = LogObjectFormat.Read(Name, bytes).Head.Before.Union(LogObjectFormat.ReadHead(Name, bytes).Holds),
            e => e is BackupDamagedException);
    }

    private static FuzzTarget Proofs() => new(
        "results of proofs",
        [
            Encoding.UTF8.GetBytes("""
                {"format":1,"node":"db3","begun":"2026-03-01T00:00:00+00:00","ended":"2026-03-01T00:10:00+00:00",
                "moment":"2026-03-01T00:00:01+00:00","transactions":"11111111-1111-1111-1111-111111111111:1-5","copy":"c","compared":2,
                "bytes":5,"bytesCompared":4,
                "notCompared":[{"table":"shop.a","why":"it was altered meanwhile"}],"differences":["shop.b differs"],"problem":""}
                """),
        ],
        bytes =>
        {
            var read = ProofRecords.Parse(bytes, "p");
            if (read.NotCompared.Any(t => t is null) || read.Differences.Any(d => d is null))
            {
                throw new InvalidOperationException("an accepted result cannot be displayed");
            }
        },
        e => e is BackupDamagedException);

    private static FuzzTarget Manifests() => new(
        "manifests of base copies",
        [
            Encoding.UTF8.GetBytes("""
                {"format":1,"transactions":"11111111-1111-1111-1111-111111111111:1-5","begun":"2026-03-01T00:00:00+00:00",
                "ended":"2026-03-01T00:10:00+00:00","node":"db1","server":"8.4.2","settings":{"lower_case_table_names":"0"},
                "files":[{"path":"ibdata1","length":12},{"path":"shop/orders.ibd","length":20}],"partLength":16,"parts":["00","01"]}
                """),
        ],
        bytes =>
        {
            if (CopyManifests.Parse(bytes, "m").Files.Any(f => f.Path.StartsWith('/') || f.Path.Split('/').Contains("..")))
            {
                throw new InvalidOperationException("a file outside the folder was accepted");
            }
        },
        e => e is BackupDamagedException);

    private static FuzzTarget Rows()
    {
        byte[] map = [.. new byte[8], 1, 115, 0, 1, 116, 0, 7, 3, 246, 19, 254, 16, 17, 252, 9, 4, 2, 1, 254, 9, 1, 1, 0, 1, 0];
        byte[] row = [0, 1, 0, 0, 0, 129, 5, 127, 255, 255, 246, 1, 97, 1, 1, 9, 9, 9, 9, 2, 7, 7];
        byte[] events = [.. MadeUpBackups.Event(19, map), .. MadeUpBackups.Event(31, [.. new byte[8], 2, 0, 7, 127, 127, .. row, .. row])];
        using var packer = new ZstdSharp.Compressor();
        return new FuzzTarget("rows of transactions", [events, MadeUpBackups.Event(40, [2, 1, 0, 0, .. packer.Wrap(events)])], bytes =>
        {
            var rows = new List<RowChange>();
            var content = new TransactionContent(hasChecksums: false, rows.Add);
            bytes.Chunk(50).ToList().ForEach(piece => content.Add(piece));
            foreach (var (table, before, after) in content.IsPartial ? [] : rows)
            {
                _ = LoggedTable.Cells(new ByteCursor((before ?? after)!.Value), table.Columns)
                    .Zip(table.Columns, (cell, column) => cell is null ? null
                        : LoggedCell.Of(column, cell.Value, isUnsigned: false, characterSet: null)).ToList();
            }
        }, e => e is InvalidDataException);
    }

    /// <summary>Whatever a document holds, its strings stay within their quotes.</summary>
    private static FuzzTarget Documents() => new(
        "binary JSON",
        [[0, 1, 0, 32, 0, 11, 0, 1, 0, 2, 12, 0, 59, 2, 0, 20, 0, 12, 10, 0, 15, 14, 0, 3, 39, 59, 39, 246, 4, 4, 2, 129, 5], [5, 1, 0]],
        bytes =>
        {
            var parts = CellWriter.Literal(JsonCell.Of(bytes)).Split('\'');
            if (parts.Length % 2 == 0 || parts.Where((part, n) => part.AsSpan().ContainsAny(n % 2 == 0 ? ";#/`\"\\" : "\\\n")).Any())
            {
                throw new InvalidOperationException("a value became SQL");
            }
        },
        e => e is InvalidDataException);

    private static FuzzTarget Points() => new(
        "restore points",
        ["2026-03-01 15:20:00.123456789 +01:00"u8.ToArray(), "99999 days ago"u8.ToArray(), "0001-01-01T00:00+00"u8.ToArray()],
        bytes => _ = RestorePoint.Parse(Encoding.UTF8.GetString(bytes), before: false, out var why)?.ToString()
            ?? throw new InvalidDataException(why),
        e => e is InvalidDataException);
}
