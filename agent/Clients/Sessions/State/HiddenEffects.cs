using System.Runtime.InteropServices;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>
/// What a session may have done that its server does not report, and when. Only a later list of the leader's agent tells the truth. The
/// words of its statements are kept too, because stored code may be newer than the proxy's index of it.
/// </summary>
internal sealed class HiddenEffects
{
    /// <summary>So many words cost too little memory to be worth forgetting.</summary>
    private const int FewWords = 256;

    /// <summary>Beyond this, all words are dropped, and the session counts as changed until the agent lists it.</summary>
    private const int MostWords = 4 * SqlEffects.MostWords;

    private readonly Dictionary<SqlName, (Instant Used, Instant Written)> _words = [];
    private CodeIndex? _reviewedWith;
    private GoneCode? _gone;
    private GoneCode? _goneBeforeCommand;
    private volatile Place _place = new(new KnownServer(""), 0, Instant.Zero);
    private Instant _forgottenUntil = Instant.Zero;
    private Instant _lockedAt = Instant.Zero;
    private Instant _changedAt = Instant.Zero;

    /// <summary>When the last statement ended.</summary>
    public Instant RanAt { get; private set; } = Instant.Zero;

    /// <summary>How many calls of GET_LOCK may be unreleased at most.</summary>
    public long LockCalls { get; set; }

    /// <summary>The agent's list, if no statement has ended since.</summary>
    public HiddenState? CurrentList => ListSince(RanAt);

    /// <summary>Any thread may read this and the next three.</summary>
    public bool MayHoldLock =>
        ListSince(_lockedAt)?.Locks.Contains(_place.Id) ?? _lockedAt > Instant.Zero;

    public bool HasListedObjects => ListSince(Instant.Zero)?.Objects.Contains(_place.Id) == true;

    public bool HasUnlistedChange =>
        _changedAt > Instant.Zero && ListSince(_changedAt) is not { MayLackObjects: false };

    public bool MayHaveObjects =>
        HasUnlistedChange
        || (HasListedObjects && (_changedAt > Instant.Zero || CurrentList is not null));

    public string[] ListedVariables =>
        ListSince(Instant.Zero)?.Variables.GetValueOrDefault(_place.Id) ?? [];

    /// <summary>Some code is gone since the last review.</summary>
    public bool IsReviewDue => _gone?.Next is not null;

    /// <summary>Null: unknown.</summary>
    public string[]? LockNames => CurrentList?.LockNames?.GetValueOrDefault(_place.Id);

    /// <summary>The session has nothing on this connection but these locks.</summary>
    public void Begin(BackendConnection link, long locks)
    {
        _place = new Place(link.Server, link.Greeting.Connection, Clock.Now);
        _lockedAt = locks > 0 ? Clock.Now : Instant.Zero;
        RanAt = _lockedAt;
        _changedAt = Instant.Zero;
        LockCalls = locks;
        _words.Clear();
    }

    /// <summary>After COM_RESET_CONNECTION. The words stay, because it keeps the roles that a routine has set.</summary>
    public void Reset()
    {
        _place = _place with { Since = Clock.Now };
        _changedAt = Instant.Zero;
        _lockedAt = Instant.Zero;
    }

    /// <summary>A command that loses its server ends after a review, so code that is gone meanwhile is reviewed again.</summary>
    public void BeginCommand() => _goneBeforeCommand = _gone;

    public void Ran(SqlEffects text, Instant now)
    {
        RanAt = now;
        _gone = _goneBeforeCommand ?? _gone;
        _goneBeforeCommand = null;
        if (_words.Count > MostWords)
        {
            _words.Clear();
            _changedAt = now;
        }

        var changesRows = text.Traits.HasFlag(SqlTraits.ChangesRows);
        foreach (var word in text.Words)
        {
            ref var use = ref CollectionsMarshal.GetValueRefOrAddDefault(_words, word, out _);
            use.Used = now;
            if (changesRows)
            {
                use.Written = now;
            }
        }
    }

    public void Changed(Instant at)
    {
        if (at >= _place.Since)
        {
            _changedAt = Instant.Later(_changedAt, at);
            LockCalls = SqlEffects.ManyCalls;
        }
    }

    public void Locked(Instant at, long calls)
    {
        if (at >= _place.Since)
        {
            var earlierCalls = MayHoldLock || HasUnlistedChange ? LockCalls : 0;
            LockCalls = earlierCalls + calls;
            _lockedAt = Instant.Later(_lockedAt, at);
        }
    }

    /// <summary>What the stored code that the session can have reached may have done, and when last. Empty if there is no news.</summary>
    /// <param name="newest">The end of the chain.</param>
    public List<(SqlTraits Traits, Instant At)> Review(CodeIndex index, GoneCode newest)
    {
        var found = new List<(SqlTraits, Instant)>();
        if (index != _reviewedWith)
        {
            AddNamed(index, found);
            _reviewedWith = index;
        }

        _gone ??= newest;
        while (_gone.Next is { } next)
        {
            _gone = next;
            AddNamed(next.Dropped, found);
            if (RanAt > next.Since)
            {
                found.Add((next.Passed, RanAt));
            }
        }

        return found;
    }

    /// <summary>Some clients use ever new names, as for savepoints.</summary>
    /// <param name="until">The reviewed index had all code that existed at this time.</param>
    public void ForgetWords(Instant until)
    {
        if (_words.Count > FewWords && until > _forgottenUntil)
        {
            _forgottenUntil = until;
            foreach (var (word, use) in _words)
            {
                if (use.Used < until)
                {
                    _ = _words.Remove(word);
                }
            }
        }
    }

    private void AddNamed(CodeIndex index, List<(SqlTraits, Instant)> found)
    {
        foreach (var (word, use) in _words)
        {
            foreach (var (schema, code) in index.Named(word))
            {
                var nameUsedAt = code.IsTrigger ? use.Written : use.Used;
                var schemaUsedAt = _words.GetValueOrDefault(schema).Used;
                var at = Instant.Earlier(nameUsedAt, schemaUsedAt);
                if (at > Instant.Zero)
                {
                    found.Add((code.Traits, at));
                }
            }
        }
    }

    private HiddenState? ListSince(Instant since) =>
        _place.Server.HiddenSince(Instant.Later(_place.Since, since));

    private sealed record Place(KnownServer Server, uint Id, Instant Since);
}
