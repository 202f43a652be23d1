using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Configuration;

namespace MySqlHa.Cli;

/// <summary>The options that say which backups to restore, to which moment, and with which server.</summary>
internal static class RestoreOptions
{
    public static readonly Option<bool> AcceptNewIds = new("--accept-new-ids")
    {
        Description = "Also restore tables whose rows were numbered after the base copy. Rows may get other ids than in the cluster",
    };

    private static readonly Option<string?> Moment = new("--to")
    {
        Description =
            "Moment to restore: latest, a base copy or its name, a time (2026-12-31T23:59:00Z), a GTID set, "
            + "or the last transaction (UUID:NUMBER)",
        HelpName = "WHEN",
        DefaultValueFactory = _ => "latest",
    };

    private static readonly Option<bool> Before = new("--before")
    {
        Description = "Stop just before the --to transaction",
    };

    private static readonly Option<string?> Mysqld = new("--mysqld")
    {
        Description = "Server program. Default: mysqld in PATH", HelpName = "FILE",
    };

    private static readonly Option<string?> Zone = new("--time-zone")
    {
        Description = "Time zone of the cluster's machines, for backups that record none", HelpName = "ZONE",
    };

    public static void AddTo(Command command)
    {
        BackupSource.AddTo(command);
        Array.ForEach<Option>([Moment, Before, AcceptNewIds, Mysqld, Zone], command.Options.Add);
        command.Validators.Add(result =>
        {
            BackupSource.Check(result, Mysqld, text => File.Exists(text) ? null : "does not exist");
            BackupSource.Check(result, Zone, RestoreRun.AgainstZone);

            // If the option is not given, it has no value at this point.
            var moment = result.GetValue(Moment) ?? "latest";
            if (RestorePoint.Parse(moment, result.GetValue(Before), out var why) is null)
            {
                result.AddError($"--to: {why}");
            }
        });
    }

    public static RestorePoint PointOf(ParseResult parse) =>
        RestorePoint.Parse(MomentOf(parse), parse.GetValue(Before), out _)!;

    /// <summary>The moment as it was typed.</summary>
    public static string MomentOf(ParseResult parse) => parse.GetValue(Moment) ?? "latest";

    /// <summary>Null: the operator has named none.</summary>
    public static string? NamedMysqld(ParseResult parse) => parse.GetValue(Mysqld) is { } named ? Path.GetFullPath(named) : null;

    public static string? ZoneOf(ParseResult parse) => parse.GetValue(Zone);

    /// <summary>The mysqld that restores the data. Throws <see cref="ClientException"/> if there is none.</summary>
    public static string MysqldOf(ParseResult parse)
    {
        var mysqld = parse.GetValue(Mysqld) ?? UsualMysqld(parse)
            ?? throw new ClientException(
                ExitCodes.Usage,
                "--mysqld: is not given, and there is no mysqld in PATH, "
                + "/usr/sbin or /usr/libexec");
        return Path.GetFullPath(mysqld);
    }

    private static string? UsualMysqld(ParseResult parse) => SandboxTarget.Of(parse) is { } sandbox
        ? Sandbox.Mysqld.Choose(null, sandbox.Settings)
        : StartChecks.FindMysqld();
}
