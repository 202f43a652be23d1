using System.Collections.Immutable;
using System.Text.Json;

namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>
/// A history on disk, a transaction in each line: <c>{"client":3,"follower":false,"began":1200,"ended":5600,"outcome":"Committed",
/// "steps":[["append",7,41],["read",7,[40,41]]]}</c>. README.md in this folder describes the fields.
/// </summary>
internal static class HistoryFile
{
    public static void Write(string path, IEnumerable<ListTransaction> history)
    {
        using var file = File.Create(path);
        using var line = new Utf8JsonWriter(file);
        foreach (var transaction in history)
        {
            line.WriteStartObject();
            line.WriteNumber("client", transaction.Client);
            line.WriteBoolean("follower", transaction.Follower);
            line.WriteNumber("began", transaction.Began);
            line.WriteNumber("ended", transaction.Ended);
            line.WriteString("outcome", transaction.Outcome.ToString());
            line.WriteStartArray("steps");
            foreach (var step in transaction.Steps)
            {
                line.WriteStartArray();
                line.WriteStringValue(step.Appended > 0 ? "append" : "read");
                line.WriteNumberValue(step.List);
                if (step.Appended > 0)
                {
                    line.WriteNumberValue(step.Appended);
                }
                else
                {
                    line.WriteStartArray();
                    foreach (var value in step.Read)
                    {
                        line.WriteNumberValue(value);
                    }

                    line.WriteEndArray();
                }

                line.WriteEndArray();
            }

            line.WriteEndArray();
            line.WriteEndObject();
            line.Flush();
            line.Reset();
            file.WriteByte((byte)'\n');
        }
    }

    public static IReadOnlyList<ListTransaction> Read(string path) => [.. File.ReadLines(path).Where(l => l.Length > 0).Select(Parse)];

    private static ListTransaction Parse(string text)
    {
        using var document = JsonDocument.Parse(text);
        var line = document.RootElement;
        return new ListTransaction(
            line.GetProperty("client").GetInt32(),
            line.GetProperty("follower").GetBoolean(),
            line.GetProperty("began").GetInt64(),
            line.GetProperty("ended").GetInt64(),
            Enum.Parse<Outcome>(line.GetProperty("outcome").GetString()!),
            [.. line.GetProperty("steps").EnumerateArray().Select(step => step[0].GetString() == "append"
                ? ListStep.Append(step[1].GetInt64(), step[2].GetInt64())
                : ListStep.Reads(step[1].GetInt64(), [.. step[2].EnumerateArray().Select(v => v.GetInt64())]))]);
    }
}
