using MySqlHa.Infra.Build;
using MySqlHa.Infra.Plan;
using Pulumi;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Infra.Components;

/// <summary>
/// An ed25519 key pair, generated once on the machine that runs Pulumi and stored in the stack's encrypted state. Changing the command
/// never replaces the key.
/// </summary>
internal sealed class SshKeyPair : ComponentResource
{
    /// <param name="protect">Protects the key from deletion, because it is the only way to log in.</param>
    public SshKeyPair(string name, ClusterPlan plan, bool protect, ComponentResourceOptions? options = null)
        : base("mysqlha:infra:SshKeyPair", plan.Resource(name), options)
    {
        var made = new Local.Command(
            plan.Resource(name),
            new Local.CommandArgs
            {
                // Avoids the shell, which differs between systems.
                Interpreter = NewSshKey.Command.ToList(),
                Create = $"{plan.ServiceGroup}-{name}",
                Logging = Local.Logging.None,
                AddPreviousOutputInEnv = false,
            },
            new CustomResourceOptions
            {
                Parent = this,
                AdditionalSecretOutputs = { "stdout" },
                IgnoreChanges = { "interpreter", "create", "logging", "addPreviousOutputInEnv" },
                Protect = protect ? true : null,
            });
        var text = Output.CreateSecret(made.Stdout);
        PrivateKey = text.Apply(both => both[..(both.TrimEnd().LastIndexOf('\n') + 1)]);
        PublicKey = Output.Unsecret(text.Apply(both => both.TrimEnd()[(both.TrimEnd().LastIndexOf('\n') + 1)..]));
        RegisterOutputs();
    }

    /// <summary>Secret. OpenSSH's format, with a line break at its end.</summary>
    public Output<string> PrivateKey { get; }

    /// <summary>An authorized_keys line.</summary>
    public Output<string> PublicKey { get; }
}
