using MySqlHa.Runtime;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>Tests which files of a data directory count as copied by a clone, and which as replaced.</summary>
public sealed class DataSizeJobTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mha-size-").FullName;

    [Fact]
    public void Logs_are_replaced_and_not_copied()
    {
        Write("ibdata1", 100);
        Write("undo_001", 20);
        Write("shop/orders.ibd", 3_000);
        Write("binlog.000001", 1 << 20);
        Write("#innodb_redo/#ib_redo1", 50_000);
        var measured = DataSizeJob.Measure(_folder);
        Assert.Equal(3_120, measured.Data);
        Assert.True(measured.Room > 1 << 20, $"{measured.Room}");
    }

    [Fact]
    public void A_node_without_data_reports_the_free_space_of_its_disk()
    {
        var measured = DataSizeJob.Measure(Path.Combine(_folder, "none"));
        Assert.Equal(0, measured.Data);
        Assert.True(measured.Room > 0, $"{measured.Room}");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void Write(string name, int bytes)
    {
        var path = Path.Combine(_folder, name);
        _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, new byte[bytes]);
    }
}
