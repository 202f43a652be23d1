using MySqlHa.Infra.Plan;
using Pulumi;
using Remote = Pulumi.Command.Remote;

namespace MySqlHa.Infra.Components;

/// <summary>
/// The current value of a cluster secret. The stack generates the first value, but operators may rotate it. So it is reread from a member
/// whenever a new machine needs it.
/// </summary>
internal static class MemberSecret
{
    /// <param name="command">Prints the secret.</param>
    /// <param name="first">Secret: the value that the stack generated.</param>
    /// <param name="member">Index of the machine that is asked.</param>
    public static Output<string> Read(
        string name, string command, Output<string> first, Login login, IReadOnlyList<NodeMachine> machines, Output<int> member,
        Resource parent)
    {
        Output<string> Of(Func<NodeMachine, Output<string>> what) => member.Apply(index => what(machines[index]));
        object[] all = [.. machines.Select(machine => machine.InstanceId)];
        var read = new Remote.Command(
            name,
            new Remote.CommandArgs
            {
                Connection = login.To(Of(machine => machine.Address), Of(machine => machine.Ssh.HostKey)),
                Create = command,
                Stdin = first,
                Triggers = all,
                Logging = Remote.Logging.None,
                AddPreviousOutputInEnv = false,
            },
            new CustomResourceOptions
            {
                Parent = parent,
                AdditionalSecretOutputs = { "stdout" },
                // Only a change of machines rereads the secret; a different member or command does not.
                IgnoreChanges = { "connection", "create", "stdin", "logging", "addPreviousOutputInEnv" },
            });
        return Output.CreateSecret(read.Stdout);
    }
}
