namespace MySqlHa.Packets;

/// <summary>An OK packet, or the packet that ends a result.</summary>
public ref struct OkPacket
{
    public bool EndsRows { get; private init; }

    public ulong AffectedRows { get; private init; }

    public ulong InsertId { get; private init; }

    public ServerStatus Status { get; set; }

    public ushort Warnings { get; private init; }

    public ReadOnlySpan<byte> Info { get; private init; }

    /// <summary>Entries of one <see cref="Tracker"/> byte and counted data.</summary>
    public ReadOnlySpan<byte> Trackers { get; private init; }

    public static OkPacket Read(ReadOnlySpan<byte> payload)
    {
        var reader = new PacketReader(payload);
        return new OkPacket
        {
            EndsRows = reader.Byte() == Packet.End,
            AffectedRows = reader.Number(),
            InsertId = reader.Number(),
            Status = (ServerStatus)reader.Fixed(2),
            Warnings = (ushort)reader.Fixed(2),
            Info = reader.Rest.IsEmpty ? [] : reader.Counted(),
            Trackers = reader.Rest.IsEmpty ? [] : reader.Counted(),
        };
    }

    public static void WriteEof(PacketWriter output, ushort warnings, ServerStatus status) =>
        output.Begin().Byte(Packet.End).Fixed(warnings, 2).Fixed((ushort)(status & ~ServerStatus.StateChanged), 2).End();

    /// <param name="allTrackers">The client has switched trackers on. Otherwise it gets only what a server reports by default.</param>
    public readonly void Write(PacketWriter output, Capabilities client, bool allTrackers = false)
    {
        if (EndsRows && !client.HasFlag(Capabilities.DeprecateEof))
        {
            WriteEof(output, Warnings, Status);
            return;
        }

        var shown = client.HasFlag(Capabilities.SessionTrack) ? Shown(allTrackers) : null;
        var status = shown is null ? Status & ~ServerStatus.StateChanged : Status;
        output.Begin().Byte(EndsRows ? Packet.End : Packet.Ok).Number(AffectedRows).Number(InsertId);
        output.Fixed((ushort)status, 2).Fixed(Warnings, 2);
        if (shown is not null)
        {
            output.Counted(Info).Counted(shown.Written.Span);
            shown.Clear();
        }
        else if (!Info.IsEmpty)
        {
            output.Counted(Info);
        }

        output.End();
    }

    private static bool IsReportedByDefault(ReadOnlySpan<byte> variable) =>
        variable.SequenceEqual("autocommit"u8) || variable.SequenceEqual("time_zone"u8) || variable.SequenceEqual("character_set_client"u8)
        || variable.SequenceEqual("character_set_results"u8) || variable.SequenceEqual("character_set_connection"u8);

    private readonly PacketWriter? Shown(bool all)
    {
        PacketWriter? shown = null;
        for (var reader = new PacketReader(Trackers); !reader.Rest.IsEmpty;)
        {
            var kind = (Tracker)reader.Byte();
            var data = reader.Counted();
            if (all || kind == Tracker.Schema || (kind == Tracker.Variable && IsReportedByDefault(new PacketReader(data).Counted())))
            {
                (shown ??= new PacketWriter()).Byte((byte)kind).Counted(data);
            }
        }

        return shown;
    }
}
