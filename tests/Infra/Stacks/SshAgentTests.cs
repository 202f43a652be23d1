using System.Net.Sockets;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>Pulumi's command provider connects to the ssh agent named in the environment, and fails if it is not running.</summary>
[Collection(PulumiCollection.Name)]
public sealed class SshAgentTests : IDisposable
{
    private const string Variable = "SSH_AUTH_SOCK";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mha-agent-");

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(Variable, null);
        _folder.Delete(recursive: true);
    }

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task A_dead_ssh_agent_is_reported_before_anything_is_registered_but_ignored_in_a_preview()
    {
        var path = Path.Combine(_folder.FullName, "agent");
        Environment.SetEnvironmentVariable(Variable, path);
        Assert.Equal(
            $"SSH_AUTH_SOCK is '{path}', and no ssh agent answers there: `unset SSH_AUTH_SOCK`, then run it again",
            await StackRun.RefusedAsync(new Dictionary<string, string>(), new FakeAws(), preview: false));
        Assert.NotEmpty((await StackRun.OfAsync(preview: true)).Resources);

        using var agent = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        agent.Bind(new UnixDomainSocketEndPoint(path));
        agent.Listen();
        Assert.NotEmpty((await StackRun.OfAsync()).Resources);
    }
}
