using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha add ADDRESS</c>: adds a node and waits until it follows, or changes whether a member votes.
/// </summary>
internal static class AddCommand
{
    private static readonly Option<bool> Voter = new("--voter")
    {
        Description = "The node votes. If there are enough voters, "
            + "it takes the vote of one that was not requested as voter",
    };

    private static readonly Option<bool> Follower = new("--follower")
    {
        Description = "The node replicates but does not vote",
    };

    private static readonly WaitOptions Waiting = new("the node follows, and votes as requested");

    public static Command Build()
    {
        var node = new Argument<string>("ADDRESS[:PORT]|N")
        {
            Description = "IP address or name of the new node, with its ring port if not 9638; "
                + "or a member, to change whether it votes",
        };
        var command = new Command(
            "add", "Adds a node to the cluster, or changes whether a member votes")
        {
            node, Voter, Follower, ProgressWait.Timeout,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(Voter) && result.GetValue(Follower))
            {
                result.AddError("--voter and --follower: pass only one of them");
            }
        });
        command.Options.Add(ClientOptions.Json);
        return Waiting.AddTo(command).Client((parse, client, cancellation) =>
            RunAsync(parse, client, parse.GetRequiredValue(node), cancellation));
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, string node, CancellationToken cancellation)
    {
        var before = await client.ViewAsync(cancellation);
        var request = await RequestAsync(parse, before, node, cancellation);
        var answer = await client.AskAsync(request, cancellation);
        return Waiting.Waits(parse)
            ? await ProgressWait.FinishAsync(parse, client, answer, view => StateOf(view, request), cancellation)
            : await OperatorCall.PrintAsync(parse, answer);
    }

    private static async Task<OperatorRequest> RequestAsync(
        ParseResult parse, ClusterView view, string text, CancellationToken cancellation)
    {
        bool? votes = parse.GetValue(Voter) ? true : parse.GetValue(Follower) ? false : null;
        var member = MemberWords.Find(view, text).Member;
        if (member is { Voter: true } or { Standing: MemberStanding.Learner or MemberStanding.Leaving })
        {
            return votes is { } wish
                ? new VotingRequest(0, member.Id, wish)
                : throw new ClientException(
                    ExitCodes.Refused,
                    $"{member.Name} ({member.Address.Host}) is a member already; "
                    + "--voter or --follower changes whether it votes");
        }

        if (RingAddressIn(text) is not { } place)
        {
            throw new ClientException(
                ExitCodes.Usage,
                $"'{text}' is neither an address nor a member; "
                + "allowed: host or host:port of a new node, or one of the members");
        }

        return new AddRequest(0, await IpOfAsync(place, cancellation), place.Port, votes);
    }

    private static PeerAddress? RingAddressIn(string text)
    {
        var usualPort = new NodeAddress("").RingPort;
        var link = NodeUrl.PlaceIn(text);
        if (!PeerAddress.TryParse(link, usualPort, out var place))
        {
            return null;
        }

        if (link == text.Trim())
        {
            return place;
        }

        // A link contains the port of the API, which is not the port of the ring.
        return PeerAddress.TryParse(place!.Host, usualPort, out var ofLink) ? ofLink : null;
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
            throw new ClientException(
                ExitCodes.Usage,
                $"'{place.Host}' is neither a member nor a known host name: {e.Message}");
        }
    }

    private static WorkState StateOf(ClusterView view, OperatorRequest request)
    {
        var member = view.Members.FirstOrDefault(m => request switch
        {
            AddRequest add => m.Address.Host == add.Host
                && m.Address.RingPort == add.Port
                && m.Standing != MemberStanding.Removed,
            VotingRequest vote => m.Id == vote.Node,
            _ => false,
        });
        return member is null
            ? new WorkState("the node is not listed yet")
            : StateOf(view, member, request);
    }

    internal static WorkState StateOf(
        ClusterView view, MemberView member, OperatorRequest request) =>
        WaitReason(view, member, request) is { } reason
            ? new WorkState(reason)
            : new WorkState($"{member.Name} is ready", IsDone: true);

    /// <summary>Returns what the command is waiting for; null: nothing.</summary>
    internal static string? WaitReason(ClusterView view, MemberView member, OperatorRequest request)
    {
        var votes = (request as AddRequest)?.Votes ?? (request as VotingRequest)?.Votes;
        if (votes == false && member.Standing != MemberStanding.Learner)
        {
            return $"{member.Name} still votes{Reasons(view)}";
        }

        if (member.Activity.Length > 0)
        {
            return $"{member.Name}: {member.Activity}";
        }

        var follows = WaitCommand.Follows(view, member);
        var leads = view.Leader == member.Id && view.LeaderServes;
        if (!follows && !leads)
        {
            return $"{member.Name} does not follow yet (mysqld is {ViewText.Word(member.Mysqld)})"
                + string.Concat(member.Problems.Select(p => "; " + p.Text));
        }

        var lacksVote = votes == true && member.Standing != MemberStanding.Voter;
        return lacksVote ? $"{member.Name} follows and does not vote yet{Reasons(view)}" : null;
    }

    internal static string Reasons(ClusterView view) => string.Concat(view.Reasons
        .Where(r => r.Is(RequestCodes.VotersWait, RequestCodes.LeavingWaits, ReasonCodes.Joining))
        .Select(r => "; " + r.Text));
}
