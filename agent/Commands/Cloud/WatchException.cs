namespace MySqlHa.Cloud;

/// <summary>A part of the watch has failed. The message ends with what to do.</summary>
public sealed class WatchException(string message) : Exception(message)
{
    /// <summary>The name of the error with which AWS refused; empty: none.</summary>
    public string AwsCode { get; init; } = "";
}
