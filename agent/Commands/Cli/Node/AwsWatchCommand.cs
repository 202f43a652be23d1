using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Cloud;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha aws-watch</c>: what a machine of the stack does once a minute.</summary>
internal static class AwsWatchCommand
{
    public const string Name = "aws-watch";

    private static readonly Argument<string> Settings = new("FILE")
    {
        Description = "The settings that the stack wrote for this machine",
    };

    public static Command Build() =>
        new Command(
            Name,
            "On a machine of the stack: reports to CloudWatch, grows volumes, "
            + "and updates the login in Secrets Manager")
        {
            Settings,
            ClientOptions.Address,
        }.Client((_, given) => NodeAddresses.Here(given, NodeAddresses.File), RunAsync);

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var watch = WatchOf(parse);
        var failures = await watch.RunAsync(() => ViewAsync(client, cancellation), cancellation);
        foreach (var failure in failures)
        {
            await CommandOutput.PrintErrorAsync(parse, failure);
        }

        return failures.Count == 0 ? ExitCodes.Ok : ExitCodes.Error;
    }

    private static AwsWatch WatchOf(ParseResult parse)
    {
        try
        {
            var settings = WatchSettings.Read(parse.GetRequiredValue(Settings));
            var aws = AwsApi.OfMachine(settings.Region);
            var output = parse.InvocationConfiguration.Output;
            return new AwsWatch(settings, aws, new MountedDisks(), output.WriteLine);
        }
        catch (WatchException e)
        {
            throw new ClientException(ExitCodes.Usage, e.Message);
        }
    }

    private static async Task<ClusterView> ViewAsync(
        ClusterClient client, CancellationToken cancellation)
    {
        try
        {
            return await client.ViewAsync(cancellation);
        }
        catch (ClientException e)
        {
            throw new WatchException(e.Message);
        }
    }
}
