using MySqlHa.Packaging;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The templates of the units. <see cref="RenderedTextTests"/> has the stack's whole texts.</summary>
public sealed class LayoutTests
{
    [Theory]
    [InlineData("mysqlha.service", "ExecStart=/usr/lib/mysqlha/mysqlha agent --config /etc/mysqlha/agent.yaml")]
    [InlineData("mysqlha-guard.service", "ExecStart=/usr/lib/mysqlha/mysqlha guard --data /var/lib/mysqlha")]
    [InlineData("mysqlha-fence.service", "ExecStop=/usr/lib/mysqlha/fence")]
    public void A_unit_of_the_package_waits_for_its_configuration_and_needs_no_volume(string unit, string command)
    {
        var text = Layout.Package.Render(unit);

        Assert.Contains(command, text.Split('\n'));
        Assert.Contains("ConditionPathExists=/etc/mysqlha/agent.yaml", text.Split('\n'));
        Assert.DoesNotMatch("mountpoint|@", text);
    }

    [Theory]
    [InlineData(false, "a\npackage /tool\nz /scripts\n")]
    [InlineData(true, "a\nstack /agent\nz /scripts\n")]
    public void A_conditional_line_is_only_in_its_layout(bool isStack, string expected) => Assert.Equal(
        expected,
        new Layout("/agent", "/tool", "/scripts", isStack).Fill("a\n@IF_PACKAGE@package @TOOL@\n@IF_STACK@stack @AGENT@\nz @SCRIPTS@\n"));

    [Theory]
    [InlineData("ExecStart=@AGNET@\n")]
    [InlineData("@IF_STAK@ExecStartPre=/bin/true\n")]
    public void A_misspelt_placeholder_is_refused(string template) =>
        Assert.Throws<InvalidOperationException>(() => Layout.Package.Fill(template));
}
