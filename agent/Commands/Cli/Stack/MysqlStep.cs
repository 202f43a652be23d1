using System.Diagnostics;
using System.Security.Cryptography;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Gives the cluster the MySQL that the stack has unpacked on all machines, or undoes an upgrade that it wants no more.</summary>
internal static class MysqlStep
{
    /// <summary>An upgrade to a program outside of this folder is an operator's, and is left alone.</summary>
    public const string Programs = "/opt/mysqlha/mysql/";

    /// <summary>An upgrade changes all servers, so on later nodes there is only the result to check.</summary>
    public static async Task<int> RunAsync(StackStep step, string mysqld)
    {
        var wanted = HashOf(mysqld)
            ?? throw StackStep.Failure($"--mysqld '{mysqld}' cannot be read: install the program");
        var view = await step.AwaitViewAsync(
            seen => Unfinished(seen) is not null || Server(seen) is not null);
        if (Unfinished(view) is not null || ProgramOf(view) != wanted)
        {
            await step.AwaitEndOfRollingAsync();
            step.Say($"upgrading all nodes to {mysqld}");
            var request = new UpgradeRequest(
                0, UpgradeAction.Start, mysqld, InterruptWrites: view.Standalone);
            await CarryOutAsync(step, request);
            view = await step.AwaitViewAsync(seen => Server(seen) is not null);
            if (ProgramOf(view) != wanted)
            {
                var found = Server(view) is { } server
                    ? $"another program, MySQL {server.MysqlVersion}"
                    : "no mysqld";
                throw StackStep.Failure(
                    $"the upgrade to {mysqld} has ended, but this node runs {found}: "
                    + "check 'mysqlha status'");
            }
        }

        step.Say($"running MySQL {Server(view)?.MysqlVersion}");
        return ExitCodes.Ok;
    }

    /// <summary>An upgrade that has stopped may have left a node without a mysqld, and a rollout would wait for that node.</summary>
    /// <param name="wanted">Null: the stack names no program.</param>
    public static async Task UndoUnwantedAsync(StackStep step, string? wanted)
    {
        if (await step.OwnViewAsync() is not { } view || Unfinished(view) is not { } open)
        {
            return;
        }

        if (open.Phase == UpgradePhase.Returning || open.Mysqld != wanted)
        {
            step.Say("undoing an unfinished upgrade");
            await CarryOutAsync(step, new UpgradeRequest(0, UpgradeAction.Back));
        }
    }

    private static UpgradeView? Unfinished(ClusterView view)
    {
        if (view.Upgrade is not { } upgrade)
        {
            return null;
        }

        var isOpen = upgrade.Phase is UpgradePhase.Checking or UpgradePhase.Rolling or UpgradePhase.Returning;
        return isOpen && upgrade.Mysqld.StartsWith(Programs, StringComparison.Ordinal) ? upgrade : null;
    }

    private static MemberView? Server(ClusterView view)
    {
        var me = view.Member(view.Self);
        return me is { Mysqld: MysqldState.Running, MysqlVersion.Length: > 0 } ? me : null;
    }

    /// <summary>Programs are compared by content: two packages can have one version of MySQL, and one program two paths.</summary>
    private static string? ProgramOf(ClusterView view) =>
        Server(view) is { } me ? HashOf($"/proc/{me.MysqldPid}/exe") : null;

    private static string? HashOf(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            return Convert.ToHexString(SHA256.HashData(file));
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>A cluster that has just changed may refuse for a while. Obstacles stay, so they end the step at once.</summary>
    private static async Task CarryOutAsync(StackStep step, UpgradeRequest request)
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            var view = await step.AwaitViewAsync(_ => true);
            if (request.Action == UpgradeAction.Back && Unfinished(view) is null)
            {
                return;
            }

            var answer = await step.AskAsync(request);
            if (answer.Outcome == OperatorOutcome.Done)
            {
                var end = await UpgradeCommand.FollowAsync(
                    step.Client, answer, view.Upgrade, step.Say, step.Cancellation);
                Conclude(step, request, end);
                return;
            }

            if (clock.Elapsed >= step.Patience)
            {
                throw Stopped(request, answer.Reason.Text);
            }

            await step.PauseBeforeRetryAsync();
        }
    }

    private static void Conclude(StackStep step, UpgradeRequest request, UpgradeView end)
    {
        foreach (var note in end.Notes)
        {
            step.Say($"note: {note}");
        }

        // A check that was cancelled is recorded as refused.
        var succeeded = request.Action == UpgradeAction.Back
            ? end.Phase is UpgradePhase.Returned or UpgradePhase.Refused
            : end.Phase == UpgradePhase.Finished;
        if (!succeeded)
        {
            var reasons = end.Obstacles.DefaultIfEmpty(end.Problem ?? end.Doing);
            throw Stopped(request, string.Join("; ", reasons));
        }
    }

    private static ClientException Stopped(UpgradeRequest request, string why)
    {
        var interrupt = request.InterruptWrites ? " --interrupt-writes" : "";
        return StackStep.Failure(request.Action == UpgradeAction.Back
            ? $"'mysqlha upgrade --back' stopped: {why}. Fix the cause"
            : $"'mysqlha upgrade --mysqld {request.Mysqld}{interrupt}' stopped: {why}. "
                + "Fix the cause or set the former mysqlVersion");
    }
}
