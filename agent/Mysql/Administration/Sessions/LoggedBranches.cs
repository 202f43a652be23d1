namespace MySqlHa.Administration;

/// <summary>Returns those of these XA transactions that the binary log shows as prepared. It may stop when it has found enough.</summary>
public delegate IReadOnlySet<string> LoggedBranches(IReadOnlySet<string> branches, int enough);
