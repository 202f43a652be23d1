namespace MySqlHa.Tests.Support;

/// <summary>Small libraries in C, with which tests change what a program's system calls do.</summary>
internal static class PreloadedLibrary
{
    public static string? Compiler => Programs.OnPath("cc");

    /// <summary>Returns the path for LD_PRELOAD.</summary>
    /// <param name="source">A path below tests/.</param>
    public static string Compile(string source)
    {
        var library = Path.Combine(AppContext.BaseDirectory, Path.ChangeExtension(Path.GetFileName(source), "so"));
        var path = Path.Combine(Repository.Root, "tests", source);

        // Another lane may be loading the library.
        var compiled = $"{library}.{Guid.NewGuid():N}";
        _ = new ProgramCall(Compiler!, "-O2", "-shared", "-fPIC", "-o", compiled, path, "-ldl", "-pthread").Run();
        File.Move(compiled, library, overwrite: true);
        return library;
    }
}
