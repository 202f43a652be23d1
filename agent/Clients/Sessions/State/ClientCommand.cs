using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>A client's command. Its payload is valid until the next one is read.</summary>
internal sealed record ClientCommand(
    CommandCode Code, Memory<byte> Payload, SqlFacts Facts, PreparedStatement? Statement = null)
{
    public CommandKind Kind { get; init; } = Facts.Kind;

    /// <summary>The command has a meaning only on this connection's server; null: on any.</summary>
    public BackendConnection? OnlyOn { get; init; }

    public ReachedCode Reached { get; set; } = ReachedCode.None;

    public SqlTraits Traits => Facts.Traits | Reached.Traits;

    public bool RunsSql => Code is CommandCode.Query or CommandCode.Execute;

    public bool IsCommitOrRollback => Kind is CommandKind.Commit or CommandKind.Rollback;

    public bool Has(SqlTraits any) => (Traits & any) != 0;

    /// <summary>The payload to send. See <see cref="PreparedStatement.ForServer"/>.</summary>
    public Memory<byte> ForServer(bool isRepeated) =>
        Statement?.ForServer(this, isRepeated) ?? Payload;

    /// <summary>A copy that can be sent again later.</summary>
    public ClientCommand Keep() =>
        this with { Payload = Statement?.WithTypes(Payload.Span) ?? Payload.ToArray() };
}
