using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// Requests a rolling restart or reboot, and prints what the cluster does, step by step, until it ends. The cluster continues by itself
/// if this command is interrupted.
/// </summary>
internal sealed class RollingProgress(ClusterClient client, TextWriter output, TextWriter error)
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long to look for the rolling restart: it may have begun even if the answer was lost.</summary>
    private static readonly TimeSpan BeginTimeout = TimeSpan.FromSeconds(5);

    private int _begun;
    private int _ended;
    private (int Step, string? Text) _clients;
    private string? _doing;

    /// <summary>The outcome of the request; null: it is unknown.</summary>
    private OperatorAnswer? _outcome;

    /// <summary>How long to retry if no node answers; a node that is only busy answers sooner.</summary>
    public TimeSpan PollTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long to continue while the nodes that answer have no majority. Elections take seconds.</summary>
    public TimeSpan QuorumTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Runs the request as a command does: with <c>--json</c>, the outcome is printed at the end.</summary>
    public async Task<int> RunCommandAsync(
        ParseResult parse, OperatorRequest request, bool waits, CancellationToken cancellation)
    {
        if (!waits)
        {
            var view = await client.ViewAsync(cancellation);
            var inThisEpoch = request with { SeenEpoch = view.Epoch };
            return await OperatorCall.SendAsync(parse, client, inThisEpoch, cancellation);
        }

        var code = await RunAsync(request, cancellation);
        if (parse.GetValue(ClientOptions.Json))
        {
            var reason = new Reason(RequestCodes.NoAnswer, "check 'mysqlha status'");
            var unknown = new OperatorAnswer(OperatorOutcome.Unknown, reason);
            _ = await OperatorCall.PrintAsync(parse, _outcome ?? unknown);
        }

        return code;
    }

    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(OperatorRequest request, CancellationToken cancellation)
    {
        var before = await client.ViewAsync(cancellation);
        var answer = await client.AskAsync(request with { SeenEpoch = before.Epoch }, cancellation);
        if (answer.Outcome == OperatorOutcome.Refused)
        {
            _outcome = answer;
            return await StopAsync(
                ExitCodes.Refused, $"refused: {answer.Reason.Text} [{answer.Reason.Code}]");
        }

        var beginsNothing = RequestText.IsDryRun(request) || answer.Reason.Is(RequestCodes.NothingWaits);
        if (answer.Outcome == OperatorOutcome.Done && beginsNothing)
        {
            _outcome = answer;
            output.WriteLine(answer.Reason.Text);
            return ExitCodes.Ok;
        }

        if (await BegunAsync(before.Rolling?.BegunAt, cancellation) is not { } rolling)
        {
            var what = $"outcome unknown: {answer.Reason.Text}; "
                + "check 'mysqlha status' before trying again";
            return await StopAsync(ExitCodes.Unknown, what);
        }

        if (rolling.Reboots)
        {
            output.WriteLine(answer.Reason.Text);
            output.WriteLine(
                "It continues without this command; "
                + "'mysqlha status' on any node shows the progress");
        }

        return await FollowAsync(rolling, cancellation);
    }

    private async Task<RollingView?> BegunAsync(
        DateTimeOffset? last, CancellationToken cancellation)
    {
        var until = client.Clock.GetUtcNow() + BeginTimeout;
        while (true)
        {
            var view = await PollAsync(cancellation);
            if (view.Rolling is { BegunAt: { } begun } rolling && begun != last)
            {
                return rolling;
            }

            if (client.Clock.GetUtcNow() > until)
            {
                return null;
            }

            await Task.Delay(ProbeInterval, client.Clock, cancellation);
        }
    }

    private async Task<int> FollowAsync(RollingView rolling, CancellationToken cancellation)
    {
        var began = rolling.BegunAt;
        var quorumSeen = client.Clock.GetTimestamp();
        while (true)
        {
            // The view may come from another node, which is not up to date yet.
            if (rolling.BegunAt == began)
            {
                await PrintStepsAsync(rolling);
                if (rolling.End is { } end)
                {
                    return await EndAsync(rolling, end);
                }
            }
            else if (rolling.BegunAt > began)
            {
                const string Another = "another rolling restart has begun meanwhile; "
                    + "'mysqlha history' shows how this one ended";
                return await StopAsync(ExitCodes.Unknown, Another);
            }

            await Task.Delay(ProbeInterval, client.Clock, cancellation);
            var view = await PollAsync(cancellation);
            if (view.Election != ElectionStatus.NoQuorum)
            {
                quorumSeen = client.Clock.GetTimestamp();
            }
            else if (client.Clock.GetElapsedTime(quorumSeen) > QuorumTimeout)
            {
                throw OutcomeUnknown(
                    $"no reachable node has had a majority for {QuorumTimeout.TotalSeconds:0} s");
            }

            rolling = view.Rolling ?? rolling;
        }
    }

    /// <summary>
    /// Returns the view of a node. Throws if none answers: the cluster continues by itself, but the outcome is then unknown here.
    /// </summary>
    private async Task<ClusterView> PollAsync(CancellationToken cancellation)
    {
        var until = client.Clock.GetUtcNow() + PollTimeout;
        while (true)
        {
            try
            {
                return await client.ViewAsync(cancellation);
            }
            catch (ClientException e) when (client.Clock.GetUtcNow() > until)
            {
                throw OutcomeUnknown(e.Message);
            }
            catch (ClientException)
            {
                await Task.Delay(ProbeInterval, client.Clock, cancellation);
            }
        }
    }

    private static ClientException OutcomeUnknown(string why) =>
        new(
            ExitCodes.Unknown,
            $"{why}; the cluster continues without this command: "
            + "'mysqlha status' shows the progress");

    private async Task PrintStepsAsync(RollingView rolling)
    {
        var works = rolling.Reboots ? "serves" : "follows";
        foreach (var (step, number) in rolling.Steps.Select((step, index) => (step, index + 1)))
        {
            if (number > _begun && !rolling.Reboots)
            {
                _begun = number;
                var doingNow = step.HandsOver ? "leads, and hands over" : "its mysqld is restarted";
                await output.WriteLineAsync($"{step.Name}: {doingNow}");
            }

            if (number > _ended && step.Clients is { } clients && _clients != (number, clients))
            {
                _clients = (number, clients);
                await output.WriteLineAsync($"{step.Name}: {PlainText.OneLine(clients)}");
            }

            if (number > _ended && step.EndedAt is { } ended)
            {
                _ended = number;
                var seconds = Math.Max(0, (ended - step.BeganAt).TotalSeconds);
                await output.WriteLineAsync(step.HandsOver
                    ? $"{step.Leader ?? "another"}: leads now"
                    : $"{step.Name}: {works} again after {seconds:0.0} s");
            }
        }

        if (rolling.Doing is { } doing && doing != _doing)
        {
            _doing = doing;
            await output.WriteLineAsync(PlainText.OneLine(doing));
        }
    }

    private async Task<int> EndAsync(RollingView rolling, OperatorAnswer end)
    {
        _outcome = end;
        if (end.Outcome == OperatorOutcome.Done)
        {
            await output.WriteLineAsync(end.Reason.Text);
            return ExitCodes.Ok;
        }

        var code = end switch
        {
            { Outcome: OperatorOutcome.Unknown } => ExitCodes.Unknown,
            _ when end.Reason.Is(RequestCodes.NotTaken, RequestCodes.StillWaits) => ExitCodes.Error,
            // The exit code for "refused" means that nothing was done.
            _ when rolling.Steps.Any(s => s.EndedAt is not null) => ExitCodes.Error,
            _ => ExitCodes.Refused,
        };
        _ = await StopAsync(code, $"{end.Reason.Text} [{end.Reason.Code}]");
        var verb = rolling.Reboots ? "reboot" : "restart";
        var command = rolling.Reboots ? "reboot" : "restart-mysqld";
        var all = rolling.All ? " --all" : "";
        var again = $"'{command} --rolling{all}' {RollingView.AskedAgain(rolling.All, verb)}";
        await error.WriteLineAsync($"mysqlha: stopped here; if you run it again, {again}");
        return code;
    }

    private async Task<int> StopAsync(int code, string sentence)
    {
        await error.WriteLineAsync($"mysqlha: {PlainText.OneLine(sentence)}");
        return code;
    }
}
