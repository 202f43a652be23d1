namespace MySqlHa.Model;

/// <summary>
/// The range in which the limit of a copy moves, in MiB per second. It is halved while clients suffer, and rises by a tenth otherwise.
/// </summary>
/// <param name="Most">The limit while nobody suffers.</param>
public readonly record struct CopyRate(int Most)
{
    public const int Unlimited = 0;

    /// <summary>A clone reads and writes that much, which leaves most of the 125 MiB/s of a plain EBS volume.</summary>
    public const int Gentle = 20;

    /// <summary>The clients' trouble may have another cause, so the copy never stops.</summary>
    private int Least => Most == Unlimited ? Gentle : Math.Max(1, Most / 2);

    /// <summary>The next limit, after the copy has run at this speed. The first call has neither a limit nor a speed.</summary>
    public int Next(bool clientsSuffer, int limit, int speed)
    {
        if (clientsSuffer)
        {
            var present = limit == Unlimited ? speed : Math.Min(limit, speed);
            return Capped(Math.Max(Least, present / 2));
        }

        var isIdleLimit = limit == Unlimited || limit > speed * 4;
        return isIdleLimit ? Most : Capped(limit + Math.Max(1, limit / 10));
    }

    private int Capped(int limit) => Most == Unlimited ? limit : Math.Min(Most, limit);
}
