using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// Turns the statements that proxies suspect into events. One death can end hundreds that waited behind a lock, and these must not push
/// all other events out. Thread-safe.
/// </summary>
internal sealed class SuspectEvents
{
    public const int MostPerEpoch = 20;
    private const int LongestText = 300;
    private readonly Lock _lock = new();
    private readonly HashSet<(string Account, string Shape)> _named = [];
    private long _epoch;

    /// <summary>Null: an equal statement of the account, or too many others, were named in this epoch.</summary>
    public Reason? Of(SuspectStatement suspect, long epoch)
    {
        var account = Cut(suspect.Account);
        var shape = Cut(suspect.Shape);
        var isNew = Remember(account, shape, epoch);
        if (!isNew)
        {
            return null;
        }

        var origin = $"{Quoted.Of(account)} from {Quoted.Of(Cut(suspect.Client))}";
        return new Reason(
            EventCodes.StatementSuspected,
            $"a statement of {origin} may have killed {Cut(suspect.Server)}, because {Cut(suspect.Why)}: {Quoted.Of(shape)}");
    }

    private static string Cut(string text) => text.Length > LongestText ? $"{text[..LongestText]}…" : text;

    private bool Remember(string account, string shape, long epoch)
    {
        lock (_lock)
        {
            if (epoch != _epoch)
            {
                _epoch = epoch;
                _named.Clear();
            }

            if (_named.Count >= MostPerEpoch)
            {
                return false;
            }

            return _named.Add((account, shape));
        }
    }
}
