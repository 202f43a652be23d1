using System.CommandLine;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha top</c>: shows the cluster live in a terminal, until q or Ctrl-C. If the output is a pipe or a file, prints the state once.
/// </summary>
internal static class TopCommand
{
    private const string Allowed = "200ms to 60s";
    private const int MostEvents = 200;

    private static readonly Option<string> Every = new("--every")
    {
        Description = $"Refresh interval, {Allowed}",
        HelpName = "DURATION",
        DefaultValueFactory = _ => "1s",
    };

    private static readonly Option<bool> Once = new("--once")
    {
        Description = "Print the state once and exit",
    };

    static TopCommand() => Every.Validators.Add(result =>
    {
        var text = result.GetValueOrDefault<string>();
        if (TimeOf(text) is null)
        {
            result.AddError($"--every: '{text}' is not allowed; allowed: {Allowed}");
        }
    });

    public static Command Build()
    {
        var command = new Command("top", "Shows the cluster live in the terminal; q quits")
        {
            Every, Once, ClientOptions.Json,
        };
        return command.Client(RunAsync);
    }

    private static Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        if (parse.GetValue(ClientOptions.Json))
        {
            return StatusCommand.RunAsync(parse, client, cancellation);
        }

        var output = parse.InvocationConfiguration.Output;
        var isTerminal = !Console.IsOutputRedirected && ReferenceEquals(output, Console.Out);
        return isTerminal && !parse.GetValue(Once)
            ? LiveAsync(client, output, TimeOf(parse.GetValue(Every))!.Value, cancellation)
            : OnceAsync(client, output, cancellation);
    }

    private static TimeSpan? TimeOf(string? text) =>
        Times.TryParse(text, out var time) && time >= TimeSpan.FromMilliseconds(200)
            && time <= TimeSpan.FromSeconds(60) ? time : null;

    private static async Task<int> OnceAsync(
        ClusterClient client, TextWriter output, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        var events = await EventsAsync(client, 0, cancellation);
        var width = TerminalSize.WidthOf(output) ?? 400;
        var lines = TopFrame.Of(null, view, TimeSpan.Zero, events, width, height: 40, colours: false);
        foreach (var line in lines)
        {
            output.WriteLine(line);
        }

        return ViewText.Leader(view) is null ? ExitCodes.NoLeader : ExitCodes.Ok;
    }

    private static async Task<int> LiveAsync(
        ClusterClient client, TextWriter output, TimeSpan every, CancellationToken cancellation)
    {
        const string Begin = "\e[?1049h\e[?25l", End = "\e[?25h\e[?1049l";
        var events = new List<ClusterEvent>();
        ClusterView? before = null;
        var seenAt = 0L;
        output.Write(Begin);
        try
        {
            while (true)
            {
                IReadOnlyList<string> lines;
                try
                {
                    var view = await client.ViewAsync(cancellation);
                    var now = Stopwatch.GetTimestamp();
                    var newest = events.Count == 0 ? 0 : events[^1].Id;
                    events.AddRange(await EventsAsync(client, newest, cancellation));
                    events.RemoveRange(0, Math.Max(0, events.Count - MostEvents));
                    var isSameNode = before?.Self == view.Self;
                    var between = isSameNode ? Stopwatch.GetElapsedTime(seenAt, now) : TimeSpan.Zero;
                    var (width, height) = TerminalSize.Now();
                    lines = TopFrame.Of(before, view, between, events, width, height, colours: true);
                    before = view;
                    seenAt = now;
                }
                catch (ClientException e)
                {
                    lines = [PlainText.OneLine(e.Message), "", "retrying; q quits"];
                }

                // The rest of each line and of the screen is cleared after writing, which avoids flicker.
                var screen = string.Join("\e[K\r\n", lines.Take(TerminalSize.Now().Height));
                output.Write("\e[H" + screen + "\e[K\e[J");
                await output.FlushAsync(cancellation);
                var quits = await WaitForQuitAsync(every, cancellation);
                if (quits)
                {
                    return ExitCodes.Ok;
                }
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return ExitCodes.Ok; // Ctrl-C is a normal way to quit
        }
        finally
        {
            output.Write(End);
            await output.FlushAsync(CancellationToken.None);
        }
    }

    /// <summary>Waits for the given time; true: the user pressed q or Escape.</summary>
    private static async Task<bool> WaitForQuitAsync(TimeSpan time, CancellationToken cancellation)
    {
        var since = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(since) < time)
        {
            while (!Console.IsInputRedirected && Console.KeyAvailable)
            {
                var key = Console.ReadKey(intercept: true).Key;
                if (key is ConsoleKey.Q or ConsoleKey.Escape)
                {
                    return true;
                }
            }

            await Task.Delay(50, cancellation);
        }

        return false;
    }

    private static async Task<IReadOnlyList<ClusterEvent>> EventsAsync(
        ClusterClient client, long after, CancellationToken cancellation)
    {
        try
        {
            var text = await client.ReadAsync($"v1/events?after={after}", cancellation);
            return ViewReader.Events(Encoding.UTF8.GetBytes(text));
        }
        catch (JsonException e)
        {
            throw new ClientException(ExitCodes.Error, $"the events cannot be read: {e.Message}");
        }
    }
}
