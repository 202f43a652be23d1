using System.CommandLine;

namespace MySqlHa.Cli;

/// <summary>Brings a clock to a command, the same way as its output.</summary>
internal sealed class TimedInvocation(TimeProvider clock) : InvocationConfiguration
{
    public TimeProvider Clock => clock;

    public static TimeProvider ClockOf(ParseResult parse) =>
        (parse.InvocationConfiguration as TimedInvocation)?.Clock ?? TimeProvider.System;
}
