using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>What this node's mysqld does in which epoch, and whether it can work.</summary>
/// <param name="WorksUntil">See <see cref="MysqldTracker.WorksUntil"/>.</param>
public readonly record struct MysqldWork(MysqldRole Role, long Epoch, Instant WorksUntil, bool IsDiskFull);
