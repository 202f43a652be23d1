using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>A request for an operation of <c>/v1</c>; its body was checked against the operation's properties.</summary>
/// <param name="Body">A JSON object, valid only while the request is being read.</param>
/// <param name="View">The view in which members are looked up.</param>
/// <param name="Member">The member in the path.</param>
internal sealed record V1Request(JsonElement Body, ClusterView View, NodeId Member)
{
    public long SeenEpoch => Given("seenEpoch") is { } epoch ? epoch.GetInt64() : 0;

    public bool DryRun => Flag("dryRun");

    public bool All => Flag("all");

    public bool InterruptWrites => Flag("interruptWrites");

    public bool AcceptDataLoss => Flag("acceptDataLoss");

    public long? WaitMilliseconds => Given("waitMilliseconds")?.GetInt64();

    public bool Force => Flag("force");

    public bool WritersOnly => Flag("writersOnly");

    public bool Votes => Flag("votes");

    public bool? VotesOrNot => Given("votes")?.GetBoolean();

    public IPEndPoint Address => BodyProperty.EndPointIn(Text("address")!)
        ?? throw new FormatException($"address: use {BodyProperty.Address.Allowed}");

    public OperatorRequest Switchover => (At, InMilliseconds) switch
    {
        (null, null) when DryRun => new SwitchoverCheckRequest(SeenEpoch, To),
        (null, null) => new SwitchoverRequest(SeenEpoch, To, WaitMilliseconds, Force, WritersOnly),
        (null, _) or (_, null) => new PlanSwitchoverRequest(SeenEpoch, To, At, InMilliseconds, DryRun),
        _ => throw new FormatException(
            "a planned switchover needs one of the properties 'at' and 'inMilliseconds', and not both"),
    };

    public LinkRequest Link => new(
        SeenEpoch, Action<LinkAction>(), Text("from"), Text("password"), SourceCa, Force,
        Text("transaction"))
    {
        AcceptDifferences = Given("acceptDifferences") is { } names ? [.. names.EnumerateArray().Select(name => name.GetString()!)] : null,
    };

    /// <summary>Throws <see cref="FormatException"/> if a password would go to a source that is unverified by mistake.</summary>
    private string? SourceCa =>
        Text("from") is null || Text("ca") is null == (Given("sourceUnverified")?.GetBoolean() == true)
            ? Text("ca")
            : throw new FormatException("the source gets your passwords: send either 'ca', which verifies it, or 'sourceUnverified'");

    public StandbyRequest Standby => Checked(
        new StandbyRequest(SeenEpoch, Action<StandbyAction>(), AcceptDataLoss, Force, Text("cluster")));

    /// <summary>Throws <see cref="FormatException"/> if the properties do not fit the action.</summary>
    internal static StandbyRequest Checked(StandbyRequest request) => request switch
    {
        { Action: StandbyAction.Forget, Cluster: null } =>
            throw new FormatException("cluster: name the standby to forget"),
        { Action: not StandbyAction.Forget, Cluster: not null } =>
            throw new FormatException(
                $"cluster: applies only to forget, not to {WireNames.Of(request.Action)}; "
                + "send other actions to the cluster that they change"),
        { Action: not StandbyAction.Promote } when request.AcceptDataLoss || request.Force =>
            throw new FormatException(
                $"acceptDataLoss and force apply only to promote, not to {WireNames.Of(request.Action)}; "
                + "leave them out"),
        _ => request,
    };

    public RebootRequest Reboot =>
        new(SeenEpoch, All, DryRun, InterruptWrites, TimeoutMilliseconds, WaitMilliseconds, Force);

    public UpgradeRequest Upgrade =>
        new(SeenEpoch, Action<UpgradeAction>(), Text("mysqld"), Flag("noRehearsal"), InterruptWrites);

    private long? TimeoutMilliseconds => Given("timeoutMilliseconds")?.GetInt64();

    public int Count => Given("count")!.Value.GetInt32();

    public long ForMilliseconds => Given("forMilliseconds")!.Value.GetInt64();

    public string? Reason => Text("reason");

    public ImmutableSortedDictionary<string, string>? Set => Given("set")?.EnumerateObject()
        .ToImmutableSortedDictionary(s => s.Name, s => s.Value.GetString()!, StringComparer.Ordinal);

    public ImmutableSortedSet<string>? Unset => Given("unset")?.EnumerateArray()
        .Select(name => name.GetString()!)
        .ToImmutableSortedSet(StringComparer.Ordinal);

    public long? IfVersion => Given("ifVersion")?.GetInt64();

    public string Name => Text("name")!;

    public string By => Text("by") ?? ServerLoad.Orders[0];

    public string Answer => Text("answer")!;

    public int Most => Given("most")?.GetInt32() ?? 10;

    public KillRequest Kill => new(SeenEpoch, Member, Given("session")!.Value.GetInt64()) { Stamp = Text("stamp") };

    public BackupRequest Backup =>
        Checked(new BackupRequest(SeenEpoch, Member) { Name = Text("name"), KeepDays = Given("keepDays")?.GetInt32() });

    /// <summary>Throws <see cref="FormatException"/> if the properties do not fit each other.</summary>
    internal static BackupRequest Checked(BackupRequest request) => request is { Name: null, KeepDays: not null }
        ? throw new FormatException("keepDays: applies only to a named copy; send 'name' too")
        : request;

    public RepairUserRequest Repair => new(SeenEpoch, Flag("password"));

    public CompareRequest Compare
    {
        get
        {
            var schema = Text("schema");
            var table = Text("table");
            if (table is not null && schema is null)
            {
                throw new FormatException(
                    $"table: name its schema too; '{RequestBody.Shown(table)}' has none");
            }

            var comparison = Given("comparison")?.GetInt64();
            return new CompareRequest(SeenEpoch, Member, schema, table, comparison);
        }
    }

    public AddUserRequest NewUser =>
        AddUser(new(SeenEpoch, Name, Text("for")!, Text("schema")) { MaxConnections = Given("maxConnections")?.GetInt32() });

    /// <summary>Throws <see cref="FormatException"/> if the schema is not allowed, or not with this purpose.</summary>
    internal static AddUserRequest AddUser(AddUserRequest add)
    {
        if (UserRules.AgainstSchema(add.Schema, add.For) is { } wrong)
        {
            throw new FormatException(wrong.TrimStart('-'));
        }

        return add;
    }

    public DateTimeOffset? At => Given("at")?.GetDateTimeOffset();

    public DateTimeOffset? Since => Given("since")?.GetDateTimeOffset();

    public DateTimeOffset? Until => Given("until")?.GetDateTimeOffset();

    public long? InMilliseconds => Given("inMilliseconds")?.GetInt64();

    /// <summary>Throws <see cref="FormatException"/> if the name does not match exactly one member.</summary>
    public NodeId? To => Text("to") is { } text ? Find(text) : null;

    private NodeId Find(string text)
    {
        var (member, _) = MemberWords.Find(View, text);
        if (member is not null)
        {
            return member.Id;
        }

        var names = string.Join(", ", View.Members.Select(m => m.Name).Take(7));
        var problem = $"to: '{text}' does not match exactly one member; "
            + $"allowed: the number, name, address or id of one of {names}";
        throw new FormatException(PlainText.OneLine(problem));
    }

    private T Action<T>()
        where T : struct, Enum => Enum.Parse<T>(Text("action")!, ignoreCase: true);

    private string? Text(string name) => Given(name)?.GetString();

    private bool Flag(string name) => Given(name)?.GetBoolean() ?? false;

    private JsonElement? Given(string name) =>
        Body.TryGetProperty(name, out var value) && !BodyProperty.IsNull(value) ? value : null;
}
