using System.CommandLine;
using System.Globalization;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha census</c>: the members in Habitat's terms, and the other groups of the ring; <c>--json</c> prints the node's <c>/census</c>
/// unchanged.
/// </summary>
internal static class CensusCommand
{
    public static Command Build()
    {
        const string Description =
            "Shows the members of the ring and the election in Habitat's terms";
        return new Command("census", Description) { ClientOptions.Json }.Client(RunAsync);
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var output = parse.InvocationConfiguration.Output;
        if (parse.GetValue(ClientOptions.Json))
        {
            output.WriteLine(await client.ReadAsync("census", cancellation));
            return ExitCodes.Ok;
        }

        var view = await client.ViewAsync(cancellation);
        Write(view, output);
        var groups = await ServicesCommand.AskAsync(client, cancellation);
        var others = groups.Where(g => g.Group != view.ServiceGroup).ToList();
        if (others.Count > 0)
        {
            output.WriteLine("\nother groups of the ring, by gossip:");
            ServicesCommand.Write(others, output);
        }

        return ExitCodes.Ok;
    }

    private static void Write(ClusterView view, TextWriter output)
    {
        var election = ViewText.Word(view.Election);
        var leader = ViewText.Leader(view) is { } one ? $"{one.Id.Hex} ({one.Name})" : "none";
        output.WriteLine($"service group  {view.ServiceGroup}");
        output.WriteLine($"election       {election}, term {view.Term}, epoch {view.Epoch}");
        output.WriteLine($"leader         {leader}");
        output.WriteLine($"seen by        {view.Self.Hex} ({view.NameOf(view.Self)})");
        ViewText.WriteReasons(view, output);
        output.WriteLine();
        var table = new TextTable(
            "MEMBER ID", "NAME", "STATE", "PERSISTENT", "ROLE", "GOSSIP", "HTTP", "MYSQL", "PACKAGE")
        {
            Spare = ["PERSISTENT", "MYSQL", "HTTP"],
        };
        foreach (var m in view.Members.OrderBy(m => m.Number))
        {
            table.Add(
                m.Id.Hex,
                m.Name,
                ViewText.Word(m.Liveness),
                m.Voter ? "yes" : "no",
                m.Role == MemberRole.None ? "-" : ViewText.Word(m.Role),
                $"{m.Address.Host}:{m.Address.RingPort}",
                m.Address.HttpPort.ToString(CultureInfo.InvariantCulture),
                m.Address.MysqlPort.ToString(CultureInfo.InvariantCulture),
                $"mysqlha/mysql/{m.MysqlVersion}/{m.AgentVersion}");
        }

        table.WriteTo(output);
    }
}
