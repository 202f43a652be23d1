using System.IO.Compression;
using System.Text.Json;
using System.Xml.Linq;
using MySqlHa.Provisioning;
using MySqlHa.Tests.Support;
using Pulumi;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>
/// Uses the component's package in a program outside the checkout. The stand-in is packed under the names of Pulumi's packages, regardless
/// of what the feed offers.
/// </summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ProvisioningPackageTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private readonly string _work = Directory.CreateTempSubdirectory("mysqlha-package-").FullName;

    private string Feed => Path.Combine(_work, "feed");

    public void Dispose() => Directory.Delete(_work, recursive: true);

    [Fact(Skip = "needs Linux", SkipUnless = nameof(Has.Linux), SkipType = typeof(Has))]
    public async Task An_external_program_gets_the_component_the_agent_and_ssh_keys_from_the_package()
    {
        _ = await RunAsync(_work, Path.Combine(Repository.Root, "tests", "PulumiStandIn", "feed"), Feed);
        var agents = Directory.CreateDirectory(Path.Combine(_work, "agents")).FullName;
        foreach (var architecture in new[] { "amd64", "arm64" })
        {
            await File.WriteAllTextAsync(Path.Combine(agents, $"mysqlha_0.0.1_{architecture}.deb"), "!<arch>\n");
        }

        await File.WriteAllTextAsync(Path.Combine(_work, "NuGet.config"), $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="{_work}/packages" /></config>
              <packageSources><add key="pulumi" value="{Feed}" /></packageSources>
              <fallbackPackageFolders><add key="own" value="{Packages}" /></fallbackPackageFolders>
            </configuration>
            """);
        _ = await DotnetAsync(
            _work, "pack", Path.Combine(Repository.Root, "infra", "Provisioning", "Provisioning.csproj"), "--output", Feed,
            "--artifacts-path", Path.Combine(_work, "a"), "-p:Packing=true", "-p:PulumiPackages=sdk", "-p:PackageVersion=0.0.1",
            $"-p:AgentPackages={agents}", $"-p:RestoreAdditionalProjectSources={Feed}", $"-p:RestorePackagesPath={_work}/packages",
            $"-p:RestoreFallbackFolders={Packages}");

        using (var package = await ZipFile.OpenReadAsync(Path.Combine(Feed, "MySqlHa.Provisioning.0.0.1.nupkg")))
        {
            var manifest = XDocument.Load(await package.GetEntry("MySqlHa.Provisioning.nuspec")!.OpenAsync());
            var sdk = manifest.Descendants().Single(element => (string?)element.Attribute("id") == "Pulumi");
            Assert.True(Version.Parse((string)sdk.Attribute("version")!) >= new Version(3, 122, 3), $"{sdk}");
        }

        // The example of the manual compiles, and a program with mocks runs.
        _ = await DotnetAsync(CreateProject("example", "docs/pulumi/csharp/Program.cs"), "build");
        var stdout = await DotnetAsync(CreateProject("mocked", "tests/Infra/Stacks/Outside/Mocked.cs.txt"), "run");
        Assert.Contains("command:remote:CopyToRemote orders-node1-agent", stdout, StringComparison.Ordinal);

        var key = stdout.Split('\n').Single(line => line.StartsWith("key ", StringComparison.Ordinal))["key ".Length..].Split('|');
        var made = await RunAsync(_work, key[0], [.. key[1..], "comment"]);
        Assert.StartsWith("-----BEGIN OPENSSH PRIVATE KEY-----", made, StringComparison.Ordinal);
    }

    /// <summary>
    /// Compiles against types like those that Pulumi generates from the component: each argument takes a value or an output.
    /// </summary>
    [Fact(Skip = "needs npm", SkipUnless = nameof(Has.Npm), SkipType = typeof(Has))]
    public async Task The_example_in_TypeScript_compiles()
    {
        var folder = Directory.CreateDirectory(Path.Combine(_work, "typescript")).FullName;
        File.Copy(Path.Combine(Repository.Root, "docs", "pulumi", "typescript", "index.ts"), Path.Combine(folder, "index.ts"));
        var given = InputNames.Of(typeof(MySqlClusterArgs))
            .Select(input => $"    {input.Name}?: Input<{TypeOf(input.Property.PropertyType)}>;");
        var tags = InputNames.Of(typeof(NodeTagsArgs)).Select(input => $"{input.Name}?: {TypeOf(input.Property.PropertyType)}");
        var outputs = typeof(MySqlCluster).GetProperties().Where(output => output.DeclaringType == typeof(MySqlCluster)).Select(output =>
            $"    readonly {char.ToLowerInvariant(output.Name[0])}{output.Name[1..]}: Output<{TypeOf(output.PropertyType)}>;");
        await File.WriteAllTextAsync(Path.Combine(folder, "mysqlha.d.ts"), $$"""
            declare module "@pulumi/mysqlha" {
              interface Output<T> { apply<U>(func: (value: T) => U): Output<U>; }
              type Input<T> = T | Output<T>;
              interface NodeTags { {{string.Join("; ", tags)}} }
              interface MySqlClusterArgs {
            {{string.Join('\n', given)}}
              }
              class MySqlCluster {
                constructor(name: string, args?: MySqlClusterArgs);
            {{string.Join('\n', outputs)}}
              }
            }
            """);
        _ = await RunAsync(folder, "npm", "install", "--no-audit", "--no-fund", "typescript@7");
        string[] strict = ["--strict", "--noEmit", "--module", "nodenext", "--moduleResolution", "nodenext", "mysqlha.d.ts", "index.ts"];
        _ = await RunAsync(folder, Path.Combine(folder, "node_modules", ".bin", "tsc"), strict);
    }

    /// <summary>The same check with pyright. Pulumi uses snake_case names in Python.</summary>
    [Fact(Skip = "needs npm", SkipUnless = nameof(Has.Npm), SkipType = typeof(Has))]
    public async Task The_example_in_Python_has_the_right_types()
    {
        static string Snake(string name) => JsonNamingPolicy.SnakeCaseLower.ConvertName(name);
        static IEnumerable<string> Inputs(Type type) =>
            InputNames.Of(type).Select(input => $"{Snake(input.Name)}: {PythonTypeOf(input.Property.PropertyType)}");

        var folder = Directory.CreateDirectory(Path.Combine(_work, "python")).FullName;
        File.Copy(Path.Combine(Repository.Root, "docs", "pulumi", "python", "__main__.py"), Path.Combine(folder, "__main__.py"));
        var outputs = typeof(MySqlCluster).GetProperties().Where(output => output.DeclaringType == typeof(MySqlCluster));
        await File.WriteAllTextAsync(Path.Combine(folder, "pulumi.py"), "def export(name: str, value: object) -> None: ...");
        await File.WriteAllTextAsync(Path.Combine(folder, "pulumi_mysqlha.py"), $"""
            from typing import TypedDict
            class NodeTags(TypedDict, total=False):
                {string.Join("\n    ", Inputs(typeof(NodeTagsArgs)))}
            class MySqlCluster:
                def __init__(self, name: str, *, {string.Join(", ", Inputs(typeof(MySqlClusterArgs)).Select(i => $"{i} = ..."))}): ...
                {string.Join("\n    ", outputs.Select(output => $"{Snake(output.Name)}: object"))}
            """);
        _ = await RunAsync(folder, "npm", "install", "--no-audit", "--no-fund", "pyright@1");

        // A checker that misreads these types would accept anything, so it must find each mistake in this file.
        await File.WriteAllTextAsync(Path.Combine(folder, "wrong.py"), """
            # pyright: reportUnnecessaryTypeIgnoreComment=error
            from pulumi_mysqlha import MySqlCluster
            MySqlCluster("a", data_gb="200")  # pyright: ignore[reportArgumentType]
            MySqlCluster("a", tags={"node3": {"no_failover": True}})  # pyright: ignore[reportArgumentType]
            """);
        _ = await RunAsync(folder, Path.Combine(folder, "node_modules", ".bin", "pyright"), "--warnings", "__main__.py", "wrong.py");
    }

    private static string PythonTypeOf(Type type) => type switch
    {
        _ when type == typeof(string) => "str",
        _ when type == typeof(int) => "int",
        _ when type == typeof(bool) => "bool",
        _ when type == typeof(NodeTagsArgs) => "NodeTags",
        _ when type.GetGenericTypeDefinition() == typeof(InputList<>) => $"list[{PythonTypeOf(type.GetGenericArguments()[0])}]",
        _ when type.GetGenericTypeDefinition() == typeof(InputMap<>) => $"dict[str, {PythonTypeOf(type.GetGenericArguments()[0])}]",
        _ => PythonTypeOf(type.GetGenericArguments()[0]),
    };

    private static string TypeOf(Type type) => type switch
    {
        _ when type == typeof(string) => "string",
        _ when type == typeof(int) => "number",
        _ when type == typeof(bool) => "boolean",
        _ when type == typeof(string[]) => "string[]",
        _ when type == typeof(NodeTagsArgs) => "NodeTags",
        _ when type.GetGenericTypeDefinition() == typeof(InputList<>) => $"Input<{TypeOf(type.GetGenericArguments()[0])}>[]",
        _ when type.GetGenericTypeDefinition() == typeof(InputMap<>) =>
            $"{{ [key: string]: Input<{TypeOf(type.GetGenericArguments()[0])}> }}",
        _ => TypeOf(type.GetGenericArguments()[0]),
    };

    private static string Packages => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    /// <summary>Creates a folder with a single-file project.</summary>
    private string CreateProject(string name, string source)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_work, name)).FullName;
        File.Copy(Path.Combine(Repository.Root, source), Path.Combine(folder, "Program.cs"));
        File.WriteAllText(Path.Combine(folder, $"{name}.csproj"), """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
              </PropertyGroup>
              <ItemGroup><PackageReference Include="MySqlHa.Provisioning" Version="0.0.1" /></ItemGroup>
            </Project>
            """);
        return folder;
    }

    private static Task<string> DotnetAsync(string folder, params string[] words) => RunAsync(folder, "dotnet", words);

    private static Task<string> RunAsync(string folder, string program, params string[] words) =>
        new ProgramCall(program, words) { Folder = folder, Variables = { ["MSBUILDDISABLENODEREUSE"] = "1" }, Within = Timeout }.RunAsync();
}
