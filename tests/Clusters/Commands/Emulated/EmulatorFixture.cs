using System.Diagnostics;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Emulated;

/// <summary>
/// Provides this build's arm64 package, or the file in MYSQLHA_ARM64_PACKAGE, and a user namespace in which the kernel runs arm64 programs
/// with QEMU. The namespace has its own binfmt table, so the machine's table stays unchanged however the tests end.
/// </summary>
public sealed class EmulatorFixture : IAsyncLifetime
{
    private const string Table = "/proc/sys/fs/binfmt_misc";

    // The start of an ELF file for arm64, and which of its bits count.
    private const string Magic = @"\x7fELF\x02\x01\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x02\x00\xb7\x00";
    private const string Mask = @"\xff\xff\xff\xff\xff\xff\xff\x00\xff\xff\xff\xff\xff\xff\xff\xff\xfe\xff\xff\xff";

    private readonly string _files = Directory.CreateTempSubdirectory("mha-arm64-").FullName;
    private Process? _holder;

    /// <summary>The command that starts the package's <c>mysqlha</c>. The process keeps its id.</summary>
    internal IReadOnlyList<string> Program { get; private set; } = [];

    public async ValueTask InitializeAsync()
    {
        if (!Has.Emulator)
        {
            return;
        }

        var package = Environment.GetEnvironmentVariable("MYSQLHA_ARM64_PACKAGE") is { Length: > 0 } given
            ? Path.GetFullPath(given, Repository.Root)
            : await ToolAsync("package", "--architecture", "arm64", "deb");
        Assert.Equal("arm64", (await Shell.MustAsync("dpkg-deb", "--field", package, "Architecture")).Trim());
        _ = await Shell.MustAsync("dpkg-deb", "--extract", package, _files);
        var emulator = await ToolAsync("fetch-emulator");

        // The holder exits when its input closes, so it cannot outlive this process.
        _holder = Process.Start(new ProcessStartInfo("unshare", ["--user", "--mount", "sh", "-c", "echo made && exec cat"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        Assert.True(await _holder.StandardOutput.ReadLineAsync() == "made", "this machine allows no user namespace");
        _ = await Shell.MustAsync("sh", "-ec", $"for map in uid_map gid_map; do echo 0 0 {uint.MaxValue} >/proc/{_holder.Id}/$map; done");
        string[] inside = ["--target", $"{_holder.Id}", "--user"];
        var register = $"mount -t binfmt_misc none {Table} && printf %s \"$0\" >{Table}/register";
        var rule = $":arm64:M::{Magic}:{Mask}:{emulator}/bin/qemu-aarch64-static:PF";
        _ = await Shell.MustAsync("nsenter", [.. inside, "--mount", "sh", "-c", register, rule]);

        // The processor of Graviton 2. QEMU's default has pointer authentication, which is slow to emulate.
        Program = ["nsenter", .. inside, "env", $"QEMU_LD_PREFIX={emulator}", "QEMU_CPU=neoverse-n1", $"{_files}/usr/bin/mysqlha"];
    }

    public async ValueTask DisposeAsync()
    {
        if (_holder is not null)
        {
            _holder.StandardInput.Close();
            await _holder.WaitForExitAsync();
            _holder.Dispose();
        }

        Directory.Delete(_files, recursive: true);
    }

    /// <summary>The path that a tool prints last.</summary>
    private static async Task<string> ToolAsync(string name, params string[] words) =>
        (await Shell.MustAsync(Path.Combine(Repository.Root, "tools", name), words)).Trim().Split('\n')[^1];
}
