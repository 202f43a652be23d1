using System.CommandLine;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>Sends a request of an operator, and prints the outcome.</summary>
internal static class OperatorCall
{
    /// <summary>
    /// Adds the action to the command. The request is made from the current view. If it contains the view's epoch, it is refused if the
    /// leader has changed meanwhile.
    /// </summary>
    /// <param name="agreed">Asks the user at the terminal to confirm what cannot be undone. Null: no confirmation is needed.</param>
    public static Command SendsRequest(
        this Command command,
        Func<ParseResult, ClusterView, OperatorRequest> requestOf,
        Func<ParseResult, ClusterView, OperatorRequest, bool>? agreed = null)
    {
        command.Options.Add(ClientOptions.Json);
        if (agreed is not null)
        {
            command.Options.Add(Confirmation.Yes);
        }

        return command.Client(async (parse, client, cancellation) =>
        {
            var view = await client.ViewAsync(cancellation);
            var request = requestOf(parse, view);
            if (agreed?.Invoke(parse, view, request) == false)
            {
                return ExitCodes.Refused;
            }

            return await SendAsync(parse, client, request, cancellation);
        });
    }

    /// <summary>Sends the request, and prints its outcome; returns the exit code.</summary>
    public static async Task<int> SendAsync(
        ParseResult parse,
        ClusterClient client,
        OperatorRequest request,
        CancellationToken cancellation)
    {
        var answer = await client.AskAsync(request, cancellation);
        return await PrintAsync(parse, answer);
    }

    /// <summary>Prints the outcome, as JSON or text; returns the exit code.</summary>
    public static async Task<int> PrintAsync(ParseResult parse, OperatorAnswer answer)
    {
        var configuration = parse.InvocationConfiguration;
        if (parse.GetValue(ClientOptions.Json))
        {
            var json = JsonSerializer.Serialize(answer, ViewJson.Default.OperatorAnswer);
            await configuration.Output.WriteLineAsync(json);
        }
        else if (answer.Outcome == OperatorOutcome.Done)
        {
            await configuration.Output.WriteLineAsync(answer.Reason.Text);
        }
        else
        {
            await configuration.Error.WriteLineAsync(answer.Outcome == OperatorOutcome.Refused
                ? $"mysqlha: refused: {answer.Reason.Text} [{answer.Reason.Code}]"
                : $"mysqlha: outcome unknown: {answer.Reason.Text}; "
                    + "check 'mysqlha status' before trying again");
        }

        return answer.Outcome switch
        {
            OperatorOutcome.Done => ExitCodes.Ok,
            OperatorOutcome.Refused => ExitCodes.Refused,
            _ => ExitCodes.Unknown,
        };
    }

    /// <summary>The member given with --to or as the argument; null: neither is given.</summary>
    public static MemberView? Target(ParseResult parse, ClusterView view, Argument<string?> next)
    {
        var text = parse.GetValue(next) ?? parse.GetValue(ClientOptions.To);
        return text is null ? null : MemberLookup.Find(parse, view, text);
    }
}
