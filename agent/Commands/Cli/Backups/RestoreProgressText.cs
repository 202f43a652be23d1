using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Prints the progress of a restore every few seconds: how far it is, its speed, and the remaining time of the step.</summary>
internal sealed class RestoreProgressText(
    TextWriter output, TimeProvider clock) : IProgress<RestoreProgress>
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(5);
    private readonly Lock _gate = new();
    private string _step = "";
    private (long At, long Done) _began;
    private long _printedAt;
    private long _printedDone;

    public void Report(RestoreProgress value)
    {
        var isReplay = value.Step == RestoreStep.Replay;
        Func<long, string> counted = isReplay ? Transactions : RestorePlanText.Size;
        Print(value.Phase, value.Done, value.Total, counted, value.Statement);

        static string Transactions(long number) =>
            FormattableString.Invariant($"{number:N0} transactions");
    }

    /// <param name="total">0: it is unknown.</param>
    public void Print(
        string step, long done, long total, Func<long, string> counted, string? statement = null)
    {
        lock (_gate)
        {
            var now = clock.GetTimestamp();
            if (step != _step)
            {
                _step = step;
                _began = (now, done);
                _printedAt = now;
                _printedDone = done;
                output.WriteLine(total > 0 ? $"{step}: {counted(total)}" : step);
                return;
            }

            var hasNews = total > 0 ? done < total : done != 0;
            if (clock.GetElapsedTime(_printedAt, now) < Every || !hasNews)
            {
                return;
            }

            // Within one long statement, an estimate would only grow.
            var hasAdvanced = done > _printedDone;
            _printedAt = now;
            _printedDone = done;
            var rate = (done - _began.Done) / clock.GetElapsedTime(_began.At, now).TotalSeconds;
            var place = statement is null ? "" : $", in {statement}";
            var left = "";
            if (hasAdvanced && rate > 0 && statement is null)
            {
                var time = TimeSpan.FromSeconds((total - done) / rate);
                left = $", {counted((long)rate)}/s, {TimeText.Rounded(time)} left";
            }

            output.WriteLine(total == 0 ? $"{step}: {counted(done)}, {counted((long)rate)}/s"
                : FormattableString.Invariant($"{step}: {100 * done / total} %{left}{place}"));
        }
    }
}
