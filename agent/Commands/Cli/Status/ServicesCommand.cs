using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using System.Text;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha services</c>: the service groups of the ring, as known from gossip, or the members of one group.</summary>
internal static class ServicesCommand
{
    private const string Path = "v1/services";

    private static readonly Argument<string?> Group = new("group")
    {
        Description = "Only this group, with the address of each member: staging, or mysql.staging",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Build() =>
        new Command(
            "services",
            "Lists the service groups of the ring with their leaders and how many members "
            + "are alive")
        {
            Group, ClientOptions.Json,
        }.Client(RunAsync);

    /// <summary>Returns all groups known to the first node that answers.</summary>
    public static async Task<ImmutableArray<GroupView>> AskAsync(
        ClusterClient client, CancellationToken cancellation)
    {
        try
        {
            var text = await client.ReadAsync(Path, cancellation);
            return ViewReader.Groups(Encoding.UTF8.GetBytes(text));
        }
        catch (JsonException e)
        {
            throw new ClientException(
                ExitCodes.Error, $"the ring's groups cannot be read: {e.Message}");
        }
    }

    /// <summary>Prints one line for each group.</summary>
    public static void Write(IEnumerable<GroupView> groups, TextWriter output)
    {
        var table = new TextTable(
            "SERVICE", "ELECTION", "LEADER", "ADDRESS", "EPOCH",
            "MEMBERS", "ALIVE", "SUSPECT", "CONFIRMED")
        {
            Spare = ["ADDRESS"],
        };
        foreach (var group in groups)
        {
            var leader = group.Members.FirstOrDefault(m => m.Id == group.Leader);
            string Count(MemberLiveness liveness) =>
                Number(group.Members.Count(m => m.Liveness == liveness));
            table.Add(
                group.Group.ToString(),
                ViewText.Word(group.Election),
                leader?.Name ?? "-",
                leader?.Address.Host ?? "-",
                group.Epoch == 0 ? "-" : Number(group.Epoch),
                Number(group.Members.Length),
                Count(MemberLiveness.Alive),
                Count(MemberLiveness.Suspect),
                Count(MemberLiveness.Dead));
        }

        table.WriteTo(output);
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var output = parse.InvocationConfiguration.Output;
        var wanted = parse.GetValue(Group);
        if (wanted is null && parse.GetValue(ClientOptions.Json))
        {
            output.WriteLine(await client.ReadAsync(Path, cancellation));
            return ExitCodes.Ok;
        }

        var groups = await AskAsync(client, cancellation);
        if (wanted is null)
        {
            Write(groups, output);
            return ExitCodes.Ok;
        }

        var group = groups.FirstOrDefault(g => wanted == g.Group.Group || wanted == $"{g.Group}");
        if (group is null)
        {
            var all = string.Join(", ", groups.Select(g => g.Group.Group));
            throw new ClientException(
                ExitCodes.Error, $"there is no group '{wanted}'; the ring has {all}");
        }

        if (parse.GetValue(ClientOptions.Json))
        {
            var json = JsonSerializer.Serialize(group, ViewJson.Default.GroupView);
            output.WriteLine(json);
        }
        else
        {
            WriteMembers(group, output);
        }

        return group.Leader is null ? ExitCodes.NoLeader : ExitCodes.Ok;
    }

    private static void WriteMembers(GroupView group, TextWriter output)
    {
        var table = new TextTable(
            "MEMBER ID", "NAME", "ADDRESS", "STATE", "LEADS", "HTTP", "MYSQL", "AGENT")
        {
            Spare = ["HTTP", "MYSQL"],
        };
        foreach (var m in group.Members)
        {
            var isGone = m.Liveness is MemberLiveness.Dead or MemberLiveness.Departed;
            table.Add(
                m.Id.Hex,
                m.Name,
                m.Address.Host,
                ViewText.Word(m.Liveness),
                m.Leads == 0 || isGone ? "-" : $"epoch {Number(m.Leads)}",
                Number(m.Address.HttpPort),
                Number(m.Address.MysqlPort),
                m.AgentVersion);
        }

        table.WriteTo(output);
    }

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}
