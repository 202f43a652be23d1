using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha voters N</c>: sets how many members vote and acknowledge.</summary>
internal static class VotersCommand
{
    private static readonly WaitOptions Waiting = new("that many members vote");

    public static Command Build()
    {
        var count = new Argument<string>("N") { Description = "3, 5 or 7" };
        const string Purpose =
            "Sets how many members vote; members gain or lose their vote one at a time";
        var command = new Command("voters", Purpose)
        {
            count, ClientOptions.Json, ProgressWait.Timeout,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(count) is { } text && text is not ("3" or "5" or "7"))
            {
                result.AddError($"voters {text}: use 3, 5 or 7");
            }
        });
        return Waiting.AddTo(command).Client((parse, client, cancellation) =>
            RunAsync(parse, client, parse.GetRequiredValue(count)[0] - '0', cancellation));
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, int count, CancellationToken cancellation)
    {
        // The request is for any epoch: whoever leads by then, the user wants this number of voters.
        var request = new VotersRequest(0, count);
        _ = await client.ViewAsync(cancellation); // fails with exit code 1 if no agent answers
        var answer = await client.AskAsync(request, cancellation);
        return Waiting.Waits(parse)
            ? await ProgressWait.FinishAsync(parse, client, answer, view => StateOf(view, count), cancellation)
            : await OperatorCall.PrintAsync(parse, answer);
    }

    private static WorkState StateOf(ClusterView view, int wanted) => view.VotersExpected == wanted
        ? new WorkState($"{wanted} members vote", IsDone: true)
        : new WorkState(
            $"{view.VotersExpected} members vote instead of {wanted}{AddCommand.Reasons(view)}");
}
