namespace MySqlHa.Packaging;

/// <summary>The input cannot be packaged; the message says why in one sentence.</summary>
public sealed class PackagingException(string message) : Exception(message);
