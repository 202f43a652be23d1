using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha voters N</c>: sets how many members vote and acknowledge.</summary>
internal static class VotersCommand
{
    public static Command Build()
    {
        var count = new Argument<string>("N") { Description = "3, 5 or 7" };
        const string Purpose = "Sets how many members vote; members gain or lose their vote one at a time";
        var command = new Command("voters", Purpose) { count };
        command.Validators.Add(result =>
        {
            if (result.GetValue(count) is { } text && text is not ("3" or "5" or "7"))
            {
                result.AddError($"voters {text}: use 3, 5 or 7");
            }
        });

        // The request is for any epoch: whoever leads by then, the user wants this number of voters.
        return command.SendsRequest((parse, _) => new VotersRequest(0, parse.GetRequiredValue(count)[0] - '0'));
    }
}
