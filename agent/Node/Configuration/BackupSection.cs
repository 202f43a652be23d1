using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Configuration;

/// <summary>Reads and checks the key <c>backup</c> of agent.yaml.</summary>
public static class BackupSection
{
    private const string Keys = "the file that 'mysqlha backup key new --out FILE' wrote, the same on every node";
    private const string Intervals = "a duration from 1h to 30d, like 1d";
    private const string Windows = "a duration from 1d to 400d, like 7d";
    public const string Endpoints = "an http or https address without user, password and path, like https://minio.example.com:9000";
    public const string Regions = "letters, digits and -, like eu-central-1";
    private const string Files = "an AWS credentials file with a profile 'default'";
    private const string Rates = "MiB per second, a number from 1 to 10000";
    private const string Periods = "a number from 0 to 520";
    private const string Folders = "a folder that only this node uses, and that its agent and mysqld may write to";

    /// <summary>Null: the configuration has no key <c>backup</c>.</summary>
    internal static BackupSettings? Read(OptionsReader read)
    {
        const string Allowed = "a mapping with the keys to, key, and optional keys every, keep, endpoint, region, credentials, rate, "
            + "keep-weekly, keep-monthly, scratch";
        string[] bucketKeys = ["endpoint", "region", "credentials"];
        if (read.Map("backup", ConfigurationKeys.In("backup"), Allowed) is not { } given)
        {
            return null;
        }

        var to = AddressOf(given);
        var key = given.Path("key", Keys);
        if (!given.Has("key"))
        {
            given.Refuse("key", "is missing", Keys);
        }

        foreach (var only in to is { IsBucket: false } ? bucketKeys.Where(given.Has) : [])
        {
            given.Refuse(
                only, $"applies only to a bucket, but backup.to is the folder {to}", "nothing; or s3://BUCKET/PREFIX as backup.to");
        }

        return new BackupSettings(to ?? BackupAddress.Parse("/backups"), key ?? "/")
        {
            Every = given.Optional("every", TryInterval, Intervals, TimeSpan.FromDays(1)),
            Keep = given.Optional("keep", TryWindow, Windows, TimeSpan.FromDays(7)),
            S3 = new S3Options(
                given.Optional<Uri?>("endpoint", TryEndpoint, Endpoints, null),
                given.Optional<string?>("region", TryRegion, Regions, null),
                given.Path("credentials", Files)),
            Rate = given.Optional<int?>("rate", TryRate, Rates, null),
            Rule = new KeepRule(given.Optional("keep-weekly", TryCount, Periods, 0), given.Optional("keep-monthly", TryCount, Periods, 0)),
            Scratch = given.Path("scratch", Folders),
        };
    }

    /// <summary>Checks what depends on the machine: whether the files can be used.</summary>
    internal static IEnumerable<ConfigurationProblem> Problems(this BackupSettings settings)
    {
        if (KeyProblem(settings.Key) is { } wrong)
        {
            yield return new ConfigurationProblem("backup.key", "", wrong, Keys);
        }

        if (settings.S3.Credentials is { } file && !File.Exists(file))
        {
            yield return new ConfigurationProblem("backup.credentials", file, "does not exist", Files);
        }
    }

    private static string? KeyProblem(string file)
    {
        try
        {
            _ = BackupKeyFile.Read(file);
            return null;
        }
        catch (BackupKeyException e)
        {
            return e.Message;
        }
    }

    /// <summary>A relative path is resolved from the directory of the configuration file, like others. Null: it was refused.</summary>
    private static BackupAddress? AddressOf(OptionsReader given)
    {
        var text = given.Required("to", TryPlace, BackupAddress.Allowed, "");
        if (text.Length == 0)
        {
            return null;
        }

        try
        {
            var isPath = !text.Contains("://", StringComparison.Ordinal);
            return BackupAddress.Parse(isPath ? given.Path("to", BackupAddress.Allowed)! : text);
        }
        catch (FormatException e)
        {
            given.Refuse("to", e.Message, BackupAddress.Allowed);
            return null;
        }
    }

    private static bool TryPlace(string text, [MaybeNullWhen(false)] out string value)
    {
        value = text;
        return !SecretText.IsSecret(text) && !text.Any(char.IsControl);
    }

    private static bool TryInterval(string text, out TimeSpan value) =>
        DurationText.TryParse(text, out value) && value >= TimeSpan.FromHours(1) && value <= TimeSpan.FromDays(30);

    private static bool TryWindow(string text, out TimeSpan value) =>
        DurationText.TryParse(text, TimeSpan.FromDays(400), out value) && value >= TimeSpan.FromDays(1);

    public static bool TryEndpoint(string text, [MaybeNullWhen(false)] out Uri? value) =>
        Uri.TryCreate(text, UriKind.Absolute, out value)
        && value.Scheme is "http" or "https" && value.UserInfo.Length == 0 && value.Host.Length > 0 && value.PathAndQuery == "/"
        && value.Fragment.Length == 0;

    public static bool TryRegion(string text, [MaybeNullWhen(false)] out string? value)
    {
        value = text;
        return text.Length <= 50 && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '-');
    }

    private static bool TryCount(string text, out int value) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value) && value <= 520;

    private static bool TryRate(string text, [MaybeNullWhen(false)] out int? value)
    {
        var isNumber = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        value = number;
        return isNumber && number is >= 1 and <= 10_000;
    }
}
