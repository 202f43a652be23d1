namespace MySqlHa.Installation;

/// <summary>An installation cannot begin or continue. The message is one sentence for the user.</summary>
public sealed class InstallException(string message) : Exception(message);
