using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Fuzz;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

public sealed class BinlogArchiveTests
{
    private static readonly Guid Source = Guid.Parse("11111111-1111-1111-1111-111111111111");

    /// <summary>
    /// Three days of logs are hundreds of gigabytes. The first log here would be archived if more than its header were read.
    /// </summary>
    [Fact]
    public async Task Logs_are_read_in_full_only_if_their_headers_do_not_rule_them_out()
    {
        using var home = new TemporaryDirectory();
        var data = Directory.CreateDirectory(Path.Combine(home.Path, "data")).FullName;
        await File.WriteAllBytesAsync(Path.Combine(data, "binlog.000001"), new LogWriter().Head(Source, 10).Rows(Source, 0).ToBytes());
        await File.WriteAllBytesAsync(Path.Combine(data, "binlog.000002"), new LogWriter().Head(Source, 12).Rows(Source, 13).ToBytes());
        await File.WriteAllBytesAsync(Path.Combine(data, "binlog.000003"), new LogWriter().Head(Source, 13).Rows(Source, 14).ToBytes());

        var (_, manifest) = await BinlogArchive.ArchiveAsync(
            data, GtidSet.Of(Source.ToString(), 13, 15), home.File("archive"), DateTimeOffset.UnixEpoch, CancellationToken.None);

        Assert.Equal(["binlog.000002", "binlog.000003"], manifest.Files.Select(f => f.Name));
        Assert.Equal(GtidSet.Of(Source.ToString(), 15), manifest.NotFound);
    }
}
