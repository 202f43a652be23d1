namespace MySqlHa.Connections;

/// <summary>A MySQL account. The password is never logged, and never an argument of a program.</summary>
public sealed record MysqlAccount(string User, string Password)
{
    public override string ToString() => User;
}
