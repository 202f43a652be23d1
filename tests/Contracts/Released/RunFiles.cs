using System.Text;
using MySqlHa.Guard;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Runtime;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>The files that an agent shares with its guard and the next agent. They are valid for one boot.</summary>
internal static class RunFiles
{
    public const string Folder = "stored/run";

    public static readonly GuardDeadline Order = new(new Instant(7_000_000), new ProcessName(4711, 1234), new Instant(9_000_000));
    public static readonly GuardStatus Sign = new(Order.At, new ProcessName(4712, 1235), Order.Mysqld);

    public static void Make(string folder)
    {
        _ = Directory.CreateDirectory(folder);
        using var orders = GuardFiles.Orders(folder);
        orders.Write(Order.Line(BootClock.BootId));
        using var signs = GuardFiles.Signs(folder);
        signs.Write(Sign.Line(BootClock.BootId));
        using var lease = new LeaseFile(Path.Combine(folder, "lease"));
        lease.Write(Order.FenceAt);
    }

    /// <summary>Reads the files with the current code, as if in the boot in which they were written.</summary>
    public static (GuardDeadline? Order, GuardStatus? Sign, Instant Lease) Read(string folder)
    {
        var path = Path.Combine(folder, "lease");
        var bytes = File.ReadAllBytes(path);
        var boot = Encoding.ASCII.GetString(bytes[8..]).TrimEnd('\0');
        _ = Encoding.ASCII.GetBytes(BootClock.BootId, bytes.AsSpan(8));
        File.WriteAllBytes(path, bytes);
        using var orders = GuardFiles.Orders(folder);
        using var signs = GuardFiles.Signs(folder);
        using var lease = new LeaseFile(path);
        return (GuardDeadline.Parse(orders.Read(), boot), GuardStatus.Parse(signs.Read(), boot), lease.Read(Instant.Never));
    }
}
