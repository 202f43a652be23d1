using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.ApiClient;
using MySqlHa.Configuration;
using MySqlHa.Installation;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha install</c>: installs a cluster on machines over ssh. See <see cref="Installer"/>.</summary>
internal static class InstallCommand
{
    private const string Description =
        "Installs a cluster on Debian or Ubuntu machines over ssh; "
        + "repeat it to continue after an error or to add machines";

    private static readonly Argument<string[]> Hosts = new("HOST[=ADDRESS]")
    {
        Description = "ssh host with a root login or passwordless sudo; "
            + "and the IPv4 address at which the other nodes reach it. "
            + "Default: its address in the network that all machines share",
        Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<string[]> Package = new("--package")
    {
        Description = "The agent's Debian package; repeat it for each architecture",
        HelpName = "FILE",
    };

    private static readonly Option<string?> Group = new("--group")
    {
        Description = "Service group of a new cluster. Default: default", HelpName = "NAME",
    };

    private static readonly Option<string?> User = new("--ssh-user")
    {
        Description = "Login on the machines. Default: as ssh is configured", HelpName = "NAME",
    };

    private static readonly Option<string?> Identity = new("--identity")
    {
        Description = "File with the private key for ssh. Default: as ssh is configured",
        HelpName = "FILE",
    };

    private static readonly Option<string[]> SshOption = new("--ssh-option")
    {
        Description = "Extra option for 'ssh -o', like Port=2222; may be repeated",
        HelpName = "KEY=VALUE",
    };

    private static readonly Option<string> Timeout = new("--timeout")
    {
        Description = "How long a node may take to start without progress, like 30s or 5m",
        HelpName = "DURATION",
        DefaultValueFactory = _ => "2m",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only check the machines, and report what they need",
    };

    public static Command Build()
    {
        var command = new Command("install", Description)
        {
            Hosts, Package, Group, User, Identity, SshOption, Timeout, DryRun, ClientOptions.Json,
        };
        command.Validators.Add(Validate);
        command.SetAction(RunAsync);
        return command;
    }

    private static void Validate(CommandResult result)
    {
        var hosts = result.GetValue(Hosts) ?? [];
        foreach (var host in hosts.Where(text => !InstallHost.TryParse(text, out _)))
        {
            result.AddError(
                $"'{PlainText.OneLine(host)}' is not allowed; allowed: {InstallHost.Allowed}");
        }

        if (result.GetValue(Group) is { } group && !ServiceGroup.IsGroup(group))
        {
            result.AddError(
                $"--group: '{PlainText.OneLine(group)}' is not allowed; "
                + $"allowed: {ServiceGroup.Allowed}");
        }

        // If the option is not given, it has no value at this point.
        if (result.GetValue(Timeout) is { } timeout && !Times.TryParse(timeout, out _))
        {
            result.AddError(
                $"--timeout: '{PlainText.OneLine(timeout)}' is not a duration; "
                + "allowed: 30, 30s, 5m");
        }

        if (result.GetValue(Identity) is { } identity && !File.Exists(identity))
        {
            result.AddError(
                $"--identity: '{PlainText.OneLine(identity)}' does not exist; "
                + "allowed: a file with a private key");
        }
    }

    private static async Task<int> RunAsync(ParseResult parse, CancellationToken cancellation)
    {
        var output = parse.InvocationConfiguration.Output;
        var error = parse.InvocationConfiguration.Error;
        var isJson = parse.GetValue(ClientOptions.Json);
        if (!TryReadPackages(parse, out var packages))
        {
            return ExitCodes.Usage;
        }

        _ = Times.TryParse(parse.GetValue(Timeout), out var limit);
        var hosts = parse.GetRequiredValue(Hosts)
            .Select(text => InstallHost.TryParse(text, out var host) ? host : null)
            .OfType<InstallHost>();
        var mayAsk = Confirmation.TerminalInput() is not null;
        var request = new InstallRequest(
            [.. hosts], parse.GetValue(Group), packages, limit, parse.GetValue(DryRun), mayAsk);
        var sshOptions = parse.GetValue(SshOption) ?? [];
        var ssh = new SshSettings(parse.GetValue(User), parse.GetValue(Identity), sshOptions);
        var steps = TextWriter.Synchronized(isJson ? error : output);
        try
        {
            var report = await Installer.RunAsync(request, ssh, steps.WriteLine, cancellation);
            if (isJson)
            {
                output.WriteLine(report.ToJson());
            }
            else
            {
                await PrintAsync(report, request, ssh, output, error);
            }

            return report.Outcome switch
            {
                InstallReport.Refused => ExitCodes.Refused,
                InstallReport.Failed => ExitCodes.Error,
                _ => ExitCodes.Ok,
            };
        }
        catch (InstallException e)
        {
            error.WriteLine($"mysqlha: {e.Message}");
            return ExitCodes.Error;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            error.WriteLine(
                "mysqlha: interrupted; run the same command again to continue");
            return ExitCodes.Error;
        }
    }

    private static bool TryReadPackages(ParseResult parse, out IReadOnlyList<DebianFile> packages)
    {
        var files = new List<DebianFile>();
        var problems = new List<string>();
        foreach (var path in parse.GetValue(Package) ?? [])
        {
            if (!DebianFile.TryRead(path, out var file, out var wrong))
            {
                problems.Add(
                    $"--package: '{PlainText.OneLine(path)}' {wrong}; "
                    + "allowed: the package mysqlha, like mysqlha_0.3.0_amd64.deb");
            }
            else if (files.Any(f => f.Architecture == file.Architecture))
            {
                problems.Add(
                    $"--package: '{PlainText.OneLine(path)}' is the second for "
                    + $"{file.Architecture}; allowed: one for each architecture");
            }
            else
            {
                files.Add(file);
            }
        }

        problems.ForEach(p => parse.InvocationConfiguration.Error.WriteLine($"mysqlha: {p}"));
        packages = files;
        return problems.Count == 0;
    }

    private static async Task PrintAsync(
        InstallReport report,
        InstallRequest request,
        SshSettings ssh,
        TextWriter output,
        TextWriter error)
    {
        foreach (var problem in report.Problems)
        {
            await error.WriteLineAsync($"mysqlha: {problem}");
        }

        switch (report.Outcome)
        {
            case InstallReport.Refused:
                await error.WriteLineAsync("mysqlha: nothing was changed");
                break;
            case InstallReport.Failed:
                await error.WriteLineAsync(
                    "mysqlha: not finished: run the same command again to continue");
                break;
            case InstallReport.Possible:
                await output.WriteLineAsync("All checks passed. Nothing was changed.");
                break;
            default:
                foreach (var line in Installer.HowToConnect(report, request, ssh))
                {
                    await output.WriteLineAsync(line);
                }

                break;
        }
    }
}
