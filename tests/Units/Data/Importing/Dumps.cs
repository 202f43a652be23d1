using System.IO.Compression;
using System.Text;
using MySqlHa.Importing;
using ZstdSharp;

namespace MySqlHa.Tests.Units.Importing;

/// <summary>A small dump in several forms, and an import without a server.</summary>
internal static class Dumps
{
    public const string Whole =
        """
        /*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
        -- it's a comment
        CREATE TABLE `t` (id INT AUTO_INCREMENT PRIMARY KEY, v TEXT, g INT AS (id)) ENGINE=MyISAM;
        INSERT INTO `t` VALUES (1,'Zoë 🚀;\'',1),(2,NULL,2);
        DELIMITER ;;
        /*!50003 CREATE*/ /*!50017 DEFINER=`a`@`%`*/ /*!50003 TRIGGER r BEFORE INSERT ON t FOR EACH ROW BEGIN DO 1; END */;;
        DELIMITER ;
        /*!40101 SET SQL_MODE=@OLD_SQL_MODE */;
        """;

    private static readonly KnownColumn[] Columns =
        [new("id", "int", true, "auto_increment"), new("v", "text", false, ""), new("g", "int", false, "VIRTUAL GENERATED")];

    public static byte[] Pack(string form) => form switch
    {
        "gzip" => Compress(packed => new GZipStream(packed, CompressionLevel.Optimal)),
        "zstd" => Compress(packed => new CompressionStream(packed)),
        "zip" => Zip(("dump.sql", Whole)),
        "mydumper" => Zip(("d/s.t-schema.sql", Whole), ("d/metadata", "[`s`.`t`]\nrows = 2\n# Finished dump at: noon")),
        "crlf" => Encoding.UTF8.GetBytes(Whole.ReplaceLineEndings("\r\n")),
        _ => Encoding.GetEncoding(form).GetBytes("\uFEFF" + Whole),
    };

    /// <summary>Returns the statements for the server, with one character for each byte.</summary>
    public static List<string> Plan(byte[] dump, int limit = 1 << 20)
    {
        using var source = DumpSource.OfPipe("dump", new MemoryStream(dump));
        if (dump.AsSpan().StartsWith("PK"u8))
        {
            source.AddZip(new MemoryStream(dump));
        }

        var plan = new Plan(new Inventory(ignoresCase: false), "s");
        var sent = new List<string>();
        foreach (var file in source.Files)
        {
            using var text = file.Unpack().Text;
            var reader = new DumpReader(text, file, limit, 80400);
            var planner = new Planner(plan, file, wasUtf16: false);
            while (reader.Next(planner.Settings.Dialect) is { } statement)
            {
                foreach (var step in planner.Read(statement))
                {
                    step.Table?.Columns = Columns;
                    _ = step.Definition?.ForTrial("trial", "");
                    sent.Add(Encoding.Latin1.GetString((step.Kind == StepKind.Rows ? planner.Scan(step) : step).Sql.Span));
                }
            }

            planner.Finish(reader.Place);
        }

        return sent;
    }

    public static byte[] Zip(params (string Name, string Text)[] files)
    {
        using var packed = new MemoryStream();
        using (var archive = new ZipArchive(packed, ZipArchiveMode.Create))
        {
            foreach (var (name, text) in files)
            {
                using var entry = archive.CreateEntry(name, CompressionLevel.NoCompression).Open();
                entry.Write(Encoding.UTF8.GetBytes(text));
            }
        }

        return packed.ToArray();
    }

    private static byte[] Compress(Func<Stream, Stream> open)
    {
        using var packed = new MemoryStream();
        using (var stream = open(packed))
        {
            stream.Write(Encoding.UTF8.GetBytes(Whole));
        }

        return packed.ToArray();
    }
}
