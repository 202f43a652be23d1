using System.Security.Cryptography;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// A user name and password, shared by the sessions that logged in with them. Failed logins can lock an account, so after a change of
/// leader one session tries first. If it is refused, no other tries on that server.
/// </summary>
internal sealed class KeptPassword : IDisposable
{
    private static readonly TimeSpan Trusted = TimeSpan.FromSeconds(2);
    private static readonly Dictionary<string, KeptPassword> InUse = [];
    private readonly Dictionary<NodeId, (Task<SqlError?> Refusal, Instant At)> _trials = [];
    private int _sessions;

    private KeptPassword(string key, Credential password) => (Key, Password) = (key, password);

    public string Key { get; }

    public Credential Password { get; }

    /// <summary>Dispose the result once for each call.</summary>
    public static KeptPassword Of(byte[] user, Credential password)
    {
        var key = Convert.ToHexString(SHA256.HashData([.. user, 0, Convert.ToByte(password.IsNativeSecret), .. password.Password]));
        lock (InUse)
        {
            var shared = InUse.GetValueOrDefault(key) ?? (InUse[key] = new KeptPassword(key, password));
            shared._sessions++;
            return shared;
        }
    }

    /// <summary>A client has just logged in with them, so earlier refusals no longer count.</summary>
    public void Confirm()
    {
        lock (InUse)
        {
            _trials.Where(t => t.Value.Refusal is { IsCompleted: true, Result: not null }).ToList().ForEach(t => _trials.Remove(t.Key));
        }
    }

    public async Task LoginAgainAsync(NodeId node, Func<Task> login)
    {
        var (own, refusal) = (new TaskCompletionSource<SqlError?>(TaskCreationOptions.RunContinuationsAsynchronously), (SqlError?)null);
        var first = TrialOn(node, own.Task);
        try
        {
            await (first != own.Task && await first is { } earlier ? throw new RefusedException(earlier) : login());
        }
        catch (Exception e)
        {
            refusal = e is RefusedException { Error.Number: SqlError.AccessDenied } refused ? refused.Error : null;
            lock (InUse)
            {
                _trials[node] = refusal is not null || first == own.Task ? (own.Task, Instant.Zero) : _trials.GetValueOrDefault(node);
            }

            throw;
        }
        finally
        {
            own.SetResult(refusal);
        }
    }

    public void Dispose()
    {
        lock (InUse)
        {
            if (--_sessions == 0)
            {
                _ = InUse.Remove(Key);
            }
        }
    }

    private Task<SqlError?> TrialOn(NodeId node, Task<SqlError?> own)
    {
        lock (InUse)
        {
            var (last, at) = _trials.GetValueOrDefault(node);
            return last is null || (last is { IsCompleted: true, Result: null } && Clock.Now - at > Trusted)
                ? (_trials[node] = (own, Clock.Now)).Refusal
                : last;
        }
    }
}
