using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha remove N</c>: removes a member for good. For the leader, this starts a switchover first.</summary>
internal static class RemoveCommand
{
    private static readonly Argument<string> Node = new("N")
    {
        Description = "Member number, name, address, or beginning of an id",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only report whether it is possible now",
    };

    public static Command Build()
    {
        var command = new Command(
            "remove", "Removes a member from the cluster for good; its data is not deleted")
        {
            Node, DryRun,
        };
        return command.SendsRequest(
            RequestOf, (parse, view, request) => IsAgreed(parse, view, (RemoveRequest)request));
    }

    private static RemoveRequest RequestOf(ParseResult parse, ClusterView view) =>
        new(0, MemberLookup.Find(view, parse.GetRequiredValue(Node)).Id, parse.GetValue(DryRun));

    private static bool IsAgreed(ParseResult parse, ClusterView view, RemoveRequest request)
    {
        const string Warning = "This takes that node out of the cluster for good. "
            + "Its mysqld stops; it can rejoin only with an empty directory.";
        return request.DryRun
            || Confirmation.IsAgreed(parse, [Warning], "the node's name", view.NameOf(request.Node));
    }
}
