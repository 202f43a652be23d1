using System.Text.Json;

namespace MySqlHa.Tests.Runner;

/// <summary>The results of all runs of a tier, one in each line of a file. A line is written as soon as its case has ended.</summary>
internal sealed class Ledger
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Result> _newest = [];
    private readonly string _file;

    public Ledger(string file, string commit)
    {
        _file = file;
        Commit = commit;
        var text = File.Exists(file) ? File.ReadAllText(file) : "";
        // A killed run can leave a part of a line.
        var wholeLines = text[..(text.LastIndexOf('\n') + 1)];
        if (wholeLines != text)
        {
            File.WriteAllText(file, wholeLines);
        }

        foreach (var line in wholeLines.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var result = JsonSerializer.Deserialize<Result>(line, JsonSerializerOptions.Web)!;
            _newest[result.Test] = result;
        }
    }

    public string Commit { get; }

    /// <summary>The newest result on any commit; null: the case has never run.</summary>
    public Result? Newest(TestCase test)
    {
        lock (_gate)
        {
            return _newest.GetValueOrDefault(test.Name);
        }
    }

    /// <summary>The newest result, if it is one of this commit and not older than the given time.</summary>
    public Result? Current(TestCase test, DateTimeOffset since) =>
        Newest(test) is { } result && result.Commit == Commit && result.At >= since ? result : null;

    public void Add(Result result)
    {
        var dated = result with { Commit = Commit, At = DateTimeOffset.UtcNow };
        lock (_gate)
        {
            _newest[dated.Test] = dated;
            File.AppendAllLines(_file, [JsonSerializer.Serialize(dated, JsonSerializerOptions.Web)]);
        }
    }
}
