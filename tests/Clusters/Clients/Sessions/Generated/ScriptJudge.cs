using System.Text.RegularExpressions;
using MySqlHa.Packets;

namespace MySqlHa.Tests.Clusters.Sessions.Generated;

/// <summary>
/// Runs a script on an undisturbed server, and compares the proxy's answers with its. Where the proxy gave an error of its own, the server
/// gets the effect that docs/applications/proxy.md names for that error.
/// </summary>
/// <param name="isAbrupt">The leader crashed, or the switchover may have cut a command off.</param>
internal sealed partial class ScriptJudge(ScriptClient server, SessionScript script, bool isAbrupt)
{
    private const string RolledBack = "error 1213", ValueLost = "error 1105", Committed = "error 1180", InReadOnly = "error 1792";
    private const string LockLost = "error 1815";
    private Excuse _excuses;
    private bool _mustClose;
    private bool _isLost;
    private bool _wasRefused;
    private bool _defersCharacteristics;

    /// <summary>Returns the first wrong answer and its step; null: none.</summary>
    public async Task<(string Problem, int Step)?> CompareAsync(IEnumerable<string> answers)
    {
        foreach (var (step, answer) in script.Steps.Zip(answers))
        {
            _excuses |= step.Number < script.Change || !script.Waits ? step.Excuse : 0;
            _defersCharacteristics |= step.Text.Contains("SET SESSION TRANSACTION", StringComparison.Ordinal);
            var problem = await (step.Number < script.Change ? DifferenceAsync(step, answer) : JudgeAsync(step, answer));
            var inTransaction = server.Status.HasFlag(ServerStatus.InTransaction);
            var endedByAutocommit = !inTransaction && step.Text.Contains("autocommit", StringComparison.Ordinal);
            if (_defersCharacteristics && endedByAutocommit)
            {
                _excuses |= Excuse.Pins;
            }

            _defersCharacteristics &= inTransaction;
            if (problem is not null)
            {
                return ($"'{step.Text}' got '{answer}', but {problem}", step.Number);
            }
        }

        return null;
    }

    [GeneratedRegex("^(SET (SESSION )?TRANSACTION[^;]*; )?(ROLLBACK(?! TO)|BEGIN|START TRANSACTION)")]
    private static partial Regex EndsLostTransaction();

    [GeneratedRegex("^(SET (SESSION )?TRANSACTION[^;]*(; )?)*$")]
    private static partial Regex RunsInLostTransaction();

    private async Task<string?> JudgeAsync(ScriptStep step, string answer)
    {
        var sql = ScriptClient.SqlOf(step.Text);
        switch (answer)
        {
            case "":
                return null;
            case RawClient.Closed:
                var hasParts = sql.Contains(';') || sql.StartsWith("CALL", StringComparison.Ordinal);
                var mayBeCut = !script.Waits && (hasParts || await IsOpenAsync());
                var hasState = (_excuses & (isAbrupt ? Excuse.Pins | Excuse.ClosesInCrash : Excuse.Pins)) != 0;
                return mayBeCut || hasState || _isLost || _wasRefused ? null : "the session has no state that cannot move";
            case not RawClient.Closed when _mustClose:
                return "its lock is lost";
            case LockLost when isAbrupt && _excuses.HasFlag(Excuse.ClosesInCrash):
                _mustClose = true;
                return null;
            case RolledBack when _isLost || await IsOpenAsync():
                _ = await server.RunAsync(_isLost && !server.Status.HasFlag(ServerStatus.InTransaction) ? "ping" : "ROLLBACK");
                _isLost = sql != "COMMIT";
                return await FailAsync();
            case ValueLost when (step.Excuse & (isAbrupt ? Excuse.Asks | Excuse.AsksInCrash : Excuse.Asks)) != 0:
                _wasRefused = true;
                return await FailAsync();
            case Committed when !script.Waits:
                _ = await server.RunAsync(step.Text, step.Number);
                return await FailAsync();
            default:
                _isLost &= step.Text != "reset" && !EndsLostTransaction().IsMatch(sql);
                return _isLost && !RunsInLostTransaction().IsMatch(sql) ? "its transaction is lost" : await DifferenceAsync(step, answer);
        }
    }

    private async Task<string?> DifferenceAsync(ScriptStep step, string answer)
    {
        var expected = await server.RunAsync(step.Text, step.Number);
        var isPreparation = ScriptClient.SqlOf(step.Text).Length == 0;
        if (expected == InReadOnly && isPreparation && answer != expected && step.Number >= script.Change && await IsOpenAsync())
        {
            // A preparation works in a lost transaction, also in one that was read-only. The next statement has to report the loss.
            _ = await server.RunAsync("ROLLBACK");
            _isLost = true;
            expected = await server.RunAsync(step.Text, step.Number);
            _ = await server.RunAsync("START TRANSACTION READ ONLY");
        }

        // The flags of a lost transaction still show it.
        var shown = _isLost ? answer.Replace("InTransaction, ", "").Replace("InTransaction", "None") : answer;
        return shown == expected ? null : $"a server gives '{expected}'";
    }

    private async Task<bool> IsOpenAsync()
    {
        _ = await server.RunAsync("ping");
        return server.Status.HasFlag(ServerStatus.InTransaction) || !server.Status.HasFlag(ServerStatus.Autocommit);
    }

    /// <summary>Lets the server's last statement be a failed one too.</summary>
    private async Task<string?> FailAsync()
    {
        _ = await server.RunAsync("SIGNAL SQLSTATE '45000'");
        return null;
    }
}
