using System.CommandLine;
using System.CommandLine.Invocation;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha backup</c>: the cluster's backups, and the key that encrypts them.</summary>
internal static class BackupCommand
{
    private static readonly Option<string?> Node = new("--node")
    {
        Description = "Member whose data is copied, or compared; default: a follower",
        HelpName = "NODE",
    };

    private static readonly WaitOptions ForCopy = new("the copy is complete");
    private static readonly WaitOptions ForProof = new("the restore test has ended; exit code 1 if it fails");

    private static readonly Option<bool> Queue = new("--queue")
    {
        Description = "If the member is making a base copy or a restore test, "
            + "wait for its end instead of exiting with 4",
    };

    public static Command Build(bool inSandbox)
    {
        var now = OnMember("now", "Makes a base copy now");
        CopyNaming.AddTo(now);
        var verify = OnMember(
            "verify", "Restores the newest backup beside a follower and compares all tables");
        return new Command(
            "backup", "Makes, lists and verifies backups, and finds a transaction to undo")
        {
            List(inSandbox),
            inSandbox ? FindCommand.BuildForSandbox() : FindCommand.Build(),
            ForCopy.AddTo(now).Client(CopyAsync),
            ForProof.AddTo(verify).Client(VerifyAsync),
            InventoryCommands.Delete(),
            InventoryCommands.AcceptLoss(),
            RetireCommand.Build(),
            Key(),
        };
    }

    private static Command OnMember(string name, string description) =>
        new(name, description) { Node, Queue, ClientOptions.Json };

    /// <summary>A node answers, unless an option says which backups to read. Then no node is needed.</summary>
    private static Command List(bool inSandbox)
    {
        var list = new Command("list", "Lists the base copies, and the moments that can be restored") { ClientOptions.Json };
        var asksNode = (AsynchronousCommandLineAction)list.Client(ListAsync).Action!;
        if (!inSandbox)
        {
            BackupSource.AddTo(list);
            list.SetAction((parse, cancellation) => BackupSource.IsGiven(parse)
                ? BackupSource.RunAsync(parse, "nothing was listed", () => ListStoredAsync(parse, cancellation), cancellation)
                : asksNode.InvokeAsync(parse, cancellation));
        }

        return list;
    }

    private static async Task ListStoredAsync(ParseResult parse, CancellationToken cancellation)
    {
        await using var source = await BackupSource.OpenAsync(parse, null, cancellation);
        var backups = await BackupListing.ReadAsync(source.Vault, source.Configured, cancellation);
        var summary = new Reason(ReasonCodes.Backups, $"{backups.Copies.Length} base copies in {backups.Place}");
        _ = await PrintListAsync(parse, new OperatorAnswer(OperatorOutcome.Done, summary) { Backups = backups });
    }

    private static async Task<int> ListAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        var request = new ListBackupsRequest(0, view.Leader ?? view.Self);
        return await PrintListAsync(parse, await client.AskAsync(request, cancellation));
    }

    private static async Task<int> PrintListAsync(ParseResult parse, OperatorAnswer answer)
    {
        if (parse.GetValue(ClientOptions.Json) || answer.Backups is not { } backups)
        {
            return await OperatorCall.PrintAsync(parse, answer);
        }

        Print(parse.InvocationConfiguration.Output, backups);
        return ExitCodes.Ok;
    }

    private static async Task<int> CopyAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var progress = parse.InvocationConfiguration.Error;
        var answer = await RunOnMemberAsync(parse, client, AskAsync, anyFollower: true, cancellation);
        if (answer.Backups is not { Copies: [var copy] })
        {
            return await OperatorCall.PrintAsync(parse, answer);
        }

        var json = JsonSerializer.SerializeToNode(answer with { Backups = null }, ViewJson.Default.OperatorAnswer)!;
        json["copy"] = copy.Id;
        parse.InvocationConfiguration.Output.WriteLine(parse.GetValue(ClientOptions.Json) ? json.ToJsonString() : answer.Reason.Text);
        return ExitCodes.Ok;

        Task<OperatorAnswer> AskAsync(MemberView member) => ForCopy.Waits(parse)
            ? new AwaitedBackup(client, member, progress, cancellation).CopyAsync(CopyNaming.RequestOf(parse, member))
            : client.AskAsync(CopyNaming.RequestOf(parse, member), cancellation);
    }

    private static async Task<int> VerifyAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var progress = parse.InvocationConfiguration.Error;
        var answer = await RunOnMemberAsync(parse, client, AskAsync, anyFollower: false, cancellation);
        var code = await OperatorCall.PrintAsync(parse, answer);
        if (answer.Backups?.Proof is not { } proof)
        {
            return code;
        }

        Print(CommandOutput.Messages(parse), proof);
        return proof.Holds ? ExitCodes.Ok : ExitCodes.Error;

        Task<OperatorAnswer> AskAsync(MemberView member) => ForProof.Waits(parse)
            ? new AwaitedBackup(client, member, progress, cancellation).ProveAsync()
            : client.AskAsync(new VerifyBackupsRequest(0, member.Id), cancellation);
    }

    /// <param name="anyFollower">Another follower does the work of a busy one. For a proof it would have to wait too.</param>
    private static async Task<OperatorAnswer> RunOnMemberAsync(
        ParseResult parse,
        ClusterClient client,
        Func<MemberView, Task<OperatorAnswer>> work,
        bool anyFollower,
        CancellationToken cancellation)
    {
        var sources = SourcesOf(await client.ViewAsync(cancellation), parse.GetValue(Node));
        sources = anyFollower ? [.. sources.OrderBy(member => member.BackupWork is not null)] : sources[..1];
        if (parse.GetValue(Queue))
        {
            return await QueuedWork.RunAsync(client, sources[0], OnFirstFreeAsync, parse.InvocationConfiguration.Error, cancellation);
        }

        return await OnFirstFreeAsync();

        // The view does not show work that has only just begun.
        async Task<OperatorAnswer> OnFirstFreeAsync()
        {
            var answer = await work(sources[0]);
            for (var next = 1; next < sources.Count && answer.Reason.Is(ReasonCodes.BackupRuns); next++)
            {
                answer = await work(sources[next]);
            }

            return answer;
        }
    }

    /// <summary>
    /// Returns the healthy followers, the highest number first, because the first ones are more likely to lead next. Without a healthy
    /// follower, returns the leader.
    /// </summary>
    private static List<MemberView> SourcesOf(ClusterView view, string? named)
    {
        if (named is not null)
        {
            return [MemberLookup.Find(view, named)];
        }

        var others = view.Members.Where(m => m.Id != view.Leader);
        var healthy = others.Where(m => m is { Health: MemberHealth.Ok, Role: MemberRole.Follower }).OrderByDescending(m => m.Number);
        if (healthy.ToList() is [_, ..] followers)
        {
            return followers;
        }

        return view.Members.FirstOrDefault(m => m.Id == view.Leader) is { } leader
            ? [leader]
            : throw new ClientException(ExitCodes.Refused, "no member is healthy enough to be copied; name one with --node");
    }

    private static void Print(TextWriter output, BackupsView backups)
    {
        output.WriteLine($"place:  {PlainText.OneLine(backups.Place)}");
        output.WriteLine($"key:    {backups.Key}");
        if (backups.Question is not null)
        {
            output.WriteLine(
                "        Keep a copy of this key outside the cluster. "
                + "Without it no backup can be restored. Check yours:");
            output.WriteLine("        mysqlha backup key check FILE");
        }

        var periods = backups.Periods ?? [];
        foreach (var (begins, until) in periods)
        {
            // Whole seconds within the period.
            var from = begins.AddTicks(TimeSpan.TicksPerSecond - 1);
            output.WriteLine(from.ToUnixTimeSeconds() <= until.ToUnixTimeSeconds()
                ? $"every moment from {TimeText.Of(from)} to {TimeText.Of(until)} can be restored"
                : $"the moment {RestorePoint.TextOf(until)} can be restored");
        }

        if (periods.Count == 0)
        {
            output.WriteLine(backups.Copies is [var newest, ..]
                ? $"the base copy {newest.Id} can be restored"
                : "there is no base copy yet, so nothing can be restored: "
                    + "'mysqlha backup now' makes one");
        }

        foreach (var note in backups.Notes ?? [])
        {
            output.WriteLine($"note:   {PlainText.OneLine(note)}");
        }

        if (backups.Proof is { } proof)
        {
            Print(output, proof);
        }

        if (backups.FailedProof is { } failed)
        {
            output.WriteLine(
                $"NO PROOF could be made on {failed.Node} at {TimeText.Of(failed.At)}: "
                + $"{PlainText.OneLine(failed.Why)}");
        }

        if (backups.Copies.IsEmpty)
        {
            return;
        }

        var table = new TextTable("COPY", "OF", "COMPLETE", "TOOK", "DATA", "KEPT") { Spare = ["TOOK", "OF"] };
        foreach (var copy in backups.Copies)
        {
            var seconds = (copy.Ended - copy.Begun).TotalSeconds;
            var took = FormattableString.Invariant($"{seconds:0} s");
            table.Add(copy.Id, copy.Node, TimeText.Of(copy.Ended), took, RestorePlanText.Size(copy.Bytes), CopyNaming.KeptText(copy));
        }

        table.WriteTo(output);
    }

    private static string HeadlineOf(ProofView proof)
    {
        var place = $"{proof.Node} as of {TimeText.Of(proof.Moment)}";
        if (proof is { Compared: 0, Differences: [] } or { Problem.Length: > 0, Differences: [] })
        {
            var why = proof.Holds ? " restored, but there was no table to compare" : "";
            return $"NOT PROVED on {place}:{why}";
        }

        if (!proof.Holds)
        {
            return $"RESTORED BACKUPS DIFFER from {place}:";
        }

        var share = proof.Bytes > 0
            ? FormattableString.Invariant($" ({proof.BytesCompared * 100 / proof.Bytes} % of the data)")
            : "";
        return FormattableString.Invariant(
            $"restored and compared on {place}: {proof.Compared} tables are equal{share}");
    }

    private static void Print(TextWriter output, ProofView proof)
    {
        output.WriteLine(HeadlineOf(proof));
        var details = proof.Differences.Add(proof.Problem).Where(p => p.Length > 0)
            .Concat(proof.NotCompared.Select(t => $"not compared: {t}"));
        foreach (var line in details)
        {
            output.WriteLine($"  {PlainText.OneLine(line)}");
        }
    }

    private static Command Key() =>
        new(
            "key",
            "The key that encrypts and decrypts backups") { NewKey(),
            BackupKeyCheck.Build() };

    private static Command NewKey()
    {
        var path = new Option<string?>("--out")
        {
            Description = "File to create, readable only by its owner; "
                + "an existing file is never overwritten. Default: standard output",
            HelpName = "FILE",
        };
        var command = new Command(
            "new",
            "Creates a backup key. "
            + "Copy it to every node and keep a copy elsewhere: every restore needs it")
        {
            path,
        };
        command.SetAction(parse => MakeKey(parse, parse.GetValue(path)));
        return command;
    }

    private static int MakeKey(ParseResult parse, string? file)
    {
        var configuration = parse.InvocationConfiguration;
        var keys = new BackupKeys([BackupKey.Make()]);
        if (file is null)
        {
            configuration.Output.Write(BackupKeyText.Of(keys));
            return ExitCodes.Ok;
        }

        try
        {
            BackupKeyFile.Create(file, keys);
            configuration.Output.WriteLine(
                $"backup key {keys.First.Id} is in {file}; keep a copy outside of the cluster");
            return ExitCodes.Ok;
        }
        catch (BackupKeyException e)
        {
            configuration.Error.WriteLine($"mysqlha: {e.Message}");
            return ExitCodes.Error;
        }
    }
}
