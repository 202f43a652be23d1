using System.Text.Json.Nodes;
using MySqlHa.Backups;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

/// <summary>Reads archived logs of released versions, which lack what later versions write.</summary>
public sealed class ReleasedLogTests
{
    /// <summary>The head of an object as version 0.2.0 wrote it.</summary>
    private const string Released =
        """
        {"format":1,"epoch":3,"number":7,"previous":"ab","before":"3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5",
         "holds":"3e11fa47-71ca-11e1-9e33-c80aa9429562:6","undone":"","first":"2026-12-01T10:00:00+00:00",
         "last":"2026-12-01T10:00:00+00:00","until":"2026-12-01T10:00:01+00:00","server":"8.4.7","partAt":0}
        """;

    [Fact]
    public void The_end_of_an_archive_of_version_0_2_is_found()
    {
        var head = LogObjectFormat.ReadHead("log/1", Object(Released));
        Assert.Equal(GtidSet.Parse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-6"), ArchiveEnd.After(head, []).Transactions);
        Assert.True(ArchiveEnd.After(head, []).Lost.IsEmpty);
    }

    /// <summary>The sample has the keys that this version writes, except those added later.</summary>
    [Fact]
    public void The_sample_has_the_keys_that_this_version_writes()
    {
        var written = LogObjectFormat.Write(new LogObject(LogObjectFormat.ReadHead("log/1", Object(Released)), []));
        var names = JsonNode.Parse(written.AsSpan(4, BitConverter.ToInt32(written)))!.AsObject().Select(p => p.Key).Order();
        Assert.Equal(names.Except(["lost"]), JsonNode.Parse(Released)!.AsObject().Select(p => p.Key).Order());
    }

    private static byte[] Object(string head)
    {
        var text = System.Text.Encoding.UTF8.GetBytes(head);
        return [.. BitConverter.GetBytes(text.Length), .. text];
    }
}
