using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha reinit N</c>: deletes a member's data and clones it again. Never the leader's.</summary>
internal static class ReinitCommand
{
    public static Command Build()
    {
        var node = new Argument<string>("N") { Description = "Member number, name, address, or beginning of an id" };
        return BusyClientOptions.With(new Command("reinit", "Deletes a follower's data and clones it again from another member") { node })
            .SendsRequest(
                (parse, view) => new ReinitRequest(
                    view.Epoch,
                    MemberLookup.Find(view, parse.GetRequiredValue(node)).Id,
                    BusyClientOptions.Milliseconds(parse),
                    parse.GetValue(BusyClientOptions.Force)),
                (parse, view, request) => Confirmation.IsAgreed(
                    parse,
                    ["This deletes all data of that node, and clones it from another one. Until then the cluster has one copy fewer."],
                    "the node's name",
                    view.NameOf(((ReinitRequest)request).Node)));
    }
}
