using System.Runtime.CompilerServices;
using MySqlHa.Machines.Engine;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The public address of the computer that runs Pulumi, in every test that names no other. No test asks the internet.</summary>
internal static class OwnAddress
{
    public const string Text = "192.0.2.77";

    [ModuleInitializer]
    internal static void Serve()
    {
        var service = new AddressService(Text);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => service.Dispose();
    }
}
