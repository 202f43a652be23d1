using System.Collections.Immutable;

namespace MySqlHa.Sessions;

/// <summary>The objects and table locks that tie a session to its server. Any thread may read the properties.</summary>
internal sealed class SessionPins
{
    private ImmutableHashSet<Pin> _pins = [];

    public bool LocksTables { get; set; }

    /// <summary>Null: the session has no <see cref="Pin"/>.</summary>
    public string? Reason => _pins.IsEmpty ? null : _pins.Min(pin => pin.Reason);

    public void Add(Pin pin)
    {
        var hasRoom = _pins.Count < SqlFacts.MostNames;
        _pins = _pins.Add(hasRoom ? pin : new Pin(CloseReasons.UnknownState));
    }

    /// <param name="changed">The server has reported a change of the session's state.</param>
    public void StatementRan(SqlFacts facts, bool failed, bool changed)
    {
        var mayHaveOpened = !failed || changed || facts.HasSeveralStatements;
        if (!facts.Opens.IsEmpty && mayHaveOpened)
        {
            foreach (var pin in facts.Opens)
            {
                Add(pin);
            }
        }

        if (!facts.Closes.IsEmpty && !failed)
        {
            var closed = changed
                ? facts.Closes
                : facts.Closes.Where(pin => pin.Reason != CloseReasons.TemporaryTable);
            _pins = _pins.Except(closed);
        }
    }

    /// <summary>Removes the pins of objects that the agent's list shows to be gone.</summary>
    public void Review(HiddenEffects hidden)
    {
        if (_pins.IsEmpty)
        {
            return;
        }

        if (hidden.CurrentList is { MayLackObjects: false } && !hidden.HasListedObjects)
        {
            _pins = _pins.Except(_pins.Where(IsListed));
        }
    }

    /// <summary>The server reports when such an object is made or dropped, and the agent lists its session.</summary>
    private static bool IsListed(Pin pin) =>
        pin.Reason is CloseReasons.TemporaryTable or CloseReasons.TextPrepare;
}
