using MySqlHa.Core;
using MySqlHa.Linux;
using MySqlHa.Transport;

namespace MySqlHa.Runtime;

/// <summary>
/// Reads the file with the ring keys each second, and applies changes at once. If the file cannot be used, the old keys stay in force, and
/// the problem is reported until it is solved. The file is small, so it is read completely each time, and no change is missed.
/// </summary>
/// <param name="use">Receives each new set of keys.</param>
/// <param name="note">Receives the first state and each change.</param>
internal sealed class RingKeyJob(string path, RingKeys keys, Action<RingKeys> use, Action<RingKeysNoted> note)
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);
    private string _text = "";
    private RingKeysNoted? _reported;

    /// <summary>The keys in force.</summary>
    public RingKeys Keys { get; private set; } = keys;

    public BackgroundJob Define() => new("ring-keys", "check the file of the ring's keys", () => ProbeInterval, Check);

    public void Check()
    {
        var problem = "";
        try
        {
            var text = RingKeyFile.Read(path);
            if (text != _text)
            {
                var found = RingKeys.Parse(path, text);
                if (!found.Fingerprints.SequenceEqual(Keys.Fingerprints))
                {
                    use(found);
                    Keys = found;
                }

                _text = text;
            }
        }
        catch (RingKeyException e)
        {
            problem = $"{e.Message}; the keys that it held before stay in force: {Keys}";
        }

        var now = new RingKeysNoted(Keys.Fingerprints, problem);
        if (_reported is null || now.Problem != _reported.Problem || !now.Fingerprints.SequenceEqual(_reported.Fingerprints))
        {
            _reported = now;
            note(now);
        }
    }
}
