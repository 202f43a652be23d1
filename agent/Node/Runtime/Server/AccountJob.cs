using System.Collections.Immutable;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Runtime;

/// <summary>On a leader: keeps the cluster's accounts correct, and ends global read locks that block writes.</summary>
internal sealed class AccountJob(MysqldSetup setup, LoopPort loop)
{
    private static readonly TimeSpan LongestReadLock = TimeSpan.FromSeconds(10);

    public async Task<string> CheckAsync(LocalServer server, CancellationToken life) =>
        Report(await server.FixAccountsAsync(setup.WantedAccounts(loop), life));

    /// <summary>Runs apart from the other work, which may wait for an acknowledgement.</summary>
    public static async Task<string> KeepReadersOutAsync(LocalServer server, CancellationToken life) =>
        await server.KeepReadersOutAsync(life) is Outcome<Nothing>.Failed failed ? ServerCalls.Sentence(failed) : "";

    /// <summary>Runs apart from the other work, which may wait for such a lock.</summary>
    public async Task<string> EndReadLocksAsync(LocalServer server, CancellationToken life) =>
        Report(await server.EndReadLocksAsync(LongestReadLock, life));

    private string Report(Outcome<ImmutableArray<Reason>> outcome)
    {
        foreach (var what in outcome is Outcome<ImmutableArray<Reason>>.Done done ? done.Value : [])
        {
            loop.PostOrWait(new EventRaised(what));
        }

        return outcome is Outcome<ImmutableArray<Reason>>.Failed or Outcome<ImmutableArray<Reason>>.Refused
            ? ServerCalls.Sentence(outcome)
            : "";
    }
}
