namespace MySqlHa.Cli;

/// <summary>The size of the user's terminal.</summary>
internal static class TerminalSize
{
    /// <summary>Replaces unknown sizes, as on a serial line, by 80 columns and 24 lines.</summary>
    public static (int Width, int Height) Of(int width, int height) =>
        (width > 0 ? width : 80, height > 0 ? height : 24);

    public static (int Width, int Height) Now() => Of(Console.WindowWidth, Console.WindowHeight);

    /// <summary>The terminal's width in columns; null: the output is a pipe, a file, or a test's.</summary>
    public static int? WidthOf(TextWriter output) =>
        ReferenceEquals(output, Console.Out) && !Console.IsOutputRedirected ? Now().Width : null;
}
