using System.CommandLine;
using System.Reflection;
using System.Text.Json;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha version</c>.</summary>
internal static class VersionCommand
{
    /// <summary>The version of this program without the build's suffix: 0.1.0.</summary>
    public static string Version { get; } = typeof(VersionCommand).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
        .InformationalVersion.Split('+')[0];

    public static Command Build()
    {
        var command = new Command("version", "Prints the version of this program")
        {
            ClientOptions.Json,
        };
        command.SetAction(Print);
        return command;
    }

    private static void Print(ParseResult parse)
    {
        var text = parse.GetValue(ClientOptions.Json)
            ? $$"""{"version":"{{JsonEncodedText.Encode(Version)}}"}"""
            : $"mysqlha {Version}";
        parse.InvocationConfiguration.Output.WriteLine(text);
    }
}
