using MySqlHa.Notifications;
using Xunit;

namespace MySqlHa.Tests.Units.Notifications;

public sealed class WebhookSecretTests
{
    [Theory]
    [InlineData("6162", "6162")]
    [InlineData("61620A", "6162")]
    [InlineData("0A61620D0A", "6162")]
    [InlineData("20FF0A0020", "20FF0A0020")]
    public void The_secret_is_the_bytes_of_its_file_without_line_breaks_at_the_ends(string file, string secret) =>
        Assert.Equal(Convert.FromHexString(secret), WebhookSecret.In(Convert.FromHexString(file)));
}
