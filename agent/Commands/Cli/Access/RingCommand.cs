using System.CommandLine;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Transport;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha ring new</c>: creates the secret key that all nodes of a ring share. <c>ring ca</c>: prints its public CA certificate.
/// <c>ring show</c>: lists the keys in a file, without secrets. <c>ring rotate</c>: replaces the key while the cluster runs.
/// </summary>
internal static class RingCommand
{
    public static Command Build()
    {
        const string Description = "The ring key, which the nodes share, and its CA certificate";
        return new("ring", Description) { New(), Authority(), Show(), RingRotateCommand.Build() };
    }

    private static Command New()
    {
        var name = new Option<string>("--name")
        {
            Description = "Name of the ring: 1 to 48 letters, digits, - or _",
            DefaultValueFactory = _ => "mysql",
        };
        var path = new Option<string?>("--out")
        {
            Description = "File to create, readable only by its owner; "
                + "an existing file is never overwritten. Default: standard output",
            HelpName = "FILE",
        };
        var command = new Command(
            "new", "Creates a ring key to copy to every node; anybody who has it can join the ring")
        {
            name, path,
        };
        command.SetAction(parse => Make(parse, parse.GetRequiredValue(name), parse.GetValue(path)));
        return command;
    }

    private static Command Authority()
    {
        var path = new Option<string?>("--ring-key")
        {
            Description = "Ring key file. "
                + "Default: the one in ./agent.yaml or /etc/mysqlha/agent.yaml",
            HelpName = "FILE",
        };
        const string Description = "Prints the public CA certificate that verifies the nodes' "
            + "APIs, for --ca and curl --cacert";
        var command = new Command("ca", Description) { path };
        command.SetAction(parse => PrintAuthority(parse, parse.GetValue(path) ?? UsualFile(parse)));
        return command;
    }

    private static int PrintAuthority(ParseResult parse, string? from)
    {
        var configuration = parse.InvocationConfiguration;
        if (from is null)
        {
            configuration.Error.WriteLine("mysqlha: no ring key is known: give --ring-key FILE");
            return ExitCodes.Usage;
        }

        try
        {
            configuration.Output.Write(RingKeys.Load(from).AuthorityPem);
            return ExitCodes.Ok;
        }
        catch (RingKeyException e)
        {
            configuration.Error.WriteLine($"mysqlha: {e.Message}");
            return ExitCodes.Error;
        }
    }

    private static Command Show()
    {
        var path = new Argument<string>("FILE") { Description = "A ring key's file" };
        var command = new Command(
            "show", "Shows the fingerprints of the keys in a file, and nothing secret")
        {
            path, ClientOptions.Json,
        };
        command.SetAction(parse => ShowKeys(parse, parse.GetRequiredValue(path)));
        return command;
    }

    private static int ShowKeys(ParseResult parse, string path)
    {
        try
        {
            PrintKeys(parse, RingKeys.Load(path));
            return ExitCodes.Ok;
        }
        catch (RingKeyException e)
        {
            parse.InvocationConfiguration.Error.WriteLine($"mysqlha: {e.Message}");
            return ExitCodes.Error;
        }
    }

    /// <summary>The key file of the sandbox, or of this machine's agent; null: there is none.</summary>
    internal static string? UsualFile(ParseResult parse)
    {
        if (SandboxTarget.Of(parse) is { } sandbox)
        {
            return sandbox.RingKeyFile;
        }

        return NodeAddresses.File is { } file ? KnownNodes.RingKeyOf(file) : null;
    }

    internal static void PrintKeys(ParseResult parse, RingKeys keys)
    {
        if (parse.GetValue(ClientOptions.Json))
        {
            var listed = keys.All.Select((key, index) => new JsonObject
            {
                ["name"] = key.NameAndRevision,
                ["fingerprint"] = key.Fingerprint,
                ["used"] = index == 0,
            });
            var document = new JsonObject { ["keys"] = new JsonArray([.. listed]) };
            CommandOutput.PrintIfJson(parse, document);
            return;
        }

        var table = new TextTable("#", "KEY", "FINGERPRINT", "");
        for (var i = 0; i < keys.All.Length; i++)
        {
            var key = keys.All[i];
            table.Add($"{i + 1}", key.NameAndRevision, key.Fingerprint, i == 0 ? "used" : "accepted");
        }

        table.WriteTo(parse.InvocationConfiguration.Output);
    }

    private static int Make(ParseResult parse, string name, string? path)
    {
        var configuration = parse.InvocationConfiguration;
        try
        {
            var key = RingKey.Create(name);
            if (path is null)
            {
                configuration.Output.Write(key.ToFileText());
                return ExitCodes.Ok;
            }

            key.Save(path);
            configuration.Output.WriteLine(
                $"ring key {key.NameAndRevision} (fingerprint {key.Fingerprint}) is in {path}");
            return ExitCodes.Ok;
        }
        catch (ArgumentException e)
        {
            configuration.Error.WriteLine(e.ParamName == nameof(name)
                ? $"mysqlha: --name: '{PlainText.OneLine(name)}' is not a valid ring name: "
                    + "use 1 to 48 letters, digits, '-' or '_'"
                : "mysqlha: --out: this is not a path; name a new file");
            return ExitCodes.Usage;
        }
        catch (Exception e)
            when (e is RingKeyException or IOException or UnauthorizedAccessException)
        {
            configuration.Error.WriteLine($"mysqlha: {e.Message}");
            return ExitCodes.Error;
        }
    }
}
