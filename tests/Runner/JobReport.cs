using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MySqlHa.Tests.Runner;

/// <summary>Turns the JSON messages of xunit into results, and into a log for people.</summary>
/// <param name="maySkip">Whether a case may be skipped for lack of a program. If not, such a skip is a failure.</param>
/// <param name="record">Gets each result, with the whole text of a failure.</param>
internal sealed partial class JobReport(Job job, bool maySkip, TextWriter log, Action<Result, string> record)
{
    /// <summary>Words in the reasons for skips that no installation can avoid.</summary>
    private static readonly string[] OfTheKernel = ["Linux 6.", "cgroup v1"];

    private readonly Dictionary<string, (Result Result, string Details)> _running = [];
    private Result? _last;
    private bool _hasFailure;

    public void Read(string line)
    {
        if (Parse(line) is not { } message)
        {
            log.WriteLine(line);
            return;
        }

        var id = (string?)message["TestCaseUniqueID"] ?? "";
        var isError = message["Messages"] is not null;
        switch ((string?)message["$type"])
        {
            case "test-case-starting":
                var name = job.Cases.Single(test => test.Id == id).Name;
                _running[id] = (new Result(name, Outcome.Passed), "");
                log.WriteLine($"{DateTime.UtcNow:HH:mm:ss} Started {name}");
                break;
            case "test-output":
                log.Write((string?)message["Output"]);
                break;
            case "test-skipped" or "test-not-run":
                var reason = (string?)message["Reason"] ?? "it runs only on request";
                var isAllowed = maySkip || OfTheKernel.Any(reason.Contains);
                Worsen(id, isAllowed ? Outcome.Skipped : Outcome.Failed, $"skipped: {reason}");
                break;
            case "test-case-finished":
                Finish(id, (double)message["ExecutionTime"]!);
                break;
            case var _ when isError && _running.ContainsKey(id):
                Worsen(id, Outcome.Failed, ErrorOf(message));
                break;
            case var _ when isError:
                FailOutsideOfTest(ErrorOf(message));
                break;
        }
    }

    /// <summary>Fails what was running when the process ended.</summary>
    /// <param name="trouble">Null: its exit code was 0.</param>
    public void End(string? trouble)
    {
        foreach (var id in _running.Keys.ToList())
        {
            Worsen(id, Outcome.Failed, trouble ?? "the process ended during this case");
            Finish(id, seconds: 0);
        }

        if (trouble is not null && !_hasFailure)
        {
            FailOutsideOfTest(trouble);
        }
    }

    /// <summary>The failure of a fixture or process is charged to the last case, so that a resumed run tries it again.</summary>
    private void FailOutsideOfTest(string details)
    {
        var last = _last ?? new Result(job.Cases[0].Name, Outcome.Failed);
        Record(last with { Outcome = Outcome.Failed }, $"outside of the test: {details}");
    }

    private void Worsen(string id, Outcome outcome, string details)
    {
        var result = _running[id].Result;
        if (outcome > result.Outcome)
        {
            _running[id] = (result with { Outcome = outcome }, details);
        }
    }

    private void Finish(string id, double seconds)
    {
        _ = _running.Remove(id, out var ended);
        Record(ended.Result with { Seconds = seconds }, ended.Details);
    }

    private void Record(Result result, string details)
    {
        _last = result with { Message = details.Split('\n')[0], Places = PlacesOf(details) };
        _hasFailure |= result.Outcome == Outcome.Failed;
        log.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {result.Outcome} {result.Test}\n{details}");
        record(_last, details);
    }

    /// <summary>Libraries have frames with files too, but theirs are not on this machine.</summary>
    private static string PlacesOf(string details)
    {
        var ours = Frame().Matches(details).Where(frame => File.Exists(frame.Groups["file"].Value));
        var places = ours.Select(frame => $"{Path.GetFileName(frame.Groups["file"].Value)}:{frame.Groups["line"]}");
        return string.Join(", ", places.Distinct());
    }

    [GeneratedRegex(@" in (?<file>/.+\.cs):line (?<line>\d+)")]
    private static partial Regex Frame();

    private static string ErrorOf(JsonNode message) =>
        string.Join('\n', message["Messages"]!.AsArray().Concat(message["StackTraces"]?.AsArray() ?? []));

    /// <summary>Returns null for what a test, or a program that it started, has printed.</summary>
    private static JsonNode? Parse(string line)
    {
        var start = line.IndexOf("{\"$type\":", StringComparison.Ordinal);
        try
        {
            return start < 0 ? null : JsonNode.Parse(line[start..]);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
