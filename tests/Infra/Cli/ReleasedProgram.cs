using System.Reflection;
using System.Runtime.Loader;
using MySqlHa.Infra;
using MySqlHa.Tests.Support;
using Pulumi;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>The Pulumi program of a release, built from git's history.</summary>
internal static class ReleasedProgram
{
    /// <summary>Unpacks the release into the folder, and returns its class ClusterStack.</summary>
    public static async Task<Type> BuildAsync(string commit, TemporaryDirectory folder)
    {
        var packages = typeof(Deployment).Assembly == typeof(Pulumi.Aws.Ec2.Vpc).Assembly ? "double" : "sdk";
        // The SDK is today's. Two look-ups of 0.1.0 use calls that the double lacks, so their answers are filled in.
        _ = await new ProgramCall("bash", "-c", $"""
            cd '{folder.File("")}' && git -C '{Repository.Root}' archive {commit} | tar -x --exclude=global.json &&
                sed -i 's/= Image(plan.Settings)/= Output.Create("ami-12c6146b")/
                    s/= DataVolumes.Size(plan)/= Output.Create(plan.Settings.DataGb)/' infra/ClusterStack.cs &&
                dotnet build infra/infra.csproj -o built -v q -nodeReuse:false -p:RunAnalyzers=false -p:PulumiPackages={packages} \
                    -p:TreatWarningsAsErrors=false -p:LangVersion=14 -p:RollForward=Major
            """).RunAsync();
        return new Released(folder.File("built")).LoadFromAssemblyName(new AssemblyName("infra")).GetType(typeof(ClusterStack).FullName!)!;
    }

    /// <summary>Loads a release's own assemblies. They share Pulumi's SDK with this process.</summary>
    private sealed class Released(string folder) : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            !assemblyName.Name!.StartsWith("Pulumi", StringComparison.Ordinal) && $"{folder}/{assemblyName.Name}.pdb" is var symbols
            && File.Exists(symbols) ? LoadFromAssemblyPath(Path.ChangeExtension(symbols, "dll")) : null;
    }
}
