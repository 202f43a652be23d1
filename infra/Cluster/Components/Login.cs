using MySqlHa.Infra.Plan;
using Pulumi;
using Pulumi.Command.Remote.Inputs;
using Aws = Pulumi.Aws;

namespace MySqlHa.Infra.Components;

/// <summary>The ssh login for the machines, with the operator's key pair or a generated one.</summary>
internal sealed class Login : ComponentResource
{
    // About a minute if connections are refused at once, ten if packets are dropped.
    private const int DialErrors = 40;

    private readonly JumpHost? _jumpHost;
    private readonly Output<string>? _jumpHostKey;

    public Login(string name, ClusterPlan plan, ClusterConfiguration configuration, ComponentResourceOptions? options = null)
        : base("mysqlha:infra:Login", plan.Resource(name), options)
    {
        (_jumpHost, _jumpHostKey) = (plan.Settings.JumpHost, configuration.JumpHostPrivateKey);
        // Kept even if the operator supplies a key: it cannot be deleted in a production stack, nor in the run that unprotects it.
        var made = new SshKeyPair($"{name}-ssh-key", plan, plan.Settings.ProtectData, new ComponentResourceOptions { Parent = this });
        var (publicKey, privateKey) = plan.Settings.SshPublicKey is { } given && configuration.SshPrivateKey is { } givenKey
            ? (Output.Create(given), Output.CreateSecret(givenKey))
            : (made.PublicKey, made.PrivateKey);
        PrivateKey = privateKey;
        var pair = new Aws.Ec2.KeyPair(
            plan.Resource($"{name}-key-pair"),
            new Aws.Ec2.KeyPairArgs { PublicKey = publicKey, Tags = Tags.Of(plan, name) },
            new CustomResourceOptions { Parent = this });
        KeyName = pair.KeyName;
        User = plan.Settings.LoginUser;
        RegisterOutputs();
    }

    public string User { get; }

    public Output<string> KeyName { get; }

    /// <summary>Secret.</summary>
    public Output<string> PrivateKey { get; }

    /// <summary>How commands reach a machine.</summary>
    /// <param name="hostKey">An authorized_keys line. A host with a different key is rejected.</param>
    public ConnectionArgs To(Input<string> host, Input<string> hostKey)
    {
        var connection = new ConnectionArgs
        {
            Host = host,
            User = User,
            PrivateKey = PrivateKey,
            HostKey = hostKey,
            DialErrorLimit = DialErrors,
            PerDialTimeout = 15,
        };
        if (_jumpHost is { } jump)
        {
            connection.Proxy = new ProxyConnectionArgs
            {
                Host = jump.Host,
                Port = jump.Port,
                User = jump.User,
                PrivateKey = _jumpHostKey!,
                HostKey = jump.Key,
                DialErrorLimit = DialErrors,
                PerDialTimeout = 15,
            };
        }

        return connection;
    }
}
