using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using MySqlHa.Backups;
using MySqlHa.Core;
using MySqlHa.Failover;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

public sealed class StandbySampleTests
{
    [Fact]
    public void A_stored_turn_keeps_its_name_and_content()
    {
        Assert.Equal("turn/0000000007", ObjectNames.Turn(7));
        AssertSurvives(StandbySamples.Turn, BackupJson.Default.PrimaryTerm);
    }

    [Fact]
    public void A_stored_note_keeps_its_name_and_content()
    {
        Assert.Equal("note/0000000007", ObjectNames.Note(7));
        AssertSurvives(StandbySamples.Note, BackupJson.Default.ClusterNote);
    }

    [Fact]
    public void A_logged_record_keeps_its_content() => AssertSurvives(StandbySamples.Command, FailoverJson.Default.ClusterCommand);

    [Fact]
    public void A_proposal_carries_the_whole_record()
    {
        var record = JsonSerializer.Deserialize(StandbySamples.Record, FailoverJson.Default.StandbyRecord)!;

        var received = Assert.IsType<StandbyProposal>(PeerCodec.Decode(PeerCodec.Encode(new StandbyProposal(record))));

        AssertWrittenAs(StandbySamples.Record, received.Next, FailoverJson.Default.StandbyRecord);
    }

    private static void AssertSurvives<T>(string sample, JsonTypeInfo<T> type) =>
        AssertWrittenAs(sample, JsonSerializer.Deserialize(sample, type)!, type);

    private static void AssertWrittenAs<T>(string sample, T value, JsonTypeInfo<T> type)
    {
        var written = JsonSerializer.Serialize(value, type);
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(sample), JsonNode.Parse(written)), $"the sample became {written}");
    }
}
