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

    public IPEndPoint Address => BodyProperty.TryRing(Given("address")!.Value.GetString()!, out var place)
        ? place
        : throw new FormatException($"address: use {BodyProperty.Address.Allowed}");

    public LinkRequest Link => new(
        SeenEpoch, Enum.Parse<LinkAction>(Given("action")!.Value.GetString()!, ignoreCase: true), Given("from")?.GetString(),
        Given("password")?.GetString(), Given("ca")?.GetString(), Force, Given("transaction")?.GetString());

    public StandbyRequest Standby => Checked(new StandbyRequest(
        SeenEpoch, Enum.Parse<StandbyAction>(Given("action")!.Value.GetString()!, ignoreCase: true), AcceptDataLoss, Force,
        Given("cluster")?.GetString()));

    /// <summary>Throws <see cref="FormatException"/> if the properties do not fit the action.</summary>
    internal static StandbyRequest Checked(StandbyRequest request) => request switch
    {
        { Action: StandbyAction.Forget, Cluster: null } => throw new FormatException("cluster: name the standby to forget"),
        { Action: not StandbyAction.Forget, Cluster: not null } =>
            throw new FormatException("cluster: applies only to forget; send other actions to the cluster that they change"),
        { Action: not StandbyAction.Promote } when request.AcceptDataLoss || request.Force =>
            throw new FormatException("acceptDataLoss and force apply only to promote; leave them out"),
        _ => request,
    };

    public RebootRequest Reboot =>
        new(SeenEpoch, All, DryRun, InterruptWrites, Given("timeoutMilliseconds")?.GetInt64(), WaitMilliseconds, Force);

    public UpgradeRequest Upgrade => new(
        SeenEpoch, Enum.Parse<UpgradeAction>(Given("action")!.Value.GetString()!, ignoreCase: true), Given("mysqld")?.GetString(),
        Flag("noRehearsal"), InterruptWrites);

    public int Count => Given("count")!.Value.GetInt32();

    public long ForMilliseconds => Given("forMilliseconds")!.Value.GetInt64();

    public string? Reason => Given("reason")?.GetString();

    public ImmutableSortedDictionary<string, string>? Set =>
        Given("set")?.EnumerateObject().ToImmutableSortedDictionary(s => s.Name, s => s.Value.GetString()!, StringComparer.Ordinal);

    public ImmutableSortedSet<string>? Unset =>
        Given("unset")?.EnumerateArray().Select(u => u.GetString()!).ToImmutableSortedSet(StringComparer.Ordinal);

    public long? IfVersion => Given("ifVersion")?.GetInt64();

    public string Name => Given("name")!.Value.GetString()!;

    public string By => Given("by")?.GetString() ?? ServerLoad.Orders[0];

    public string Answer => Given("answer")!.Value.GetString()!;

    public int Most => Given("most")?.GetInt32() ?? 10;

    public long Session => Given("session")!.Value.GetInt64();

    public CompareRequest Compare => Given("table") is not null && Given("schema") is null
        ? throw new FormatException("table: name its schema too")
        : new CompareRequest(SeenEpoch, Member, Given("schema")?.GetString(), Given("table")?.GetString(), Given("comparison")?.GetInt64());

    public AddUserRequest NewUser =>
        AddUser(new AddUserRequest(SeenEpoch, Name, Given("for")!.Value.GetString()!, Given("schema")?.GetString()));

    /// <summary>Throws <see cref="FormatException"/> if the schema is not allowed, or not with this purpose.</summary>
    internal static AddUserRequest AddUser(AddUserRequest add) =>
        UserRules.AgainstSchema(add.Schema, add.For) is { } wrong ? throw new FormatException(wrong.TrimStart('-')) : add;

    public DateTimeOffset? At => Given("at")?.GetDateTimeOffset();

    public long? InMilliseconds => Given("inMilliseconds")?.GetInt64();

    /// <summary>Throws <see cref="FormatException"/> if the name does not match exactly one member.</summary>
    public NodeId? To => Given("to")?.GetString() is not { } text ? null
        : MemberWords.Find(View, text) is ({ } member, _) ? member.Id
        : throw new FormatException(PlainText.OneLine(
            $"to: '{text}' does not match exactly one member; allowed: the number, name, address or id of one of "
            + string.Join(", ", View.Members.Select(m => m.Name).Take(7))));

    private bool Flag(string name) => Given(name)?.GetBoolean() ?? false;

    private JsonElement? Given(string name) =>
        Body.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;
}
