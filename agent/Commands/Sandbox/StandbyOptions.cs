using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary>The options of 'up' that create a standby.</summary>
internal static class StandbyOptions
{
    private static readonly Option<string?> Place = Text(
        "--standby-of", "PLACE",
        "Create a standby of the cluster whose backups are in this folder or s3://BUCKET/PREFIX, which may end in /CLUSTER-ID");

    private static readonly Option<string?> Key =
        Text("--key", "FILE", "With --standby-of: the primary's backup key. Default: the one that the sandboxes share");

    private static readonly Option<string?> Endpoint =
        Text("--endpoint", "URL", "With --standby-of: URL of an S3-compatible service. Default: AWS");

    private static readonly Option<string?> Region =
        Text("--region", "NAME", "With --standby-of: region of the bucket. Default: the same as for the AWS tools");

    private static readonly Option<string?> Credentials =
        Text("--credentials", "FILE", "With --standby-of: AWS credentials file. Default: the same as for the AWS tools");

    public static void AddTo(Command up)
    {
        foreach (var option in (Option[])[Place, Key, Endpoint, Region, Credentials])
        {
            up.Options.Add(option);
        }

        up.Validators.Add(result =>
        {
            foreach (var error in Errors(result))
            {
                result.AddError(error);
            }
        });
    }

    /// <summary>Null: no standby is requested.</summary>
    public static StandbySource? Read(ParseResult parsed)
    {
        if (parsed.GetValue(Place) is not { } place)
        {
            return null;
        }

        var access = new BackupAccess(PathOf(Key), parsed.GetValue(Endpoint), parsed.GetValue(Region), PathOf(Credentials));
        var words = Given(parsed.CommandResult)
            .Where(given => given.Option != SandboxCommand.BaseIp)
            .SelectMany(given => given.Tokens.Select(token => token.Value).Prepend(given.Option.Name));
        return new StandbySource(place, access, ShellWords.Of([.. words]));

        string? PathOf(Option<string?> option) => parsed.GetValue(option) is { } file ? Path.GetFullPath(file) : null;
    }

    private static IEnumerable<string> Errors(CommandResult result)
    {
        var place = result.GetResult(Place) is { Tokens: [var token] } ? token.Value : null;
        foreach (var given in Given(result).ToList())
        {
            if (given.Tokens is [var value] && Wrong(given.Option.Name, value.Value, place) is { } why)
            {
                yield return $"{given.Option.Name}: {why}";
            }
        }
    }

    private static string? Wrong(string option, string value, string? place) => option switch
    {
        "--restore-from" or "--link-from" when place is not null =>
            "a standby gets its data from its primary; pass either this option or --standby-of",
        "--ring-of" when place is not null => "a standby has a ring of its own; leave this option out",
        "--backup" when place is not null && value != place => "a standby is backed up to the place of --standby-of; leave this option out",
        "--key" when place is null => "requires --standby-of",
        "--endpoint" or "--region" or "--credentials" when !BackupAddress.MeansBucket(place ?? "") =>
            "requires --standby-of with a bucket",
        "--key" or "--credentials" when !File.Exists(value) => $"'{PlainText.OneLine(value)}' does not exist; name a file",
        "--endpoint" when !BackupSection.TryEndpoint(value, out _) => $"use {BackupSection.Endpoints}",
        "--region" when value.Length == 0 || !BackupSection.TryRegion(value, out _) => $"use {BackupSection.Regions}",
        _ => null,
    };

    private static IEnumerable<OptionResult> Given(CommandResult result) =>
        result.Children.OfType<OptionResult>().Where(given => !given.Implicit);

    private static Option<string?> Text(string name, string value, string what) => new(name) { Description = what, HelpName = value };
}
