using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha add ADDRESS</c>: adds a node and waits until it follows, or changes whether a member votes. The timeout starts again whenever
/// the node makes progress, because a clone can take any time.
/// </summary>
internal static class AddCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);
    private static readonly Option<bool> Voter = new("--voter")
    {
        Description = "The node votes. If there are enough voters, it takes the vote of one that was not requested as voter",
    };

    private static readonly Option<bool> Follower = new("--follower") { Description = "The node replicates but does not vote" };
    private static readonly Option<bool> NoWait = new("--no-wait") { Description = "Do not wait for the node to follow or vote" };

    public static Command Build()
    {
        var node = new Argument<string>("ADDRESS[:PORT]|N")
        {
            Description = "IP address or name of the new node, with its ring port if not 9638; or a member, to change whether it votes",
        };
        var timeout = new Option<string>("--timeout")
        {
            Description = "How long to wait without progress, like 30s or 5m",
            HelpName = "DURATION",
            DefaultValueFactory = _ => "60s",
        };
        timeout.Validators.Add(result =>
        {
            if (!Times.TryParse(result.GetValueOrDefault<string>(), out _))
            {
                result.AddError($"--timeout: '{result.GetValueOrDefault<string>()}' is not a duration; allowed: 30, 30s, 5m");
            }
        });
        var command = new Command("add", "Adds a node to the cluster, or changes whether a member votes")
        {
            node, Voter, Follower, NoWait, timeout,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(Voter) && result.GetValue(Follower))
            {
                result.AddError("--voter and --follower: pass only one of them");
            }
        });
        command.Options.Add(ClientOptions.Json);
        return command.Client(async (parse, client, cancellation) =>
        {
            var request = await RequestAsync(parse, await client.ViewAsync(cancellation), parse.GetRequiredValue(node), cancellation);
            var answer = await client.AskAsync(request, cancellation);
            var code = await OperatorCall.PrintAsync(parse, answer);
            _ = Times.TryParse(parse.GetValue(timeout), out var limit);
            return code != ExitCodes.Ok || parse.GetValue(NoWait) ? code : await WaitAsync(parse, client, request, limit, cancellation);
        });
    }

    private static async Task<OperatorRequest> RequestAsync(
        ParseResult parse, ClusterView view, string text, CancellationToken cancellation)
    {
        bool? votes = parse.GetValue(Voter) ? true : parse.GetValue(Follower) ? false : null;
        if (MemberWords.Find(view, text).Member is { } member
            && (member.Voter || member.Standing is MemberStanding.Learner or MemberStanding.Leaving))
        {
            return votes is { } wish
                ? new VotingRequest(0, member.Id, wish)
                : throw new ClientException(
                    ExitCodes.Refused,
                    $"{member.Name} ({member.Address.Host}) is a member already; --voter or --follower changes whether it votes");
        }

        var link = NodeLink.PlaceIn(text);
        // A link contains the port of the API, which is not the port of the ring.
        if (!PeerAddress.TryParse(link, new NodeAddress("").RingPort, out var place)
            || (link != text.Trim() && !PeerAddress.TryParse(place!.Host, new NodeAddress("").RingPort, out place)))
        {
            throw new ClientException(
                ExitCodes.Usage,
                $"'{text}' is neither an address nor a member; allowed: host or host:port of a new node, or one of the members");
        }

        return new AddRequest(0, await IpOfAsync(place!, cancellation), place!.Port, votes);
    }

    private static async Task<string> IpOfAsync(PeerAddress place, CancellationToken cancellation)
    {
        if (IPAddress.TryParse(place.Host, out var ip))
        {
            return ip.ToString();
        }

        try
        {
            return (await Dns.GetHostAddressesAsync(place.Host, cancellation)).First().ToString();
        }
        catch (Exception e) when (e is SocketException or InvalidOperationException)
        {
            throw new ClientException(ExitCodes.Usage, $"'{place.Host}' is neither a member nor a known host name: {e.Message}");
        }
    }

    private static async Task<int> WaitAsync(
        ParseResult parse, ClusterClient client, OperatorRequest request, TimeSpan limit, CancellationToken cancellation)
    {
        var quiet = parse.GetValue(ClientOptions.Json);
        var (output, error) = (parse.InvocationConfiguration.Output, parse.InvocationConfiguration.Error);
        var (since, last) = (Environment.TickCount64, "");
        while (true)
        {
            var (name, waits) = await PollAsync(client, request, cancellation);
            if (waits is null)
            {
                await (quiet ? error : output).WriteLineAsync($"{name} is ready");
                return ExitCodes.Ok;
            }

            if (waits != last)
            {
                (last, since) = (waits, Environment.TickCount64);
                await (quiet ? error : output).WriteLineAsync($"  {waits}");
            }

            if (Environment.TickCount64 - since >= limit.TotalMilliseconds)
            {
                var seconds = limit.TotalSeconds.ToString("0", CultureInfo.InvariantCulture);
                await error.WriteLineAsync($"mysqlha: {name} made no progress for {seconds} s: {waits}; the cluster keeps trying");
                return ExitCodes.Unknown;
            }

            await Task.Delay(Pause, cancellation);
        }
    }

    private static async Task<(string Name, string? Waits)> PollAsync(
        ClusterClient client, OperatorRequest request, CancellationToken cancellation)
    {
        try
        {
            var view = await client.ViewAsync(cancellation);
            var member = view.Members.FirstOrDefault(m => request switch
            {
                AddRequest add => m.Address.Host == add.Host && m.Address.RingPort == add.Port && m.Standing != MemberStanding.Removed,
                VotingRequest vote => m.Id == vote.Node,
                _ => false,
            });
            return member is null ? ("the node", "the node is not listed yet") : (member.Name, WaitReason(view, member, request));
        }
        catch (ClientException e)
        {
            return ("the node", PlainText.OneLine(e.Message));
        }
    }

    /// <summary>Returns what the command is waiting for; null: nothing.</summary>
    internal static string? WaitReason(ClusterView view, MemberView member, OperatorRequest request)
    {
        var votes = request switch { AddRequest add => add.Votes, VotingRequest vote => vote.Votes, _ => null };
        var follows = member is { Mysqld: MysqldState.Running, Role: MemberRole.Follower, ReceiverRunning: true, ApplierRunning: true }
            && member.Epoch == view.Epoch && member.Health is MemberHealth.Ok or MemberHealth.Warning;
        var leads = view.Leader == member.Id && view.LeaderServes;
        return votes == false && member.Standing != MemberStanding.Learner ? $"{member.Name} still votes{Reasons(view)}"
            : member.Activity.Length > 0 ? $"{member.Name}: {member.Activity}"
            : !follows && !leads ? $"{member.Name} does not follow yet (mysqld is {ViewText.Word(member.Mysqld)})"
                + string.Concat(member.Problems.Select(p => "; " + p.Text))
            : votes == true && member.Standing != MemberStanding.Voter ? $"{member.Name} follows and does not vote yet{Reasons(view)}"
            : null;
    }

    private static string Reasons(ClusterView view) => string.Concat(view.Reasons
        .Where(r => r.Code is "voters-wait" or "leaving-waits" or "joining").Select(r => "; " + r.Text));
}
