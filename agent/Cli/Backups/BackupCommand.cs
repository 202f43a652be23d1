using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha backup</c>: the cluster's backups, and the key that encrypts them.</summary>
internal static class BackupCommand
{
    private static readonly Option<string?> Node = new("--node")
    {
        Description = "Member whose data is copied, or compared; default: a follower", HelpName = "NODE",
    };

    private static readonly Option<bool> NoWait = new("--no-wait") { Description = "Return when the copy has begun" };

    private static readonly Option<bool> Queue = new("--queue")
    {
        Description = "If the member is making a base copy or a proof, wait for its end instead of exiting with 4",
    };

    private delegate Command Asking(Command command, Func<ParseResult, ClusterClient, CancellationToken, Task<int>> run);

    public static Command Build()
    {
        var command = Build((command, run) => command.Client(run));
        command.Subcommands.Add(FindCommand.Build());
        command.Subcommands.Add(Key());
        return command;
    }

    /// <summary><c>./sandbox backup</c>: the same for the sandbox at <c>--base-ip</c>.</summary>
    public static Command BuildForSandbox()
    {
        var backup = Build((command, run) => command.Client(NodeAddresses.OfSandbox, run));
        backup.Subcommands.Add(FindCommand.BuildForSandbox());
        return backup;
    }

    private static Command Build(Asking asking) => new("backup", "Backups of the cluster")
    {
        asking(
            new Command("now", "Makes a base copy now, and waits until it is complete") { Node, NoWait, Queue, ClientOptions.Json },
            (parse, client, cancellation) => RunOnMemberAsync(
                parse,
                client,
                member => parse.GetValue(NoWait)
                    ? client.AskAsync(new BackupRequest(0, member.Id), cancellation)
                    : AwaitedCopy.MakeAsync(client, member, parse.InvocationConfiguration.Error, cancellation),
                cancellation)),
        asking(
            new Command("verify", "Restores the newest backup beside a follower and compares all tables; returns when it has begun")
            {
                Node, Queue, ClientOptions.Json,
            },
            (parse, client, cancellation) => RunOnMemberAsync(
                parse, client, member => client.AskAsync(new VerifyBackupsRequest(0, member.Id), cancellation), cancellation)),
        asking(
            new Command("list", "Lists the base copies, and the moments that can be restored") { ClientOptions.Json },
            async (parse, client, cancellation) =>
            {
                var view = await client.ViewAsync(cancellation);
                var asked = view.Leader ?? view.Self;
                var answer = await client.AskAsync(new ListBackupsRequest(0, asked), cancellation);
                if (parse.GetValue(ClientOptions.Json) || answer.Backups is not { } backups)
                {
                    return await OperatorCall.PrintAsync(parse, answer);
                }

                Print(parse.InvocationConfiguration.Output, backups);
                return ExitCodes.Ok;
            }),
    };

    private static async Task<int> RunOnMemberAsync(
        ParseResult parse, ClusterClient client, Func<MemberView, Task<OperatorAnswer>> work, CancellationToken cancellation)
    {
        var member = ChooseSource(await client.ViewAsync(cancellation), parse.GetValue(Node));
        var answer = parse.GetValue(Queue)
            ? await QueuedWork.RunAsync(client, member, () => work(member), parse.InvocationConfiguration.Error, cancellation)
            : await work(member);
        return await OperatorCall.PrintAsync(parse, answer);
    }

    /// <summary>
    /// Chooses the healthy follower with the highest number, because the first ones are more likely to lead next. Without a healthy
    /// follower, chooses the leader.
    /// </summary>
    private static MemberView ChooseSource(ClusterView view, string? named) =>
        named is not null ? MemberLookup.Find(view, named)
        : view.Members.Where(m => m.Id != view.Leader && m is { Health: MemberHealth.Ok, Role: MemberRole.Follower }).MaxBy(m => m.Number)
            ?? view.Members.FirstOrDefault(m => m.Id == view.Leader)
            ?? throw new ClientException(ExitCodes.Refused, "no member is healthy enough to be copied; name one with --node");

    private static void Print(TextWriter output, BackupsView backups)
    {
        output.WriteLine($"place:  {PlainText.OneLine(backups.Place)}");
        output.WriteLine($"key:    {backups.Key}");
        if (backups.Question is not null)
        {
            output.WriteLine("        Keep a copy of this key outside the cluster. Without it no backup can be restored. Check yours:");
            output.WriteLine("        mysqlha backup key check FILE");
        }

        var periods = backups.Periods
            ?? (backups.Until > backups.From ? [new RestorablePeriod(backups.From.Value, backups.Until.Value)] : []);
        foreach (var (begins, until) in periods)
        {
            var from = begins.AddTicks(TimeSpan.TicksPerSecond - 1); // whole seconds within the period
            output.WriteLine(from.ToUnixTimeSeconds() <= until.ToUnixTimeSeconds()
                ? $"every moment from {Time(from)} to {Time(until)} can be restored"
                : $"the moment {RestorePoint.TextOf(until)} can be restored");
        }

        if (periods.Count == 0)
        {
            output.WriteLine(backups.Copies is [var newest, ..] ? $"the base copy {newest.Id} can be restored"
                : "there is no base copy yet, so nothing can be restored: 'mysqlha backup now' makes one");
        }

        foreach (var note in backups.Notes ?? [])
        {
            output.WriteLine($"note:   {PlainText.OneLine(note)}");
        }

        if (backups.Proof is { } proof)
        {
            Print(output, proof);
        }

        if (backups.Copies.IsEmpty)
        {
            return;
        }

        var table = new TextTable("COPY", "OF", "COMPLETE", "TOOK", "DATA");
        foreach (var copy in backups.Copies)
        {
            table.Add(
                copy.Id, copy.Node, Time(copy.Ended), FormattableString.Invariant($"{(copy.Ended - copy.Begun).TotalSeconds:0} s"),
                FormattableString.Invariant($"{copy.Bytes / 1048576.0:N0} MiB"));
        }

        table.WriteTo(output);
    }

    private static void Print(TextWriter output, ProofView proof)
    {
        output.WriteLine(proof is { Compared: 0, Differences: [] }
            ? $"NOT PROVED on {proof.Node} as of {Time(proof.Moment)}:{(proof.Holds ? " restored, but there was no table to compare" : "")}"
            : proof.Holds
            ? FormattableString.Invariant(
                $"restored and compared on {proof.Node} as of {Time(proof.Moment)}: {proof.Compared} tables are equal")
                + (proof.Bytes > 0 ? FormattableString.Invariant($" ({proof.BytesCompared * 100 / proof.Bytes} % of the data)") : "")
            : $"RESTORED BACKUPS DIFFER from {proof.Node} as of {Time(proof.Moment)}:");
        var details = proof.Differences.Add(proof.Problem).Where(p => p.Length > 0)
            .Concat(proof.NotCompared.Select(t => $"not compared: {t}"));
        foreach (var line in details)
        {
            output.WriteLine($"  {PlainText.OneLine(line)}");
        }
    }

    private static string Time(DateTimeOffset at) => FormattableString.Invariant($"{at.UtcDateTime:yyyy-MM-dd HH:mm:ss}Z");

    private static Command Key() => new("key", "The key that encrypts and decrypts backups") { NewKey(), BackupKeyCheck.Build() };

    private static Command NewKey()
    {
        var path = new Option<string?>("--out")
        {
            Description = "File to create, readable only by its owner; an existing file is never overwritten. Default: standard output",
            HelpName = "FILE",
        };
        var command = new Command("new", "Creates a backup key. Copy it to every node and keep a copy elsewhere: every restore needs it")
        {
            path,
        };
        command.SetAction(parse =>
        {
            var configuration = parse.InvocationConfiguration;
            var keys = new BackupKeys([BackupKey.Make()]);
            if (parse.GetValue(path) is not { } file)
            {
                configuration.Output.Write(BackupKeyText.Of(keys));
                return ExitCodes.Ok;
            }

            try
            {
                BackupKeyFile.Create(file, keys);
                configuration.Output.WriteLine($"backup key {keys.First.Id} is in {file}; keep a copy outside of the cluster");
                return ExitCodes.Ok;
            }
            catch (BackupKeyException e)
            {
                configuration.Error.WriteLine($"mysqlha: {e.Message}");
                return ExitCodes.Error;
            }
        });
        return command;
    }
}
