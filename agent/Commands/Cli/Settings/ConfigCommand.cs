using System.Collections.Immutable;
using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha config</c>: the settings of mysqld for all nodes.</summary>
internal static class ConfigCommand
{
    private static readonly Option<long?> IfVersion = new("--if-version")
    {
        Description = "Refuse the change unless the configuration is still at this version",
        HelpName = "N",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only report whether it would be accepted, and everything that is wrong",
    };

    public static Command Build()
    {
        var command = new Command(
            "config", "Shows and changes the settings of mysqld for all nodes")
        {
            BuildShow(), BuildGet(), BuildSet(), BuildUnset(), BuildApply(), ConfigEdit.Build(),
        };
        command.Options.Add(ClientOptions.Json);
        return command.Client(ShowAsync);
    }

    private static Command BuildShow()
    {
        const string Description = "Shows the settings, and how far each node has applied them";
        return new Command("show", Description) { ClientOptions.Json }.Client(ShowAsync);
    }

    private static Command BuildGet()
    {
        var name = new Argument<string>("KEY") { Description = "Name of a setting" };
        var command = new Command(
            "get",
            "Prints only the value of one setting, for scripts; "
            + "exit code 1 if it is not set for all nodes")
        {
            name, ClientOptions.Json,
        };
        return command.Client((parse, client, cancellation) =>
            GetAsync(parse, client, Normal(parse.GetRequiredValue(name)), cancellation));
    }

    private static async Task<int> GetAsync(
        ParseResult parse, ClusterClient client, string key, CancellationToken cancellation)
    {
        var known = await FetchAsync(client, cancellation);
        if (!known.Settings.TryGetValue(key, out var value))
        {
            var there = known.Settings.IsEmpty ? "none" : string.Join(", ", known.Settings.Keys);
            throw new ClientException(
                ExitCodes.Error, $"{key} is not set for all nodes; set: {there}");
        }

        CommandOutput.Print(parse, value, new JsonObject { ["name"] = key, ["value"] = value });
        return ExitCodes.Ok;
    }

    private static Command BuildSet()
    {
        var settings = new Argument<string[]>("KEY=VALUE")
        {
            Description = "As in my.cnf: max_connections=500 innodb_buffer_pool_size=2G",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command(
            "set",
            "Changes settings on all nodes, after the leader's mysqld accepted them: "
            + "live if possible, else at each mysqld's next start")
        {
            settings, IfVersion, DryRun,
        };
        command.Validators.Add(result => ValidateSettings(result, result.GetValue(settings) ?? []));
        return command.SendsRequest((parse, _) => SetRequest(parse, parse.GetRequiredValue(settings)));
    }

    private static void ValidateSettings(CommandResult result, string[] given)
    {
        if (given.FirstOrDefault(g => g.IndexOf('=', StringComparison.Ordinal) < 1) is { } odd)
        {
            result.AddError(
                $"'{PlainText.OneLine(odd)}' is not KEY=VALUE, like max_connections=500");
        }
        else if (given.GroupBy(Key).FirstOrDefault(g => g.Count() > 1) is { } twice)
        {
            result.AddError($"{twice.Key} is set twice");
        }
    }

    private static ConfigRequest SetRequest(ParseResult parse, string[] settings)
    {
        var set = settings.ToImmutableSortedDictionary(
            Key, setting => setting.Split('=', 2)[1], StringComparer.Ordinal);
        return new ConfigRequest(0, set, null, parse.GetValue(IfVersion), parse.GetValue(DryRun));
    }

    private static Command BuildUnset()
    {
        var keys = new Argument<string[]>("KEY")
        {
            Description = "Names of settings", Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command(
            "unset",
            "Removes settings: each node returns to its own value or the default, live if possible")
        {
            keys, IfVersion, DryRun,
        };
        return command.SendsRequest((parse, _) => new ConfigRequest(
            0,
            null,
            [.. parse.GetRequiredValue(keys).Select(Normal)],
            parse.GetValue(IfVersion),
            parse.GetValue(DryRun)));
    }

    private static Command BuildApply()
    {
        var file = new Argument<string>("FILE")
        {
            Description = "YAML: 'set' with names and values, 'unset' with a list of names. "
                + "-: standard input",
        };
        var command = new Command(
            "apply",
            "Applies a file of settings as one change: all of them, or none if one is refused")
        {
            file, IfVersion, DryRun,
        };
        return command.SendsRequest((parse, _) =>
        {
            var asked = FileAt(parse.GetRequiredValue(file));
            var version = parse.GetValue(IfVersion);
            return new ConfigRequest(0, asked.Set, asked.Unset, version, parse.GetValue(DryRun));
        });
    }

    private static SettingsFile FileAt(string path)
    {
        try
        {
            using var text = path == "-" ? Console.In : File.OpenText(path);
            var buffer = new char[SettingsFile.LongestText + 1];
            var length = text.ReadBlock(buffer);
            if (length > SettingsFile.LongestText)
            {
                throw new ClientException(
                    ExitCodes.Usage,
                    $"FILE: '{path}' has more than {SettingsFile.LongestText} characters");
            }

            var name = path == "-" ? "standard input" : path;
            return SettingsFile.Read(new string(buffer, 0, length), name);
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ClientException(
                ExitCodes.Usage, $"FILE: '{path}' cannot be read: {FileTrouble.Of(e)}");
        }
        catch (ConfigurationException e)
        {
            throw new ClientException(ExitCodes.Usage, e.Message);
        }
    }

    private static string Key(string setting) => Normal(setting.Split('=', 2)[0]);

    private static string Normal(string name) => SettingNames.Normal(name.Trim());

    internal static async Task<ConfigurationView> FetchAsync(
        ClusterClient client, CancellationToken cancellation) =>
        (await client.ViewAsync(cancellation)).Configuration
            ?? throw new ClientException(
                ExitCodes.Error,
                "the answer has no settings; check that --address names a node of the cluster");

    private static async Task<int> ShowAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var output = parse.InvocationConfiguration.Output;
        var known = await FetchAsync(client, cancellation);
        if (parse.GetValue(ClientOptions.Json))
        {
            var json = JsonSerializer.Serialize(known, ViewJson.Default.ConfigurationView);
            output.WriteLine(json);
            return ExitCodes.Ok;
        }

        Write(known, output);
        return ExitCodes.Ok;
    }

    private static void Write(ConfigurationView known, TextWriter output)
    {
        var author = known.ChangedBy.Length > 0 ? $" by {known.ChangedBy}" : "";
        output.WriteLine(
            known.Version == 0 ? "version 0: nothing was ever set for all nodes"
            : known.ChangedAt is { } at ? $"version {known.Version}, {TimeText.Of(at)}{author}"
            : $"version {known.Version}, from the adopted data");
        if (new SettingsRecord(known.Defaults, known.Settings).DefaultsInForce() is { IsEmpty: false } defaults)
        {
            output.WriteLine($"the cluster's defaults: {SettingValues.Describe(defaults, [])}");
        }

        if (known.Version == 0 && known.Members.All(m => m.PendingRestart.IsEmpty && m.Problems.IsEmpty))
        {
            return;
        }

        var settings = new TextTable("SETTING", "VALUE") { NoWrap = true };
        foreach (var (key, value) in known.Settings)
        {
            settings.Add(key, value);
        }

        if (!known.Settings.IsEmpty)
        {
            settings.WriteTo(output);
        }

        output.WriteLine();
        var members = new TextTable(
            "#", "NAME", "VERSION", "WAITS FOR A RESTART", "SET BY ITS OWN FILE", "REMARKS");
        foreach (var m in known.Members)
        {
            members.Add(
                m.Number.ToString(CultureInfo.InvariantCulture),
                m.Name,
                m.Version?.ToString(CultureInfo.InvariantCulture) ?? "?",
                Listed(m.PendingRestart),
                Listed(m.Own),
                m.Problems.IsEmpty ? "-" : string.Join("; ", m.Problems.Select(p => p.Text)));
        }

        members.WriteTo(output);
    }

    private static string Listed(ImmutableArray<string> names) =>
        names.IsEmpty ? "-" : string.Join(", ", names);
}
