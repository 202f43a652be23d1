using System.CommandLine;

namespace MySqlHa.Cli;

/// <summary>Asks the user to confirm actions that cannot be undone, or that interrupt clients.</summary>
internal static class Confirmation
{
    public static readonly Option<bool> Yes = new("--yes")
    {
        Description = "Do not ask for confirmation",
    };

    /// <summary>The only way to give up commits. <see cref="Yes"/> never does that, because scripts pass it to every command.</summary>
    public static Option<bool> AcceptLoss(string description) => new("--accept-data-loss") { Description = description };

    /// <summary>Returns the input of the user at the terminal; null: there is no terminal.</summary>
    internal static Func<TextReader?> TerminalInput { get; set; } =
        () => Console.IsInputRedirected ? null : Console.In;

    /// <summary>True if --yes is given, or if the user at the terminal types the name. Without a terminal --yes is required.</summary>
    /// <param name="may">Used in the message if there is no terminal: "whether a drill may begin".</param>
    /// <param name="what">Lines that describe what will happen.</param>
    /// <param name="whose">Whose name to type: "the leader's name".</param>
    public static bool IsGiven(
        ParseResult parse, string may, IEnumerable<string> what, string whose, string name)
    {
        if (!parse.GetValue(Yes) && TerminalInput() is null)
        {
            parse.InvocationConfiguration.Error.WriteLine(
                $"mysqlha: refused: there is no terminal to confirm {may}; "
                + "pass --yes [not-confirmed]");
            return false;
        }

        return IsAgreed(parse, what, whose, name);
    }

    /// <summary>
    /// Like <see cref="IsGiven"/>, but without a terminal no confirmation is needed: the command deletes nothing, deletes only what is
    /// in a sandbox, or was given <see cref="AcceptLoss"/>.
    /// </summary>
    public static bool IsAgreed(
        ParseResult parse, IEnumerable<string> what, string whose, string name)
    {
        if (parse.GetValue(Yes) || TerminalInput() is not { } person)
        {
            return true;
        }

        var error = parse.InvocationConfiguration.Error;
        foreach (var line in what)
        {
            error.WriteLine(line);
        }

        error.Write($"Type {whose} ({name}) to continue: ");
        var typed = person.ReadLine()?.Trim();
        if (typed == name)
        {
            return true;
        }

        error.WriteLine("mysqlha: refused: not confirmed; nothing was done [not-confirmed]");
        return false;
    }
}
