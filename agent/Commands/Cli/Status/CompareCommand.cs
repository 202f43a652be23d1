using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha compare</c>: compares each follower with the leader, and names what differs.</summary>
internal static partial class CompareCommand
{
    private const string Part = "(?:`(?<part>(?:[^`]|``){1,64})`|(?<part>[^`.]{1,64}))";

    private static readonly Argument<string?> Scope = new("SCHEMA[.TABLE]")
    {
        Description = "What to compare; put a name with a dot in backticks. "
            + "Default: all your schemas",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string?> Node = new("--node")
    {
        Description = "The follower to compare, by number, name or address. Default: all followers",
        HelpName = "NODE",
    };

    /// <summary>A node keeps a comparison for this long after the last question about it.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>The schema, and the table if there is one; empty: the text is not such a name.</summary>
    internal static string[] PartsOf(string text)
    {
        var parts = Name().Match(text).Groups["part"].Captures;
        return [.. parts.Select(part => part.Value.Replace("``", "`", StringComparison.Ordinal))];
    }

    /// <summary>A difference counts for more than something that was not compared.</summary>
    internal static int ExitCodeOf(IReadOnlyCollection<OperatorAnswer> answers) =>
        answers.Any(a => a.Comparison is { Differences.IsEmpty: false }) ? ExitCodes.Error
        : answers.All(a => a.Comparison is { NotCompared.IsEmpty: true }) ? ExitCodes.Ok
        : answers.All(a => a.Outcome == OperatorOutcome.Refused) ? ExitCodes.Refused
        : ExitCodes.Unknown;

    public static Command Build()
    {
        var command = new Command(
            "compare",
            "Compares the rows and definitions of all nodes while clients write; "
            + "exit code 1 if they differ")
        {
            Scope, Node, ClientOptions.Json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(Scope) is { } text && PartsOf(text) is [])
            {
                result.AddError(
                    $"'{PlainText.OneLine(text)}' names no schema or table; "
                    + "allowed: shop, shop.orders, `a.b`.orders");
            }
        });
        return command.Client(RunAsync);
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        var leader = ViewText.RequiredLeader(view);
        var followers = parse.GetValue(Node) is { } named
            ? [MemberLookup.Find(view, named)]
            : view.Members.Where(m => m.Id != leader.Id && m.IsMember()).ToList();
        if (followers.Count == 0)
        {
            throw new ClientException(
                ExitCodes.Refused,
                $"{leader.Name} is the only node; add followers to have something to compare");
        }

        var parts = PartsOf(parse.GetValue(Scope) ?? "");
        var output = parse.InvocationConfiguration.Output;
        var error = parse.InvocationConfiguration.Error;
        var results = await Task.WhenAll(
            followers.Select(member => CompareAsync(client, member, parts, error, cancellation)));
        var lines = parse.GetValue(ClientOptions.Json)
            ? [JsonSerializer.Serialize(results, ViewJson.Default.ComparedMemberArray)]
            : results.SelectMany(r => Lines(r, leader)).Concat(Advice(results));
        output.WriteLine(string.Join('\n', lines));
        return ExitCodeOf([.. results.Select(r => r.Answer)]);
    }

    private static async Task<ComparedMember> CompareAsync(
        ClusterClient client,
        MemberView member,
        string[] parts,
        TextWriter error,
        CancellationToken cancellation)
    {
        var schema = parts.ElementAtOrDefault(0);
        var table = parts.ElementAtOrDefault(1);
        var request = new CompareRequest(0, member.Id, schema, table, null);
        var answer = await AskAsync(client, request, cancellation);
        while (answer.Comparison is { Done: false } progress)
        {
            request = request with { Comparison = progress.Id };
            error.WriteLine($"{member.Name}: {Counted(progress)} so far");
            answer = await AskAsync(client, request, cancellation);
        }

        return new ComparedMember(member.Name, answer);
    }

    /// <summary>A question about a running comparison is repeated, so that one lost answer does not cost hours of work.</summary>
    private static async Task<OperatorAnswer> AskAsync(
        ClusterClient client, CompareRequest request, CancellationToken cancellation)
    {
        var waited = Stopwatch.StartNew();
        while (request.Comparison is not null && waited.Elapsed < Patience)
        {
            try
            {
                var answer = await client.AskAsync(request, cancellation);
                var isFromMember = answer.Comparison is not null
                    || answer.Reason.Is(RequestCodes.NotCompared, RequestCodes.NoSuchTable);
                if (isFromMember)
                {
                    return answer;
                }
            }
            catch (ClientException)
            {
                // The last attempt reports it.
            }

            await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
        }

        return await client.AskAsync(request, cancellation);
    }

    private static IEnumerable<string> Lines(ComparedMember member, MemberView leader)
    {
        if (member.Answer.Comparison is not { } found)
        {
            return [$"{member.Name} was NOT compared: {member.Answer.Reason.Text}"];
        }

        var result = found switch
        {
            { Differences.IsEmpty: false } => $"DIFFERS from {leader.Name}",
            { NotCompared.IsEmpty: true } => $"equals {leader.Name}",
            _ => $"was compared with {leader.Name} only in part",
        };
        return
        [
            $"{member.Name} {result} ({Counted(found)})",
            .. found.Differences.OfType<DifferenceView>().SelectMany(
                d => d.Keys.Select(key => $"    {key}").Prepend($"  {d.Name} {d.What}")),
            .. found.NotCompared.Select(why => $"  {why}"),
        ];
    }

    private static IEnumerable<string> Advice(ComparedMember[] results)
    {
        var withoutKey = results.SelectMany(r => r.Answer.Comparison?.WithoutKey ?? []);
        if (withoutKey.OfType<string>().Distinct().ToList() is { Count: > 0 } tables)
        {
            yield return $"note: {KeyAdvice.For(NewNames.List(tables))}";
        }

        var withoutHistograms = results.SelectMany(r => r.Answer.Comparison?.WithoutHistograms ?? [])
            .OfType<string>().Distinct().ToList();
        if (withoutHistograms.Count > 0)
        {
            yield return "note: MySQL gives followers no histograms, "
                + $"so plans may differ for {NewNames.List(withoutHistograms)};"
                + " run ANALYZE TABLE … UPDATE HISTOGRAM after each change of leader";
        }

        if (results.Any(r => r.Answer.Comparison is { Differences.IsEmpty: false }))
        {
            yield return "At most 20 keys of a table are listed. "
                + "A node that differs is repaired unless the cluster is"
                + " paused; see 'mysqlha status'.";
        }
    }

    private static string Counted(ComparisonView found) =>
        FormattableString.Invariant($"tables: {found.Tables:N0}, rows: {found.Rows:N0}");

    [GeneratedRegex($@"\A{Part}(?:\.{Part})?\z")]
    private static partial Regex Name();
}
