using System.Text;
using MySqlHa.Auditing;
using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Units.Auditing;

namespace MySqlHa.Tests.Units.Fuzz;

/// <summary>Clients write most of the general log, and whoever reaches the backups' place can name an object.</summary>
internal static class AuditTargets
{
    private static readonly WrittenLog Log = new WrittenLog().Login(7, "anna").Login(9, "mysqlha_clone", "10.0.0.2")
        .Query(9, ProxyNotes.StatementOf([new ProxiedClient(7, "192.0.2.1") { From = "a" }]))
        .Query(7, "SET sql_mode = CONCAT(@@sql_mode, 'ANSI')").Query(7, "USE `shop`").Add(7, "Change user", "b@c on d using Socket")
        .Add(7, "Execute", "SELECT \"a\\\"\", '\u00bf\\'' /*! `b` */ /* 1 /* */ $a$ FROM shop.customers -- c")
        .Add(7, "Field List", "t ").Add(8, "Connect", "Access denied");

    public static IEnumerable<FuzzTarget> All =>
    [
        new("the general log", [Log.Bytes], bytes => WrittenLog.Read(new MemoryStream(bytes)), _ => false),
        new("objects of the audit", [AuditFormat.Write([new AuditBatch("db1", 1, 2, ["db1"], Log.Records())])],
            bytes => AuditFormat.Read("name", bytes), e => e is BackupDamagedException),
        new("names of the audit's objects", [Encoding.ASCII.GetBytes(new AuditObject("n", 1, 1_800_000_000_000, 400).Name)],
            bytes => AuditObject.IsKept(new StoredObject(Encoding.Latin1.GetString(bytes), 0, default), default), _ => false),
    ];
}
