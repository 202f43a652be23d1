using System.Text.Json;
using System.Text.Json.Nodes;

namespace MySqlHa.Machines.Engine;

/// <summary>The state between runs. It holds secrets: the file's mode is 0600, and it is written whole after each change.</summary>
public sealed class StateFile
{
    private static readonly JsonSerializerOptions Json = new() { WriteIndented = true };

    private readonly string? _path;
    private readonly Lock _lock = new();
    private readonly List<ResourceState> _resources = [];
    private readonly List<PendingOperation> _pending = [];
    private int _order;

    /// <param name="path">Null keeps the state in memory only.</param>
    public StateFile(string? path)
    {
        _path = path;
        if (!File.Exists(path))
        {
            return;
        }

        var kept = JsonSerializer.Deserialize<Content>(File.ReadAllText(path))!;
        _resources = [.. kept.Resources];
        _pending = [.. kept.Pending];
        _order = _resources.Count == 0 ? 0 : _resources.Max(r => r.Order);
        Outputs = kept.Outputs;
    }

    private StateFile(StateFile other)
    {
        _resources = [.. other.Resources];
        _pending = [.. other.Pending];
        _order = other._order;
        Outputs = other.Outputs;
    }

    /// <summary>The stack's outputs of the last completed run; secret ones are objects with a property <c>secret</c>.</summary>
    public JsonObject Outputs { get; private set; } = [];

    /// <summary>Whether the run that writes it was killed: nothing more is written, and nothing new may begin.</summary>
    public bool IsCut { get; private set; }

    /// <summary>The resources in creation order, including those that await deletion.</summary>
    public IReadOnlyList<ResourceState> Resources
    {
        get
        {
            lock (_lock)
            {
                return [.. _resources.OrderBy(r => r.Order)];
            }
        }
    }

    /// <summary>Operations in progress, or interrupted by a kill.</summary>
    public IReadOnlyList<PendingOperation> Pending
    {
        get
        {
            lock (_lock)
            {
                return [.. _pending];
            }
        }
    }

    /// <summary>An independent in-memory copy.</summary>
    public StateFile Copy() => new(this);

    public void Cut() => IsCut = true;

    /// <summary>Finds a resource by its URN, by an alias, or, in an old state, by type and name.</summary>
    public ResourceState? Find(string urn, IReadOnlyList<string> aliases)
    {
        lock (_lock)
        {
            ResourceState? By(Func<ResourceState, bool> which) => _resources.FirstOrDefault(r => !r.Replaced && which(r));
            return By(r => r.Urn == urn)
                ?? aliases.Select(alias => By(r => r.Urn == alias)).FirstOrDefault(r => r is not null)
                ?? By(r => r.Urn is null && r.Type == Urn.TypeOf(urn) && r.Name == Urn.NameOf(urn));
        }
    }

    /// <summary>Records a pending operation. Dispose the result to clear it, also after a failure.</summary>
    public IDisposable Begin(string urn, string verb)
    {
        var operation = new PendingOperation(urn, verb);
        Write(() => _pending.Add(operation));
        return new Ending(() => Write(() => _pending.Remove(operation)));
    }

    /// <summary>
    /// Like Pulumi, keeps pending creations until someone resolves them, because the resource may exist without being in the state.
    /// </summary>
    public void ForgetPendingChanges()
    {
        if (Pending.Any(operation => operation.Verb != "creating"))
        {
            Write(() => _pending.RemoveAll(operation => operation.Verb != "creating"));
        }
    }

    /// <summary>Adds a resource. The one that it replaces is marked for deletion, or dropped if already deleted.</summary>
    public void Add(ResourceState made, ResourceState? old) => Write(() =>
    {
        if (old is not null)
        {
            _ = _resources.RemoveAll(r => r.Order == old.Order);
            if (!old.PendingReplacement)
            {
                _resources.Add(old with { Replaced = true });
            }
        }

        _resources.Add(Own(made) with { Order = ++_order });
    });

    /// <summary>Updates a resource in place.</summary>
    public void Change(ResourceState from, ResourceState to) => Write(() =>
    {
        _ = _resources.RemoveAll(r => r.Order == from.Order);
        _resources.Add(Own(to));
    });

    public void Remove(ResourceState resource) => Write(() => _resources.RemoveAll(r => r.Order == resource.Order));

    public void SetOutputs(JsonObject outputs) => Write(() => Outputs = outputs);

    private static ResourceState Own(ResourceState resource) => resource with
    {
        Inputs = resource.Inputs.DeepClone().AsObject(),
        Outputs = resource.Outputs.DeepClone().AsObject(),
    };

    private void Write(Action change)
    {
        lock (_lock)
        {
            if (IsCut)
            {
                return;
            }

            change();
            if (_path is not null)
            {
                Write(_path);
            }
        }
    }

    private void Write(string path)
    {
        _ = Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var options = new FileStreamOptions
        {
            Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        using (var file = new FileStream(path + ".new", options))
        {
            JsonSerializer.Serialize(file, new Content([.. _resources.OrderBy(r => r.Order)], Outputs) { Pending = _pending }, Json);
        }

        File.Move(path + ".new", path, overwrite: true);
    }

    private sealed record Content(IReadOnlyList<ResourceState> Resources, JsonObject Outputs)
    {
        public IReadOnlyList<PendingOperation> Pending { get; init; } = [];
    }

    private sealed class Ending(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}
