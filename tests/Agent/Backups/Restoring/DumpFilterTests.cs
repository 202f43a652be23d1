using System.Text;
using MySqlHa.Backups;
using Xunit;

namespace MySqlHa.Tests.Agent.Backups.Restoring;

public sealed class DumpFilterTests
{
    private static readonly string Long = new('x', 200_000);

    /// <summary>The result does not depend on how the pipe splits the stream.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(4096)]
    [InlineData(1 << 20)]
    public async Task Definers_are_removed_from_definitions_and_data_is_unchanged(int chunkSize)
    {
        var rows = $"INSERT INTO `a` VALUES (1,' DEFINER=`x`@`y` {Long}');\n";
        var dump = rows + """
            /*!50003 CREATE*/ /*!50017 DEFINER=`ro``ot`@`%`*/ /*!50003 TRIGGER `t` BEFORE INSERT ON `a` FOR EACH ROW SET @a = 1 */;;
            CREATE DEFINER=`root`@`localhost` FUNCTION `f`() RETURNS int
              RETURN 1 ;;
            ALTER DATABASE `sh``op` CHARACTER SET latin1 COLLATE latin1_swedish_ci ;
            /*!50001 CREATE ALGORITHM=UNDEFINED */

            """ + rows + "CREATE DEFINER=`a`@`b` PROCEDURE p() BEGIN END";
        var wanted = rows + """
            /*!50003 CREATE*/ /*!50017*/ /*!50003 TRIGGER `t` BEFORE INSERT ON `a` FOR EACH ROW SET @a = 1 */;;
            CREATE FUNCTION `f`() RETURNS int
              RETURN 1 ;;
            ALTER DATABASE CHARACTER SET latin1 COLLATE latin1_swedish_ci ;
            /*!50001 CREATE ALGORITHM=UNDEFINED */

            """ + rows + "CREATE PROCEDURE p() BEGIN END";
        byte[] raw = [0, 255, 254, 10, 13, 10];
        using var load = new MemoryStream();
        var passed = 0L;
        using var pipe = new SlowStream([.. Encoding.UTF8.GetBytes(dump), (byte)'\n', .. raw], chunkSize);
        await DumpFilter.CopyAsync(pipe, load, done => passed = done, CancellationToken.None);
        Assert.Equal([.. Encoding.UTF8.GetBytes(wanted), (byte)'\n', .. raw], load.ToArray());
        Assert.Equal(Encoding.UTF8.GetByteCount(dump) + 1 + raw.Length, passed);
    }

    private sealed class SlowStream(byte[] content, int chunkSize) : MemoryStream(content)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(chunkSize, buffer.Length)], cancellationToken);
    }
}
