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
    /// <summary>For so long after a trial, the others log in without one. The password may have been changed later.</summary>
    private static readonly TimeSpan Trusted = TimeSpan.FromSeconds(2);

    private static readonly Dictionary<string, KeptPassword> InUse = [];
    private readonly Dictionary<NodeId, (Task<SqlError?> Refusal, Instant At)> _trials = [];
    private int _sessions;

    private KeptPassword(string key, Credential password)
    {
        Key = key;
        Password = password;
    }

    public string Key { get; }

    public Credential Password { get; }

    /// <summary>Dispose the result once for each call.</summary>
    public static KeptPassword Of(byte[] user, Credential password)
    {
        var kind = Convert.ToByte(password.IsNativeSecret);
        var hash = SHA256.HashData([.. user, 0, kind, .. password.Password]);
        var key = Convert.ToHexString(hash);
        lock (InUse)
        {
            if (!InUse.TryGetValue(key, out var shared))
            {
                shared = new KeptPassword(key, password);
                InUse[key] = shared;
            }

            shared._sessions++;
            return shared;
        }
    }

    /// <summary>A client has just logged in with them, so earlier refusals no longer count.</summary>
    public void Confirm()
    {
        lock (InUse)
        {
            foreach (var (node, trial) in _trials)
            {
                if (trial.Refusal is { IsCompleted: true, Result: not null })
                {
                    _ = _trials.Remove(node);
                }
            }
        }
    }

    public async Task LoginAgainAsync(NodeId node, Func<Task> login)
    {
        var own = new TaskCompletionSource<SqlError?>(
            TaskCreationOptions.RunContinuationsAsynchronously);
        SqlError? refusal = null;
        var first = TrialOn(node, own.Task);
        var isFirst = first == own.Task;
        try
        {
            if (!isFirst && await first is { } earlier)
            {
                throw new RefusedException(earlier);
            }

            await login();
        }
        catch (Exception e)
        {
            if (e is RefusedException { Error.Number: SqlError.AccessDenied } refused)
            {
                refusal = refused.Error;
            }

            lock (InUse)
            {
                if (refusal is not null || isFirst)
                {
                    _trials[node] = (own.Task, Instant.Zero);
                }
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
            _sessions--;
            if (_sessions == 0)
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
            var isExpired = last is { IsCompleted: true, Result: null } && Clock.Now - at > Trusted;
            if (last is not null && !isExpired)
            {
                return last;
            }

            _trials[node] = (own, Clock.Now);
            return own;
        }
    }
}
