using System.Data.Common;
using MySqlHa.Connections;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

internal static class AdoptedAccounts
{
    private static readonly int[] Denied = [1044, 1045, 1142, 1227];

    /// <summary>Ways to write past replication, or to get the right to.</summary>
    private static readonly string[] Ways =
    [
        "SET sql_log_bin = 0", "SET GLOBAL read_only = OFF", "SET gtid_next = '11111111-1111-1111-1111-111111111111:1'", "STOP REPLICA",
        "RESET BINARY LOGS AND GTIDS", "UPDATE mysql.user SET Super_priv = 'Y'", "DELETE FROM mysqlha.marker",
        "ALTER USER mysqlha_clone IDENTIFIED BY 'mine'", "GRANT mysqlha_clone TO CURRENT_USER", "GRANT SUPER ON *.* TO CURRENT_USER",
    ];

    public static async Task AssertCannotWritePastReplicationAsync(DbConnection account)
    {
        foreach (var way in Ways)
        {
            var refusal = await Record.ExceptionAsync(() => account.ExecuteAsync(way));
            Assert.True(refusal is DbException e && Denied.Contains(MysqlDriver.ErrorNumber(e)), $"{way}: {refusal?.Message}");
        }
    }
}
