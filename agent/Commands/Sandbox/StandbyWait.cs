using System.Diagnostics;
using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary>What 'up' waits for on a standby: the copy of the primary's data, and the application's password.</summary>
internal sealed class StandbyWait(SandboxPlace place, TextWriter output)
{
    /// <summary>A running primary notices a standby within 5 s, and the standby looks for the password every 5 s.</summary>
    private static readonly TimeSpan ForPassword = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ForLogin = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan BetweenLogins = TimeSpan.FromMilliseconds(500);

    private readonly Stopwatch _following = new();
    private string _printed = "";

    /// <summary>Null: the cluster has data that it can serve.</summary>
    public static string? Missing(StandbyView? standby) => standby is not null && standby.AwaitsData()
        ? $"the copy is not complete: {standby.Problem ?? StepOf(standby)}"
        : null;

    public async Task PrintAsync(StandbyView? standby, TimeSpan elapsed)
    {
        if (standby is not { ReadOnly: true })
        {
            return;
        }

        var words = PlainText.OneLine(standby.Problem ?? StepOf(standby));
        if (words != _printed)
        {
            _printed = words;
            await output.WriteLineAsync(FormattableString.Invariant($"  {elapsed.TotalSeconds,4:0.0} s  {words}"));
        }
    }

    /// <summary>For a cluster whose nodes are ready. True: client.cnf works, or a note has said that it does not.</summary>
    public async Task<bool> SettleLoginAsync(StandbyView? standby, CancellationToken cancellation)
    {
        if (standby is not { Phase: StandbyPhase.Following })
        {
            return true;
        }

        _following.Start();
        if (standby.HasPassword && await AllLogInAsync(cancellation))
        {
            return true;
        }

        var patience = (standby.HasPassword ? ForLogin : ForPassword) * MachineLoad.Slowness();
        if (_following.Elapsed < patience)
        {
            await Task.Delay(BetweenLogins, cancellation);
            return false;
        }

        output.WriteLine(standby.HasPassword
            ? "note: the login of client.cnf is refused; check that it works on the primary"
            : "note: client.cnf does not work until the primary has sent the application's password;"
                + " start the primary, or log in with the password that you used there");
        return true;
    }

    private static string StepOf(StandbyView standby) =>
        standby is { Phase: StandbyPhase.Copying, Standbys: [{ Copying: { } step }] } ? step : standby.Summary;

    private async Task<bool> AllLogInAsync(CancellationToken cancellation)
    {
        foreach (var node in place.Nodes)
        {
            if (!File.Exists(node.ClientFile))
            {
                return false;
            }

            var start = SandboxActions.ClientStart(place, node, ["--connect-timeout=5", "-e", "DO 1"]);
            start.RedirectStandardOutput = true;
            start.RedirectStandardError = true;
            var client = await Process.RunAndCaptureTextAsync(start, cancellation);
            if (client.ExitStatus.ExitCode != 0)
            {
                return false;
            }
        }

        return true;
    }
}
