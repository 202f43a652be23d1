using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha remove N</c>: removes a member for good. For the leader, this starts a switchover first.</summary>
internal static class RemoveCommand
{
    public static Command Build()
    {
        var node = new Argument<string>("N") { Description = "Member number, name, address, or beginning of an id" };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only report whether it is possible now" };
        return new Command("remove", "Removes a member from the cluster for good; its data is not deleted") { node, dryRun }
            .SendsRequest(
                (parse, view) => new RemoveRequest(0, MemberLookup.Find(view, parse.GetRequiredValue(node)).Id, parse.GetValue(dryRun)),
                (parse, view, request) => request is RemoveRequest { DryRun: true } || Confirmation.IsAgreed(
                    parse,
                    ["This takes that node out of the cluster for good. Its mysqld stops; it can rejoin only with an empty directory."],
                    "the node's name",
                    view.NameOf(((RemoveRequest)request).Node)));
    }
}
