using MySqlHa.Supervision;
using Xunit;

namespace MySqlHa.Tests.Units.Fuzz;

public sealed class PreparedInLogTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("ha-xa").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    /// <summary>After an exception the agent would never learn that only a restart frees the applier.</summary>
    [Fact]
    public void An_encrypted_log_names_no_prepared_transaction()
    {
        File.WriteAllBytes(Path.Combine(_data, "binlog.000001"), [0xFD, .. "bin"u8, .. new byte[508]]);
        Assert.Empty(ErrantLog.Prepared(_data, new HashSet<string> { "X'77',X'',1" }, enough: 1, CancellationToken.None));
    }
}
