using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha reboot --rolling</c>: one machine after another, if it needs a reboot.</summary>
internal static class RebootCommand
{
    private const string Timeouts = "1m to 1h, like 20m";

    private static readonly Option<bool> Rolling = new("--rolling")
    {
        Description = "Reboot each machine that needs it: followers first, the leader's last, "
            + "after a switchover."
            + " The cluster continues even if this command is interrupted, "
            + "or its own machine is rebooted",
    };

    private static readonly Option<bool> All = new("--all")
    {
        Description = "Also reboot the machines that do not need it",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only print the order",
    };

    private static readonly Option<bool> Cancel = new("--cancel")
    {
        Description = "Reboot no further machine",
    };

    private static readonly Option<bool> Interrupt = new("--interrupt-writes")
    {
        Description = "Reboot the leader even if no other node can lead; "
            + "nobody can write until it is back",
    };

    private static readonly Option<string?> Timeout = new("--timeout")
    {
        Description = $"How long each node may take to return, {Timeouts}; "
            + "then the reboots stop with an alarm."
            + " Default: 10m without progress",
        HelpName = "TIME",
    };

    private static readonly WaitOptions Waiting = new("all machines are back");

    public static Command Build()
    {
        var command = new Command("reboot", "Reboots the machines that need it, one at a time")
        {
            Rolling, All, DryRun, Cancel, Interrupt, Timeout, ClientOptions.Json,
        };
        command.Validators.Add(Validate);
        return Waiting.AddTo(BusyClientOptions.With(command)).Client(RunAsync);
    }

    private static void Validate(CommandResult result)
    {
        if (!result.GetValue(Rolling))
        {
            result.AddError("pass --rolling; to reboot one machine only, run 'sudo reboot' on it");
        }

        if (result.GetValue(Timeout) is { } text && Milliseconds(text) is null)
        {
            result.AddError($"--timeout: '{text}' is not allowed; allowed: {Timeouts}");
        }

        if (!result.GetValue(Cancel))
        {
            return;
        }

        Option[] starting = [All, DryRun, Interrupt, Timeout, Waiting.Wait];
        if (starting.FirstOrDefault(o => result.GetResult(o) is { Implicit: false }) is { } other)
        {
            result.AddError($"--cancel cannot be used with {other.Name}; pass only one of them");
        }
        else if (BusyClientOptions.AreGiven(result))
        {
            result.AddError(
                "--cancel cannot be used with --grace or --force; pass only one of them");
        }
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        if (parse.GetValue(Cancel))
        {
            return await OperatorCall.SendAsync(parse, client, new StopRollingRequest(0), cancellation);
        }

        var timeout = parse.GetValue(Timeout) is { } text ? Milliseconds(text) : null;
        var request = new RebootRequest(
            0, parse.GetValue(All), parse.GetValue(DryRun), parse.GetValue(Interrupt), timeout,
            BusyClientOptions.Milliseconds(parse), parse.GetValue(BusyClientOptions.Force));

        // The named node will be down for a while, and it may be the only one that this command can reach.
        using var anyNode = client.WithMembers(await client.ViewAsync(cancellation));
        var away = timeout is { } milliseconds
            ? TimeSpan.FromMilliseconds(milliseconds)
            : RebootRequest.UsualTimeout;
        var error = parse.InvocationConfiguration.Error;
        var watch = new RollingProgress(anyNode, CommandOutput.Messages(parse), error)
        {
            PollTimeout = away,
            QuorumTimeout = away,
        };
        return await watch.RunCommandAsync(parse, request, Waiting.Waits(parse), cancellation);
    }

    private static long? Milliseconds(string text)
    {
        if (!Times.TryParse(text, out var time))
        {
            return null;
        }

        var milliseconds = (long)time.TotalMilliseconds;
        return RebootRequest.IsTimeout(milliseconds) ? milliseconds : null;
    }
}
