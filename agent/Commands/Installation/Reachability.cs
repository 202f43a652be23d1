namespace MySqlHa.Installation;

/// <summary>
/// Checks whether machines reach each other on the ports of a cluster. No agent listens on these ports yet, so each machine opens them for
/// a moment, and tries those of the others.
/// </summary>
internal static class Reachability
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>Returns one sentence for each machine that does not reach another one.</summary>
    public static async Task<IReadOnlyList<string>> ProblemsAsync(
        IReadOnlyList<(IMachine Machine, string Address)> machines, CancellationToken cancellation)
    {
        using var soon = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        soon.CancelAfter(Timeout);
        var talks = new List<IConversation>();
        try
        {
            foreach (var (machine, address) in machines)
            {
                talks.Add(await machine.TalkAsync(RemoteScript.Reach(address), soon.Token));
            }

            var opened = await Task.WhenAll(talks.Select(talk => UntilAsync("ready", "open ", talk, soon.Token)));
            var closed = await Task.WhenAll(talks.Select((talk, i) => AskAsync(talk, Questions(i), soon.Token)));
            return [.. closed.SelectMany((lines, i) => Sentences(machines, i, lines))];

            // Udp ports are tried only if the probe has opened them, because a running node answers only to datagrams of its ring.
            IEnumerable<string> Questions(int own) => Enumerable.Range(0, machines.Count).Where(i => i != own).SelectMany(i =>
                NodePort.BetweenNodes.Select(port => port.Split('/'))
                    .Where(port => port[0] == "tcp" || opened[i].Contains($"{port[0]}/{port[1]}"))
                    .Select(port => $"{port[0]} {machines[i].Address} {port[1]}"));
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return [$"the connectivity check between the machines timed out after {Timeout.TotalSeconds:0} s: run the command again"];
        }
        finally
        {
            talks.ForEach(talk => talk.Dispose());
        }
    }

    private static async Task<IReadOnlyList<string>> AskAsync(
        IConversation talk, IEnumerable<string> questions, CancellationToken cancellation)
    {
        foreach (var question in questions.Append("go"))
        {
            await talk.WriteLineAsync(question, cancellation);
        }

        return await UntilAsync("done", "closed ", talk, cancellation);
    }

    /// <summary>Reads up to the last line, and returns the rest of each line that begins with the given word.</summary>
    private static async Task<IReadOnlyList<string>> UntilAsync(
        string last, string word, IConversation talk, CancellationToken cancellation)
    {
        var lines = new List<string>();
        while (await talk.NextLineAsync(cancellation) is { } line)
        {
            if (line == last)
            {
                return lines;
            }

            if (line.StartsWith(word, StringComparison.Ordinal))
            {
                lines.Add(line[word.Length..]);
            }
        }

        throw new InstallException("the connectivity check between the machines ended early: run the command again");
    }

    private static IEnumerable<string> Sentences(
        IReadOnlyList<(IMachine Machine, string Address)> machines, int own, IReadOnlyList<string> closed) =>
        from line in closed.Select(c => c.Split(' '))
        where line.Length == 3
        group $"{line[2]}/{line[0]}" by line[1] into ports
        let other = machines.First(m => m.Address == ports.Key).Machine.Host.Name
        select $"{machines[own].Machine.Host.Name}: does not reach {other} ({ports.Key}) on {string.Join(", ", ports)}: "
            + "open these ports in the firewalls between them";
}
