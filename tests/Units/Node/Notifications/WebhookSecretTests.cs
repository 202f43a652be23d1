using System.Text;
using MySqlHa.Notifications;
using Xunit;

namespace MySqlHa.Tests.Units.Notifications;

public sealed class WebhookSecretTests
{
    [Fact]
    public void A_text_secret_is_independent_of_encoding_and_line_ending()
    {
        const string Text = "a sécret of 20 letters";
        byte[][] files =
        [
            Encoding.UTF8.GetBytes(Text),
            Encoding.UTF8.GetBytes(Text + "\r\n"),
            [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Text)],
            [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Text + "\n")],
        ];
        Assert.All(files, f => Assert.Equal(Encoding.UTF8.GetBytes(Text), WebhookSecret.In(f)));
    }

    [Theory]
    [InlineData("c328a0ff00112233445566778899aabb0a")]
    [InlineData("0102030405060708090a0b0c0d0e0f20")]
    public void A_binary_secret_is_used_unchanged(string hex) =>
        Assert.Equal(Convert.FromHexString(hex), WebhookSecret.In(Convert.FromHexString(hex)));
}
