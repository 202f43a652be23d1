using System.Collections.Immutable;
using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>The simulator's MySQL, without any agent.</summary>
internal sealed class ModelSide : ISide
{
    private static readonly ImmutableSortedDictionary<string, string> NoSettings = ImmutableSortedDictionary<string, string>.Empty;
    private readonly World _world;
    private readonly Names _names = new();
    private readonly List<string> _clientResults = [];
    private readonly Dictionary<SimMysqld, ImmutableSortedDictionary<string, string>> _settings = [];
    private string _answer = "";

    public ModelSide(Mutation? mutation = null)
    {
        _world = new World(1, Weights.Quiet(Course.Servers), mutation);
        foreach (var node in _world.Nodes)
        {
            node.Mysqld.Initialise();
            Start(node.Mysqld);
        }
    }

    public SimMysqld this[int node] => _world.Nodes[node].Mysqld;

    public Task DoAsync(Act act)
    {
        _answer = "";
        Do(act);
        _ = _world.Run(_world.Now + TimeSpan.FromSeconds(3));
        return Task.CompletedTask;
    }

    public Task<string> DescribeAsync() => Task.FromResult(Describe());

    public string Describe()
    {
        foreach (var node in _world.Nodes)
        {
            _names.Register(node.Number, node.Mysqld.Uuid);
        }

        var states = _world.Nodes.Select(n => $"{n.Number}: {Text(n.Mysqld)}");
        return string.Join('\n', [.. states, $"clients: {string.Join(' ', _clientResults)}", _answer]);
    }

    public static string Branch(int number) => $"x{number}";

    /// <summary>The transactions that a rewind keeps: those committed on this server or held by the other.</summary>
    public GtidSet Kept(int node, int other) => this[node].Executed.Union(this[other].Holds);

    private string Text(SimMysqld mysqld) => !mysqld.Running ? "down" : new ObservedServer(
        !mysqld.ReadOnly, mysqld.Offline, mysqld.Executed, mysqld.Received, mysqld.Purged, mysqld.Receiver is { Attached: true },
        mysqld.Source is not null && mysqld.Status().ApplierRunning, mysqld.WaitingSessions > 0, mysqld.Branches.Prepared.Count)
    {
        UnderWay = mysqld.Status().UnderWay,
        Settings = $"{mysqld.Variables.GetValueOrDefault(SettingChange.Live, SettingChange.LiveDefault)} "
            + mysqld.Variables.GetValueOrDefault(SimMysqld.AtStart, SettingChange.AtStartDefault),
    }.Text(_names);

    private string Rewind(SimMysqld mysqld, GtidSet keep)
    {
        var (tail, refusal) = mysqld.TailBeyond(keep, mysqld.Executed);
        if (refusal is not null)
        {
            return "not cut";
        }

        mysqld.Cut(tail);
        return $"cut [{_names.Format(tail.Aggregate(GtidSet.Empty, (set, t) => set.Union(t.Gtid)))}]";
    }

    private string Configure(SimMysqld mysqld, SettingChange real)
    {
        var change = real.Name == SettingChange.AtStart ? real with { Name = SimMysqld.AtStart } : real;
        _settings[mysqld] = change.ForNextStart(_settings.GetValueOrDefault(mysqld, NoSettings));
        var apply = change.Value is null
            ? new ApplySettings(NoSettings, [change.Name])
            : new ApplySettings(NoSettings.Add(change.Name, change.Value), []);
        var result = apply.ValueIn(mysqld.Apply(apply))!;
        return SettingChange.Answer(!result.AtStartOnly.IsEmpty, !result.NotTaken.IsEmpty);
    }

    private void Start(SimMysqld mysqld)
    {
        _ = mysqld.Take(_settings.GetValueOrDefault(mysqld, NoSettings));
        mysqld.Start();
        mysqld.TakeLock(1);
        mysqld.SetAccess(_world.Nodes.Select(n => n.Id), []);
    }

    private Action<bool> Client()
    {
        var client = _clientResults.Count;
        _clientResults.Add("waits");
        return ok => _clientResults[client] = ok ? "OK" : "lost";
    }

    private void Do(Act act)
    {
        var mysqld = this[act.Node];
        switch (act.Verb)
        {
            case Verb.Write:
                mysqld.Write(_world.NextContent(), agent: false, Client());
                break;
            case Verb.PrepareXa:
                _ = mysqld.Branches.Begin(Branch(act.Other), _world.NextContent());
                mysqld.Branches.Prepare(Branch(act.Other), Client());
                break;
            case Verb.CommitXa:
                mysqld.Branches.End(Branch(act.Other), commit: true, Client());
                break;
            case Verb.Analyze:
                mysqld.Analyze(Client());
                break;
            case Verb.Lead:
                _ = mysqld.StopReceiver();
                mysqld.BecomeSource(1);
                _ = mysqld.OpenForWrites(1);
                mysqld.SetOffline(false);
                break;
            case Verb.Demote:
                mysqld.CloseForWrites();
                break;
            case Verb.Follow:
                _ = mysqld.Follow(_world.Nodes[act.Other], semiSync: true);
                break;
            case Verb.Promise:
                if (!mysqld.Executed.Contains(mysqld.StopReceiver()))
                {
                    mysqld.StartApplier();
                }

                break;
            case Verb.StopApplier:
                mysqld.StopApplier();
                break;
            case Verb.StartApplier:
                mysqld.StartApplier();
                break;
            case Verb.Block:
                _ = mysqld.HoldByReader(oneTable: true);
                break;
            case Verb.Unblock or Verb.Free:
                mysqld.EndReaders();
                break;
            case Verb.Kill:
                mysqld.Die();
                break;
            case Verb.Start:
                Start(mysqld);
                break;
            case Verb.Rewind:
                _answer = Rewind(mysqld, Kept(act.Node, act.Other));
                break;
            case Verb.Configure:
                _answer = Configure(mysqld, SettingChange.All[act.Other]);
                break;
            case Verb.Tear:
                mysqld.TearRelayLog(all: true);
                break;
            case Verb.DropRelayLog:
                mysqld.DropRelayLog();
                break;
            case Verb.Expire:
                mysqld.ExpireLogs();
                break;
            case Verb.Clone when this[act.Other].WaitingSessions > 0 && !_world.Mutation.Effects.ClonesBesideWaiting:
                mysqld.DropData();
                mysqld.Initialise();
                Start(mysqld);
                break;
            case Verb.Clone:
                mysqld.BeginClone();
                mysqld.CloneFrom(this[act.Other]);
                mysqld.Die();
                Start(mysqld);
                break;
            default:
                throw new InvalidOperationException(act.ToString());
        }
    }
}
