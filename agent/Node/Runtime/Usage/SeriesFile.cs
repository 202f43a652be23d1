using System.Collections.Immutable;
using System.Text.Json.Serialization.Metadata;
using MySqlHa.Linux;

namespace MySqlHa.Runtime;

/// <summary>
/// The newest items of a series, in memory and in a file of <see cref="JsonLines"/>. Lines are appended without a sync, so a power
/// failure may cost the last ones. One thread changes it; any may read <see cref="Items"/>.
/// </summary>
/// <param name="capacity">Items are dropped by number and not by age, so that a wrong clock does not delete them all.</param>
/// <param name="isIntact">Finds damage that leaves valid JSON.</param>
internal sealed class SeriesFile<T>(string path, int capacity, JsonTypeInfo<T> type, Func<T, bool> isIntact)
    where T : class
{
    private int _lines;
    private int _unsaved;

    public ImmutableArray<T> Items { get; private set; } = [];

    /// <summary>Skips damaged lines.</summary>
    public void Load()
    {
        var lines = JsonLines.Read(path, type).ToList();
        Items = [.. lines.OfType<T>().Where(isIntact).TakeLast(capacity)];
        _lines = lines.Count;
    }

    public void Add(T item)
    {
        Items = [.. Items.TakeLast(capacity - 1), item];
        _unsaved++;
    }

    /// <summary>If it throws, the next call writes what is missing.</summary>
    public void Save()
    {
        if (_unsaved == 0)
        {
            return;
        }

        if (_lines + _unsaved > capacity * 3 / 2 || !File.Exists(path))
        {
            DurableFile.WriteAtomically(path, JsonLines.Of(Items, type), DurableFile.Private);
            _lines = Items.Length;
        }
        else
        {
            File.AppendAllBytes(path, JsonLines.Of(Items.TakeLast(_unsaved), type));
            _lines += _unsaved;
        }

        _unsaved = 0;
    }
}
